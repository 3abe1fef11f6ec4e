import type { Pool } from 'pg';
import { DAY_MS } from '../../../core/time/units.ts';
import { discardArchivedBlocks } from '../../../platform/postgres/archive-catalogue.ts';
import { listPartitions, PARTITION_PERIODS, type Partition } from '../../../platform/postgres/partitioned-tables.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { Pacer } from '../evidence/pacer.ts';

/** The per-device time series tables. A row expires once the whole time span it covers has expired. */
const SERIES = [
  { table: 'readings', spanMs: 0, byMetric: true },
  { table: 'chunks', spanMs: 0, byMetric: false },
  { table: 'packed_readings', spanMs: 0, byMetric: false },
  { table: 'readings_minute', spanMs: 60_000, byMetric: true },
  { table: 'readings_hour', spanMs: 3_600_000, byMetric: true },
  { table: 'device_hours', spanMs: 3_600_000, byMetric: false },
  { table: 'device_positions', spanMs: 0, byMetric: false },
] as const;
type Series = (typeof SERIES)[number];
const holdsMany = (table: Series['table']): boolean => table === 'chunks' || table === 'packed_readings';

/** The embedded database runs one statement at a time, so each has to be short. */
const rowsPerBatch = (table: Series['table']): number => (holdsMany(table) ? 500 : 2000);
const LOCK_TIMEOUT_MS = 2000;
/** Rewriting locks the partition, so it is done only when few rows remain to be copied. */
const MAX_REWRITTEN_ROWS = 500_000;
/** Several times the size of a row with its index entry: above this, a partition is mostly free space. */
const bloatedRowBytes = ({ table }: Series): number => (holdsMany(table) ? 10_000 : 500);
const MIN_BLOAT_BYTES = 1_000_000;

/**
 * Deletes the rows of some devices between two times, and returns the space of finished days to the file system.
 * @param devicesSql selects their `device_id`
 */
export async function trimSeries(
  database: Pool,
  devicesSql: string,
  from: Date,
  to: Date,
  signal: AbortSignal,
): Promise<void> {
  await discardArchivedBlocks(database, `device_id IN (${devicesSql}) AND day_end <= $1`, [to]);
  for (const series of SERIES) {
    const end = new Date(to.getTime() - series.spanMs);
    const periodMs = PARTITION_PERIODS[series.table] === 'day' ? DAY_MS : 31 * DAY_MS;
    for (const partition of await listPartitions(database, series.table, from)) {
      if (partition.endMs <= from.getTime() || partition.endMs - periodMs >= end.getTime()) continue;
      const deleted = await deleteRows(database, { series, partition, devicesSql }, [from, end], signal);
      if (signal.aborted) return;
      // Free space in the current partition is reused; in a finished one it would be stranded.
      const isFinished = partition.endMs <= end.getTime();
      if (isFinished && (deleted > 0 || partition.bytes > partition.rows * bloatedRowBytes(series))) {
        await compact(database, series, partition);
      }
    }
  }
}

/**
 * Deletes all rows of some devices.
 * @param devicesSql selects their `device_id`
 */
export async function deleteAllSeries(database: Pool, devicesSql: string, signal: AbortSignal): Promise<void> {
  // Packing, archiving and restoring may move rows to where a round has already been, so the last one must find nothing.
  for (let hasFound = true; hasFound;) {
    hasFound = false;
    for (const series of SERIES) {
      for (const partition of await listPartitions(database, series.table)) {
        if (signal.aborted) return;
        if (await deleteFromPartition(database, { series, partition, devicesSql }, signal)) hasFound = true;
      }
    }
    if ((await discardArchivedBlocks(database, `device_id IN (${devicesSql})`, [])) > 0) hasFound = true;
  }
}

interface PartitionRows {
  readonly series: Series;
  readonly partition: Partition;
  readonly devicesSql: string;
}

/** Returns whether the devices had rows there. */
async function deleteFromPartition(database: Pool, rows: PartitionRows, signal: AbortSignal): Promise<boolean> {
  if (await truncateIfOnlyTheirs(database, rows)) return true;
  if ((await deleteRows(database, rows, ['-infinity', 'infinity'], signal)) === 0) return false;
  if (!signal.aborted) await compact(database, rows.series, rows.partition);
  return true;
}

