import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { DAY_MS } from '../../../core/time/units.ts';
import { discardArchivedBlocks } from '../../../platform/postgres/archive-catalogue.ts';
import { listPartitions, PARTITION_PERIODS, type Partition } from '../../../platform/postgres/partitioned-tables.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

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
const OF_DEMO = 'device_id IN (TABLE demo_devices)';

/** The embedded database runs one statement at a time, so each has to be short. */
const ROWS_PER_BATCH = 10_000;
const PAUSE_MS = 20;
const LOCK_TIMEOUT_MS = 2000;
/** Rewriting locks the partition, so it is done only when few rows remain to be copied. */
const MAX_REWRITTEN_ROWS = 500_000;
/** Several times the size of a row with its index entry: above this, a partition is mostly free space. */
const bloatedRowBytes = ({ table }: Series): number => (holdsMany(table) ? 10_000 : 500);
const MIN_BLOAT_BYTES = 1_000_000;

/** Deletes the demo's rows between two times, and returns the space of finished days to the file system. */
export async function trimDemoSeries(database: Pool, from: Date, to: Date, signal: AbortSignal): Promise<void> {
  await discardArchivedBlocks(database, `${OF_DEMO} AND day_end <= $1`, [to]);
  for (const series of SERIES) {
    const end = new Date(to.getTime() - series.spanMs);
    const periodMs = PARTITION_PERIODS[series.table] === 'day' ? DAY_MS : 31 * DAY_MS;
    for (const partition of await listPartitions(database, series.table, from)) {
      if (partition.endMs <= from.getTime() || partition.endMs - periodMs >= end.getTime()) continue;
      const deleted = await deleteRows(database, series, partition, [from, end], signal);
      if (signal.aborted) return;
      // Free space in the current partition is reused; in a finished one it would be stranded.
      const isFinished = partition.endMs <= end.getTime();
      if (isFinished && (deleted > 0 || partition.bytes > partition.rows * bloatedRowBytes(series))) {
        await compact(database, series, partition);
      }
    }
  }
}

/** Deletes all of the demo's rows. */
export async function deleteDemoSeries(database: Pool, signal: AbortSignal): Promise<void> {
  for (const series of SERIES) {
    for (const partition of await listPartitions(database, series.table)) {
      if (await truncateIfOnlyDemo(database, partition)) continue;
      const deleted = await deleteRows(database, series, partition, ['-infinity', 'infinity'], signal);
      if (signal.aborted) return;
      if (deleted > 0) await compact(database, series, partition);
    }
  }
  // Last, because a day may have been archived meanwhile.
  await discardArchivedBlocks(database, OF_DEMO, []);
}

async function deleteRows(
  database: Pool,
  { table, byMetric }: Series,
  { name }: Partition,
  [from, to]: readonly [Date | string, Date | string],
  signal: AbortSignal,
): Promise<number> {
  const time = holdsMany(table) ? 'r.last_at' : 'r.time';
  // LATERAL with ORDER BY makes this one primary key range scan per series, whatever the planner's statistics say.
  const statement = `
    DELETE FROM ${name} WHERE ctid = ANY(ARRAY(
      SELECT expired.ctid FROM demo_devices d ${byMetric ? 'JOIN metrics m USING (device_id)' : ''} CROSS JOIN LATERAL (
        SELECT ctid FROM ${name} r
        WHERE r.device_id = d.device_id ${byMetric ? 'AND r.metric_id = m.metric_id' : ''} AND ${time} >= $1 AND ${time} < $2
        ORDER BY ${time} LIMIT ${ROWS_PER_BATCH}) expired
      LIMIT ${ROWS_PER_BATCH}))`;
  let deleted = 0;
  while (!signal.aborted) {
    const rows = (await database.query(statement, [from, to])).rowCount ?? 0;
    deleted += rows;
    if (rows < ROWS_PER_BATCH) break;
    await delay(PAUSE_MS);
  }
  return deleted;
}

/** Fast path: a day of an uncapped demo is over 100 million rows. */
async function truncateIfOnlyDemo(database: Pool, { name }: Partition): Promise<boolean> {
  // Skip scan over the distinct device ids, which stops at the first one that is not the demo's.
  const onlyDemo = `
    WITH RECURSIVE found (id) AS (
      SELECT min(device_id) FROM ${name}
      UNION ALL SELECT (SELECT min(device_id) FROM ${name} WHERE device_id > id) FROM found WHERE id IN (TABLE demo_devices))
    SELECT FROM found WHERE id IS NOT NULL HAVING bool_and(id IN (TABLE demo_devices))`;
  if ((await database.query(onlyDemo)).rowCount === 0) return false;
  return await inTransaction(database, async (client) => {
    await client.query(`SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS}`);
    await client.query(`LOCK TABLE ${name}`);
    // A real device may have written before the lock was granted.
    if ((await client.query(onlyDemo)).rowCount === 0) return false;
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
