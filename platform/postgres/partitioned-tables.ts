import { DatabaseError, type Pool, type PoolClient } from 'pg';
import { DAY_MS } from '../../core/time/units.ts';
import { restoreMinutes } from './readings/drop-minutes.ts';
import { inTransaction } from './transaction.ts';

/** The time range that one partition of each table covers. */
export const PARTITION_PERIODS = {
  readings: 'day',
  chunks: 'day',
  packed_readings: 'day',
  device_positions: 'day',
  readings_minute: 'day',
  readings_hour: 'month',
  device_hours: 'month',
  api_requests: 'day',
} as const;
export type PartitionedTable = keyof typeof PARTITION_PERIODS;
export const PARTITIONED_TABLES = Object.keys(PARTITION_PERIODS) as PartitionedTable[];

/** Dropping a partition locks the parent table, and all other queries queue behind the waiting lock. */
const LOCK_TIMEOUT_MS = 2000;

export interface Partition {
  readonly name: string;
  /** Exclusive end of the partition's range, in Unix milliseconds. */
  readonly endMs: number;
  /** Size on disk, including indexes. */
  readonly bytes: number;
  /** The planner's row estimate; 0 if the partition has not been analysed yet. */
  readonly rows: number;
}

/**
 * Lists a table's partitions, oldest first. Ignores partitions that do not follow Telltale's naming scheme.
 * @param since leaves out earlier months, whose sizes take long to read
 */
export async function listPartitions(
  database: Pool,
  table: PartitionedTable | 'audit_entries',
  since?: Date,
): Promise<readonly Partition[]> {
  const { rows } = await database.query<Omit<Partition, 'endMs'>>(
    `SELECT c.relname AS name, pg_total_relation_size(c.oid)::float8 AS bytes, greatest(0, c.reltuples)::float8 AS rows
     FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
     WHERE i.inhparent = $1::regclass AND c.relname >= $2 ORDER BY c.relname`,
    [table, `${table}_p${since?.toISOString().slice(0, 7).replace('-', '') ?? ''}`],
  );
  return rows.flatMap((row) => {
    const endMs = endOfPartition(table, row.name);
    return endMs === undefined ? [] : [{ ...row, endMs }];
  });
}

/** The time range that the daily partitions of some tables span, in Unix milliseconds; undefined if there are none. */
export async function findPartitionSpan(
  database: Pool,
  tables: readonly ('readings' | 'chunks' | 'readings_minute')[],
): Promise<{ readonly fromMs: number; readonly toMs: number } | undefined> {
  const { rows } = await database.query<{ name: string }>(
    `SELECT c.relname AS name FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
     WHERE i.inhparent = ANY($1::text[]::regclass[])`,
    [tables],
  );
  const ends = rows.flatMap(({ name }) => tables.flatMap((table) => endOfPartition(table, name) ?? []));
  return ends.length === 0 ? undefined : { fromMs: Math.min(...ends) - DAY_MS, toMs: Math.max(...ends) };
}

/**
 * Runs a transaction that drops a partition. One of `packed_readings` first gets its minutes back, and again under a
 * lock if a worker has dropped some meanwhile. Rejects if a lock cannot be acquired in time.
 */
export async function inDropTransaction(
  database: Pool,
  name: string,
  drop: (client: PoolClient) => Promise<unknown>,
): Promise<void> {
  const isPacked = name.startsWith('packed_readings');
  try {
    const hasMinutes = isPacked && (await restoreMinutes(database, name));
    await inTransaction(database, async (client) => {
      await client.query(`SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS}`);
      if (hasMinutes) await client.query(`LOCK ${name} IN EXCLUSIVE MODE`).then(() => restoreMinutes(client, name));
      await drop(client);
    });
  } catch (error) {
    // Another worker may have dropped it first.
    if (!(isPacked && error instanceof DatabaseError && error.code === '42P01')) throw error;
  }
}

export async function dropPartition(database: Pool, { name }: Partition): Promise<void> {
  await inDropTransaction(database, name, (client) => client.query(`DROP TABLE IF EXISTS ${name}`));
}

/** Minutes are dropped first, so that those which go too are not restored. */
export const byDropOrder = (a: string, b: string): number =>
  Number(b === 'readings_minute') - Number(a === 'readings_minute');

/** Derives a partition's end (Unix milliseconds) from its name; undefined if the name does not follow the scheme. */
export function endOfPartition(table: string, name: string): number | undefined {
  const [, year, month, day] = /_p([0-9]{4})([0-9]{2})([0-9]{2})?$/.exec(name) ?? [];
  if (year === undefined || month === undefined || !name.startsWith(`${table}_p`)) return undefined;
  return day === undefined
    ? Date.UTC(Number(year), Number(month))
    : Date.UTC(Number(year), Number(month) - 1, Number(day) + 1);
}
