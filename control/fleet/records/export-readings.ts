import type { Pool } from 'pg';
import type { ReadingsExportQuery } from '../../../contracts/api/records.ts';
import { periodEndMs, periodStartMs } from '../../../core/records/period.ts';
import { ReadingsCsvFormatter } from '../../../core/records/readings-csv.ts';
import { successResult } from '../../../core/result.ts';
import { probeArchive } from '../../../platform/postgres/archive-catalogue.ts';
import { findPartitionSpan } from '../../../platform/postgres/partitioned-tables.ts';
import { listSeries } from '../../../platform/postgres/readings/read-series.ts';
import { streamReadings } from '../../../platform/postgres/readings/stream-readings.ts';
import type { Actor } from '../../actor.ts';
import { runThrottled } from '../../alerting/backtest/database-budget.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { limitAfter, loadRetentionLimits, type RecordStores } from './retention-limits.ts';
import { budgetOf, checkSelection, narrowToZone, pageSelectedDevices } from './select-series.ts';
import type { Calibration } from '../../../contracts/api/calibrations.ts';
import { listCalibrations } from '../calibrations/list-calibrations.ts';
import type { ReadingVoid } from '../../../contracts/api/voids.ts';
import { listVoids, periodOfVoid } from '../voids/list-voids.ts';
import { loadSeriesAs } from '../readings/series-views.ts';

/**
 * A statement reads half of the buffer. Small batches keep statements and turns of the event loop short, and are
 * collected before they reach V8's old generation.
 */
const BUFFER_READINGS = 2000;
/** Planning time grows with the daily partitions that a statement covers. */
const WINDOW_MS = 14 * 86_400_000;

/** Last line of an export that failed midway, for clients that ignore the broken transfer. */
export const INCOMPLETE_EXPORT_LINE = 'INCOMPLETE: the export failed before its end. Do not rely on this file.\r\n';

export interface ReadingsExport {
  /** With a `zone`, `device` lists its devices. */
  readonly query: ReadingsExportQuery;
  readonly fromMs: number;
  readonly toMs: number;
  /** Set if readings at the start of the period are past their retention period. */
  readonly retainedFrom: string | null;
}

export function resolveExportPeriod(query: ReadingsExportQuery): Outcome<Pick<ReadingsExport, 'fromMs' | 'toMs'>> {
  const fromMs = periodStartMs(query.from, query.time_zone);
  const toMs = query.to === undefined ? Date.now() : periodEndMs(query.to, query.time_zone);
  if (fromMs >= toMs) {
    return query.to === undefined
      ? fieldErrorOutcome('from', 'is in the future')
      : fieldErrorOutcome('to', 'must be later than from');
  }
  return successResult({ fromMs, toMs });
}

/** Validates an export without reading or recording anything. */
export async function planReadingsExport(
  stores: RecordStores,
  actor: Actor,
  asked: ReadingsExportQuery,
): Promise<Outcome<ReadingsExport>> {
  const period = resolveExportPeriod(asked);
  if (!period.ok) return period;
  const { fromMs, toMs } = period.value;
  const devices = await narrowToZone(stores.database, actor, asked);
  if (!devices.ok) return devices;
  const query = { ...asked, device: devices.value };
  const checked = await checkSelection(stores.database, actor, query);
  if (!checked.ok) return checked;
  await probeArchive(stores.database, { fromMs, toMs, device: query.device, metric: query.metric });
  const { value: sample = [] } = await pageSelectedDevices(stores.database, actor, query.device).next();
  const { readings } = await loadRetentionLimits(
    stores,
    sample.map(({ id }) => id),
  );
  return successResult({ query, fromMs, toMs, retainedFrom: limitAfter(readings, fromMs) });
}

/** Audits the export and returns its text. Nothing is read until the caller asks for the next part. */
export async function startReadingsExport(
  { database }: RecordStores,
  actor: Actor,
  plan: ReadingsExport,
  signal?: AbortSignal,
): Promise<Outcome<AsyncGenerator<string>>> {
  const { device: devices = null, metric: metrics = null, from, to = null, time_zone: timeZone, zone } = plan.query;
  const after = { devices, metrics, from, to, time_zone: timeZone, ...(zone !== undefined && { zone }) };
  const event = { action: 'reading.export', subject: 'reading:*', before: null, after } as const;
  return await changeWithAudit(database, actor, 'viewer', () =>
    Promise.resolve(successResult({ result: generateCsv(database, actor, plan, signal), audit: [event] })),
  );
}

/** Ordered by device, then time: memory use depends on neither the period nor the number of devices. */
async function* generateCsv(
  database: Pool,
  actor: Actor,
  { query, ...period }: ReadingsExport,
  signal: AbortSignal | undefined,
): AsyncGenerator<string> {
  const calibrations: Calibration[] = [];
  const allVoids: ReadingVoid[] = [];
  for await (const devices of pageSelectedDevices(database, actor, query.device)) {
    const ids = devices.map(({ id }) => id);
    calibrations.push(...(await listCalibrations(database, ids)));
    for (const each of await listVoids(database, ids)) allVoids.push(each);
  }
  const voids = allVoids
    .map((each) => ({ ...each, ...periodOfVoid(each) }))
    .filter(({ fromUs, toUs }) => fromUs < period.toMs * 1000 && toUs > period.fromMs * 1000)
    .filter(({ metric }) => query.metric?.includes(metric) ?? true);
  // A later calibration does not change the export of an earlier period.
  const hasOffsets = calibrations.some(
    ({ metric, recorded_at: at }) => Date.parse(at) < period.toMs && (query.metric?.includes(metric) ?? true),
  );
  const csv = new ReadingsCsvFormatter(query.time_zone, query.separator, hasOffsets, voids.length > 0);
  const budget = budgetOf(database);
  const stored = await findPartitionSpan(database, ['readings', 'chunks']);
  yield csv.header;
  if (stored === undefined) return;
  const [startMs, endMs] = [Math.max(period.fromMs, stored.fromMs), Math.min(period.toMs, stored.toMs)];
  for await (const devices of pageSelectedDevices(database, actor, query.device)) {
    const ids = devices.map(({ id }) => id);
    const all = await loadSeriesAs(database, await listSeries(database, ids, query.metric), 'stored');
    for (const { id, name: deviceName } of devices) {
      const own = calibrations.filter(({ device }) => device === id);
      const series = all
        .filter(({ device }) => device === id)
        .map((each) => ({
          ...each,
          deviceName,
          calibrations: own.filter(({ metric }) => metric === each.name),
          deleted: voids.filter(({ device, metric }) => device === id && metric === each.name),
        }));
      for (let fromMs = startMs; fromMs < endMs && series.length > 0; fromMs += WINDOW_MS) {
        const window = { fromUs: fromMs * 1000, toUs: Math.min(endMs, fromMs + WINDOW_MS) * 1000 };
        const batches = streamReadings(database, series, { ...window, bufferReadings: BUFFER_READINGS });
        for (;;) {
          signal?.throwIfAborted();
          const batch = await runThrottled(budget, () => batches.next());
          if (batch.done === true) break;
          yield csv.format(batch.value);
        }
      }
    }
  }
}
