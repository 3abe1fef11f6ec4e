import type { TextStates, TextStatesQuery } from '../../../contracts/api/text-states.ts';
import { successResult } from '../../../core/result.ts';
import { DAY_MS, DAY_S } from '../../../core/time/units.ts';
import { readTextRuns } from '../../../platform/postgres/readings/text-runs.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { deviceNotFound } from '../devices/stored-device.ts';
import { mergedParts } from '../metrics/charted-metrics.ts';
import { listConfiguredSeries } from '../metrics/metric-settings.ts';
import { loadSeriesAs } from './series-views.ts';

/** More would block the embedded database for too long. */
const MAX_SCANNED_READINGS = 30_000;
const MAX_STATES = 1000;

/** The periods in which a metric had each text, with merged readings and without deleted ones. */
export async function listTextStates(
  { database }: DatabaseStore,
  actor: Actor,
  { id, metric }: { readonly id: string; readonly metric: string },
  query: TextStatesQuery,
): Promise<Outcome<TextStates>> {
  const fromMs = Date.parse(query.from);
  const toMs = Date.parse(query.to);
  if (fromMs >= toMs) return fieldErrorOutcome('to', 'must be later than from');
  const visible = await database.query(`SELECT FROM devices d WHERE id = $1 AND ${deviceVisibleSql('$2')}`, [
    id,
    actor.zones,
  ]);
  if (visible.rowCount === 0) return deviceNotFound(id);

  const all = await listConfiguredSeries(database, [id]);
  const own = all.filter(({ name, isNumber }) => name === metric && !isNumber);
  // A text that was sent the day before still holds at the start of the range.
  const fromUs = (fromMs - DAY_MS) * 1000;
  const parts = [
    ...own.map((each) => ({ ...each, fromUs, toUs: toMs * 1000 })),
    ...mergedParts(all, own).map((each) => ({
      ...each,
      fromUs,
      toUs: Math.min(toMs * 1000, each.mergedAtUs ?? Infinity),
    })),
  ];
  const series = await loadSeriesAs(database, parts, 'kept');
  const { runs, isTruncated } = await readTextRuns(database, series, { limit: MAX_SCANNED_READINGS, maxGapS: DAY_S });

  const untilMs = Math.min(toMs, Date.now());
  const periods = runs
    .map(({ value, firstUs, lastUs }, index) => ({
      value,
      startMs: Math.max(fromMs, firstUs / 1000),
      endMs: Math.min(untilMs, lastUs / 1000 + DAY_MS, (runs[index + 1]?.firstUs ?? Infinity) / 1000),
    }))
    .filter(({ startMs, endMs }) => startMs < endMs);
  const lacksStart = isTruncated && (runs[0]?.firstUs ?? Infinity) > fromMs * 1000;
  return successResult({
    items: periods.slice(-MAX_STATES).map(({ value, startMs, endMs }) => ({
      value,
      from: new Date(startMs).toISOString(),
      to: new Date(endMs).toISOString(),
    })),
    truncated: lacksStart || periods.length > MAX_STATES,
  });
}
