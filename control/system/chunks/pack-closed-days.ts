import { setTimeout as delay } from 'node:timers/promises';
import type { Pool, PoolClient } from 'pg';
import { isEmbeddedDatabase } from '../../../platform/postgres/catalog.ts';
import { endOfPartition } from '../../../platform/postgres/partitioned-tables.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { dropMinutes, listSlowSeries } from '../../../platform/postgres/readings/drop-minutes.ts';
import { MINUTES_STORED_MS } from '../../../platform/postgres/readings/minutes.ts';
import { packNextRows, type MetricCursors } from '../../../platform/postgres/readings/pack-rows.ts';
import { lockShardsOf } from '../../../platform/postgres/readings/shard-locks.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { DatabaseStore } from '../../stores.ts';

export interface PackingOptions {
  /** Packs the days that have ended by this time, in Unix milliseconds. */
  readonly endedByMs: number;
  /** Skips the days that have ended by this time. */
  readonly expiringByMs?: number;
  /** `TELLTALE_SHARDS`, which determines the locks that keep storing and packing apart. */
  readonly shardCount: number;
  /** After each batch, pauses this many times as long as it took. None by default. */
  readonly pauseRatio?: number;
  /** Asked with the end of each packed day, newest first; false keeps its minute rollups and all older ones. */
  readonly mayDropMinutes?: (endMs: number) => boolean;
  /** Ends packing after the current batch. */
  readonly shouldStop?: () => boolean;
}

interface Day {
  readonly name: string;
  readonly endMs: number;
}

/** How long a rewrite waits for older transactions, in steps of 100 ms. */
const SNAPSHOT_CHECKS = 20;
const MAX_PAUSE_MS = 1000;
/** Rewriting more minutes than this would keep late readings waiting, so it has to free a good part of their space. */
const MAX_REWRITTEN_BYTES = 50e6;
/** The condition on `chunk_storage` under which rows leave each table. */
const ENABLED = { readings: 'enabled AND pack_days', readings_minute: 'enabled AND pack_days AND drop_minutes' };
type Table = keyof typeof ENABLED;

/**
 * A partition carries its own state. Autovacuum is off from its first deleted row until it has been rewritten, and its
 * comment then has its size. It is packed again when late rows have added a tenth.
 */
const duePartitions = (table: Table): string => `
  SELECT c.relname AS name FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
  WHERE i.inhparent = '${table}'::regclass AND (SELECT ${ENABLED[table]} FROM chunk_storage)
    AND to_regclass(replace(c.relname, 'readings_minute', 'packed_readings')) IS NOT NULL
    AND ('autovacuum_enabled=false' = ANY(c.reloptions) OR pg_relation_size(c.oid)
      > 1.1 * coalesce(substring(obj_description(c.oid, 'pg_class') FROM '^packed; ([0-9]+) bytes remain$')::bigint, 0))
  ORDER BY 1`;

/**
 * Moves the numeric readings of closed days from `readings` to `packed_readings`, drops the minute rollups of slow
 * series, returns the space to the file system, and returns the number of readings. Does nothing while packing is
 * disabled. Each batch is one transaction, so it can be interrupted at any point, and services can keep running.
 */
export async function packClosedDays({ database }: DatabaseStore, options: PackingOptions): Promise<number> {
  let readings = 0;
  for (const day of await listDueDays(database, 'readings', options)) {
    await new PartitionCreator(database).ensureFor('packed_readings', [day.endMs * 1000 - 1]);
    await database.query(`ALTER TABLE ${day.name} SET (autovacuum_enabled = false)`);
    for await (const packed of packDay(database, day, options)) {
      if (packed === undefined) return readings;
      readings += packed;
      if (options.shouldStop?.() === true) return readings;
    }
    await returnSpace(database, day.name);
  }
  for (const day of (await listDueDays(database, 'readings_minute', options)).reverse()) {
    if (day.endMs > Date.now() - MINUTES_STORED_MS) continue;
    if (options.mayDropMinutes?.(day.endMs) === false) break;
    if (!(await dropMinutesOfDay(database, day, options))) break;
  }
  return readings;
}

async function listDueDays(database: Pool, table: Table, options: PackingOptions): Promise<Day[]> {
  return (await database.query<{ name: string }>(duePartitions(table))).rows
    .map(({ name }) => ({ name, endMs: endOfPartition(table, name) ?? Infinity }))
    .filter(({ endMs }) => endMs <= options.endedByMs && endMs > (options.expiringByMs ?? -Infinity));
}

