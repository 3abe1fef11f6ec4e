import { expectedIntervalsUs, MISSED_REPORTS } from '../../../core/telemetry/expected-interval.ts';
import { readValues } from '../../../platform/postgres/readings/read-values.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import type { WindowedSeries } from '../../../platform/postgres/readings/series-window.ts';

/** More readings than a burst of changes has. */
const SAMPLE_SIZE = 200;
/** Half an interval allows for jitter, as these times are not rounded. */
const GAP_INTERVALS = MISSED_REPORTS - 0.5;
/** A shorter gap before a start or a recovery does not make the duration uncertain enough to say so. */
export const MIN_LONG_GAP_MS = 60_000;

/** The last reading before `atMs`, and whether readings are missing since. Undefined if the interval is unknown. */
export async function findPrecedingReading(
  database: Queryable,
  series: WindowedSeries,
  atMs: number,
): Promise<{ readonly timeMs: number; readonly isBeforeGap: boolean; readonly isBeforeLongGap: boolean } | undefined> {
  const filter = { toUs: Math.round(atMs * 1000), limit: SAMPLE_SIZE, newest: true };
  const [readings = []] = await readValues(database, [series], filter);
  const timesUs = Float64Array.from(readings, ({ timeUs }) => timeUs);
  if (timesUs.length < 2) return undefined;
  const { rows } = await database.query<{ us: number | null }>(
    'SELECT report_interval_s * 1e6::float8 AS us FROM devices WHERE id = $1',
    [series.device],
  );
  const intervalsUs = timesUs.slice(1).map((timeUs, index) => timeUs - (timesUs[index] ?? 0));
  const values = readings.map(({ value }) => Number(value));
  const intervalUs = rows[0]?.us ?? expectedIntervalsUs(intervalsUs, values).at(-1) ?? 0;
  const timeMs = (timesUs.at(-1) ?? 0) / 1000;
  const isBeforeGap = atMs - timeMs > (GAP_INTERVALS * intervalUs) / 1000;
  return { timeMs, isBeforeGap, isBeforeLongGap: isBeforeGap && atMs - timeMs > MIN_LONG_GAP_MS };
}
