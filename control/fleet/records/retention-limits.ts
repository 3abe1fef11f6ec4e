import type { Pool } from 'pg';
import { DAY_MS } from '../../../core/time/units.ts';
import { endOfPartition, findPartitionSpan } from '../../../platform/postgres/partitioned-tables.ts';
import { readPublishedRetentionSettings } from '../../../platform/redis/retention-report.ts';
import type { DatabaseStore, Stores } from '../../stores.ts';

/** For each kind of record, the time before which it may have been deleted: Unix milliseconds, or -Infinity. */
export type RetentionLimits = Readonly<Record<'readings' | 'minutes' | 'hours' | 'alerts', number>>;

/** Without Redis, only deletions that left a trace in the database are known. */
export type RecordStores = DatabaseStore & { readonly redis: Stores['redis'] | undefined };

/**
 * Combines the worker's retention settings, partitions dropped by hand, and hourly statistics of the given devices
 * that are older than the oldest partition, which reveal deletions under earlier settings.
 */
export async function loadRetentionLimits(
  { database, redis }: RecordStores,
  devices: readonly string[],
): Promise<RetentionLimits> {
  const days = redis && (await readPublishedRetentionSettings(redis).catch(() => undefined));
  const bySetting = (table: string): number => Date.now() - (days?.[table] ?? Infinity) * DAY_MS;
  // Partitions are dropped only when all of their range has expired.
  const dayOf = (ms: number): number => Math.floor(ms / DAY_MS) * DAY_MS;
  const monthOf = (ms: number): number => (Number.isFinite(ms) ? new Date(dayOf(ms)).setUTCDate(1) : ms);
  const { rows } = await database.query<{ name: string }>(
    `SELECT substring(subject FROM 11) AS name FROM audit_entries
     WHERE subject > 'partition:' AND subject < 'partition:s' AND action = 'partition.drop'`,
  );
  const byHand = (table: string): number =>
    rows.reduce((latest, { name }) => Math.max(latest, endOfPartition(table, name) ?? -Infinity), -Infinity);
  const rawFromMs = (await findPartitionSpan(database, ['readings', 'chunks']))?.fromMs;
  const minutesFromMs = (await findPartitionSpan(database, ['readings_minute']))?.fromMs;
  return {
    readings: Math.max(
      ...[dayOf(bySetting('readings')), ...['readings', 'chunks', 'packed_readings'].map(byHand)],
      await findEndOfHours(database, devices, rawFromMs),
    ),
    minutes: Math.max(
      ...[dayOf(bySetting('readings_minute')), byHand('readings_minute')],
      await findEndOfHours(database, devices, minutesFromMs),
    ),
    hours: Math.max(monthOf(bySetting('readings_hour')), byHand('readings_hour')),
    alerts: bySetting('alerts'),
  };
}

/** End of the last UTC day before `beforeMs` on which any of the devices has hourly statistics. */
async function findEndOfHours(database: Pool, devices: readonly string[], beforeMs?: number): Promise<number> {
  const { rows } = await database.query<{ last: Date | null }>(
    `SELECT max(newest.time) AS last FROM metrics m CROSS JOIN LATERAL (
       SELECT time FROM readings_hour WHERE device_id = m.device_id AND metric_id = m.metric_id AND time < $2
       ORDER BY time DESC LIMIT 1) newest
     WHERE m.device_id = ANY($1)`,
    [devices, beforeMs === undefined ? 'infinity' : new Date(beforeMs).toISOString()],
  );
  const lastMs = rows[0]?.last?.getTime() ?? -Infinity;
  return (Math.floor(lastMs / DAY_MS) + 1) * DAY_MS;
}

/** The limit as a timestamp if it affects a period that starts at `fromMs`, otherwise null. */
export const limitAfter = (limitMs: number, fromMs: number): string | null =>
  limitMs > fromMs ? new Date(limitMs).toISOString() : null;