/** Runs one transaction for a device, and then pauses. Returns undefined once it has been disabled. */
async function runBatch<T>(
  database: Pool,
  table: Table,
  device: string,
  { shardCount, pauseRatio = 0 }: PackingOptions,
  work: (client: PoolClient) => Promise<T>,
): Promise<T | undefined> {
  const startedMs = performance.now();
  const result = await inTransaction(database, async (client) => {
    // Without the lock, a reading that is sent again could be missed in both tables, and stored twice.
    if (!(await isEmbeddedDatabase(client))) await lockShardsOf(client, [device], shardCount);
    // Disabling waits for this row lock, so that nothing is packed behind `chunks expand`.
    const setting = await client.query(`SELECT FROM chunk_storage WHERE ${ENABLED[table]} FOR SHARE`);
    return setting.rowCount === 0 ? undefined : await work(client);
  });
  await delay(Math.min(MAX_PAUSE_MS, pauseRatio * (performance.now() - startedMs)));
  return result;
}

/** Returns false if it was stopped or disabled. */
async function dropMinutesOfDay(database: Pool, { name, endMs }: Day, options: PackingOptions): Promise<boolean> {
  const packed = name.replace('readings_minute', 'packed_readings');
  await database.query(`ALTER TABLE ${name} SET (autovacuum_enabled = false)`);
  for (const { device, id } of await listSlowSeries(database, packed)) {
    const drop = (client: PoolClient) => dropMinutes(client, packed, endMs, device, id).then(() => true);
    if (options.shouldStop?.() === true || !(await runBatch(database, 'readings_minute', device, options, drop)))
      return false;
  }
  // Marking the packed rows has left their old versions behind.
  const marked = await database.query(`SELECT FROM ${packed} WHERE minuteless_metrics IS NOT NULL LIMIT 1`);
  if (marked.rowCount !== 0 && !(await returnSpace(database, packed))) return true;
  const mostlyKept = await database.query(
    `SELECT FROM ${name} m HAVING sum(pg_column_size(m)) > greatest(${MAX_REWRITTEN_BYTES}, 0.7 * pg_relation_size('${name}'))`,
  );
  await (mostlyKept.rowCount === 0 ? returnSpace : markPacked)(database, name);
  return true;
}

/** Yields the number of readings in each batch, or undefined once packing has been disabled. */
async function* packDay(database: Pool, day: Day, options: PackingOptions) {
  for (let device = ''; ;) {
    const { rows } = await database.query<{ device: string; ids: number[] }>(
      `SELECT device, ARRAY(SELECT metric_id FROM metrics WHERE device_id = device) AS ids
       FROM (SELECT device_id FROM ${day.name} WHERE device_id > $1 ORDER BY 1 LIMIT 1) AS next (device)`,
      [device],
    );
    if (rows[0] === undefined) return;
    device = rows[0].device;
    let cursors: MetricCursors = new Map(rows[0].ids.map((id) => [id, -Infinity]));
    while (cursors.size > 0) {
      const batch = await runBatch(database, 'readings', device, options, (client) =>
        packNextRows(client, day, device, cursors),
      );
      yield batch?.readings;
      cursors = batch?.next ?? new Map<number, number>();
    }
  }
}

/**
 * Replaces the partition's files with new ones that hold only the remaining rows. Unlike DROP, this does not lock the
 * other days; unlike TRUNCATE, it keeps what a backup's snapshot needs. It is left for later while such a snapshot exists.
 */
async function returnSpace(database: Pool, name: string): Promise<boolean> {
  if (!(await waitForOlderSnapshots(database))) return false;
  // On a server, this does most of the work without blocking readers or writers.
  if (!(await isEmbeddedDatabase(database))) await database.query(`VACUUM (INDEX_CLEANUP OFF) ${name}`);
  const findFile = async () =>
    (await database.query<{ file: number }>(`SELECT pg_relation_filenode('${name}') AS file`)).rows[0]?.file;
  const before = await findFile();
  await database.query(`VACUUM (FULL, SKIP_LOCKED) ${name}`);
  if ((await findFile()) === before) return false;
  await markPacked(database, name);
  return true;
}

async function markPacked(database: Pool, name: string): Promise<void> {
  const { rows } = await database.query<{ bytes: string }>(`SELECT pg_relation_size('${name}') AS bytes`);
  await database.query(
    `COMMENT ON TABLE ${name} IS 'packed; ${rows[0]?.bytes} bytes remain'; ALTER TABLE ${name} RESET (autovacuum_enabled)`,
  );
}

/** Returns whether every transaction that can still see the deleted rows has ended. */
async function waitForOlderSnapshots(database: Pool): Promise<boolean> {
  const now = await database.query<{ id: string }>('SELECT pg_current_xact_id()::xid::text AS id');
  for (let check = 0; check < SNAPSHOT_CHECKS; check += 1) {
    const older = await database.query(
      `SELECT FROM pg_stat_activity WHERE coalesce(datname = current_database(), true)
         AND greatest(age(backend_xmin), age(backend_xid)) >= age($1::xid)`,
      [now.rows[0]?.id],
    );
    if (older.rowCount === 0) return true;
    await delay(100);
  }
  return false;
}