/** The time of the last deleted row of a device's metric. Tables that are not by metric use the metric 0. */
interface Progress {
  readonly device_id: string;
  readonly metric_id: number;
  readonly at: string;
  readonly deleted: number;
}

async function deleteRows(
  database: Pool,
  { series: { table, byMetric }, partition: { name }, devicesSql }: PartitionRows,
  [from, to]: readonly [Date | string, Date | string],
  signal: AbortSignal,
): Promise<number> {
  const time = holdsMany(table) ? 'last_at' : 'time';
  const metric = byMetric ? 'metric_id' : '0 AS metric_id';
  const limit = rowsPerBatch(table);
  // LATERAL with ORDER BY makes this one primary key range scan per series, whatever the planner's statistics say.
  // Each scan resumes where the last one ended, because the index still has the entries of the deleted rows.
  const statement = `
    WITH gone AS (
      DELETE FROM ${name} WHERE ctid = ANY(ARRAY(
        SELECT expired.ctid
        FROM (SELECT device_id, ${metric} FROM (${devicesSql}) d ${byMetric ? 'JOIN metrics USING (device_id)' : ''}) s
        LEFT JOIN json_to_recordset($3) AS done (device_id text, metric_id integer, at timestamptz) USING (device_id, metric_id)
        CROSS JOIN LATERAL (
          SELECT ctid FROM ${name} r
          WHERE r.device_id = s.device_id ${byMetric ? 'AND r.metric_id = s.metric_id' : ''}
            AND r.${time} >= coalesce(done.at, $1) AND r.${time} < $2
          ORDER BY r.${time} LIMIT ${limit}) expired
        LIMIT ${limit}))
      RETURNING device_id, ${metric}, ${time} AS at)
    SELECT device_id, metric_id, max(at)::text AS at, count(*)::int AS deleted FROM gone GROUP BY 1, 2`;
  const progress = new Map<string, Progress>();
  const pacer = new Pacer();
  let total = 0;
  while (!signal.aborted) {
    const values = [from, to, JSON.stringify([...progress.values()])];
    const { rows } = await pacer.run(() => database.query<Progress>(statement, values));
    for (const row of rows) progress.set(`${row.device_id} ${row.metric_id}`, row);
    const deleted = rows.reduce((sum, row) => sum + row.deleted, 0);
    total += deleted;
    if (deleted < limit) break;
  }
  return total;
}

/** Fast path: a day of an uncapped demo is over 100 million rows. */
async function truncateIfOnlyTheirs(
  database: Pool,
  { partition: { name }, devicesSql }: PartitionRows,
): Promise<boolean> {
  // Skip scan over the distinct device ids, which stops at the first one that is not theirs.
  const onlyTheirs = `
    WITH RECURSIVE found (device) AS (
      SELECT min(device_id) FROM ${name}
      UNION ALL SELECT (SELECT min(device_id) FROM ${name} WHERE device_id > device) FROM found WHERE device IN (${devicesSql}))
    SELECT FROM found WHERE device IS NOT NULL HAVING bool_and(device IN (${devicesSql}))`;
  if ((await database.query(onlyTheirs)).rowCount === 0) return false;
  return await inTransaction(database, async (client) => {
    await client.query(`SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS}`);
    await client.query(`LOCK TABLE ${name}`);
    // Another device may have written before the lock was granted.
    if ((await client.query(onlyTheirs)).rowCount === 0) return false;
    await client.query(`TRUNCATE ${name}`);
    return true;
  });
}

async function compact(database: Pool, series: Series, { name, bytes }: Partition): Promise<void> {
  if (bytes < MIN_BLOAT_BYTES) return;
  const maxRows = Math.min(MAX_REWRITTEN_ROWS, Math.floor(bytes / bloatedRowBytes(series)));
  const { rowCount } = await database.query(`SELECT FROM ${name} OFFSET $1 LIMIT 1`, [maxRows]);
  // VACUUM keeps and counts rows that an open transaction may still see. ANALYZE counts only live ones, so that the
  // next pass notices the bloat and tries again.
  if (rowCount === 0) await database.query(`VACUUM (FULL, ANALYZE, SKIP_LOCKED) ${name}`);
}
