import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { isEmbeddedDatabase } from '../../../platform/postgres/catalog.ts';
import { endOfPartition } from '../../../platform/postgres/partitioned-tables.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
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
  /** Asked before each day; false ends packing. */
  readonly mayPack?: () => Promise<boolean>;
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

/**
 * A partition carries its own state. Autovacuum is off from its first deleted row until it has been rewritten, and its
 * comment then has its size. It is packed again when late rows have added a tenth.
 */
const DUE_PARTITIONS = `
  SELECT c.relname AS name FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid
  WHERE i.inhparent = 'readings'::regclass AND (SELECT enabled AND pack_days FROM chunk_storage)
    AND ('autovacuum_enabled=false' = ANY(c.reloptions) OR pg_relation_size(c.oid)
      > 1.1 * coalesce(substring(obj_description(c.oid, 'pg_class') FROM '^packed; ([0-9]+) bytes remain$')::bigint, 0))
  ORDER BY 1`;

/**
 * Moves the numeric readings of closed days from `readings` to `packed_readings`, returns their space to the file
 * system, and returns their number. Does nothing while packing is disabled. Each batch is one transaction, so it can be
 * interrupted at any point, and services can keep running.
 */
export async function packClosedDays({ database }: DatabaseStore, options: PackingOptions): Promise<number> {
  let readings = 0;
  for (const { name } of (await database.query<{ name: string }>(DUE_PARTITIONS)).rows) {
    const day = { name, endMs: endOfPartition('readings', name) ?? Infinity };
    if (day.endMs > options.endedByMs || day.endMs <= (options.expiringByMs ?? -Infinity)) continue;
    if ((await options.mayPack?.()) === false) break;
    await new PartitionCreator(database).ensureFor('packed_readings', [day.endMs * 1000 - 1]);
    await database.query(`ALTER TABLE ${name} SET (autovacuum_enabled = false)`);
    for await (const packed of packDay(database, day, options)) {
      if (packed === undefined) return readings;
      readings += packed;
      if (options.shouldStop?.() === true) return readings;
    }
    await returnSpace(database, day);
  }
  return readings;
}

/** Yields the number of readings in each batch, or undefined once packing has been disabled. */
async function* packDay(database: Pool, day: Day, { shardCount, pauseRatio = 0 }: PackingOptions) {
  const isEmbedded = await isEmbeddedDatabase(database);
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
      const startedMs = performance.now();
      const batch = await inTransaction(database, async (client) => {
        // Without the lock, a reading that is sent again could be missed in both tables, and stored twice.
        if (!isEmbedded) await lockShardsOf(client, [device], shardCount);
        // Disabling waits for this row lock, so that nothing is packed behind `chunks expand`.
        const setting = await client.query('SELECT FROM chunk_storage WHERE enabled AND pack_days FOR SHARE');
        return setting.rowCount === 0 ? undefined : await packNextRows(client, day, device, cursors);
      });
      yield batch?.readings;
      cursors = batch?.next ?? new Map<number, number>();
      await delay(Math.min(MAX_PAUSE_MS, pauseRatio * (performance.now() - startedMs)));
    }
  }
}

/**
 * Replaces the partition's files with new ones that hold only the remaining rows. Unlike DROP, this does not lock the
 * other days; unlike TRUNCATE, it keeps what a backup's snapshot needs. It is left for later while such a snapshot exists.
 */
async function returnSpace(database: Pool, { name }: Day): Promise<void> {
  if (!(await waitForOlderSnapshots(database))) return;
  // On a server, this does most of the work without blocking readers or writers.
  if (!(await isEmbeddedDatabase(database))) await database.query(`VACUUM (INDEX_CLEANUP OFF) ${name}`);
  const files = `SELECT pg_relation_filenode('${name}') AS file, pg_relation_size('${name}') AS bytes`;
  const before = await database.query<{ file: number }>(files);
  await database.query(`VACUUM (FULL, SKIP_LOCKED) ${name}`);
  const [after] = (await database.query<{ file: number; bytes: string }>(files)).rows;
  if (after === undefined || after.file === before.rows[0]?.file) return;
  await database.query(
    `COMMENT ON TABLE ${name} IS 'packed; ${after.bytes} bytes remain'; ALTER TABLE ${name} RESET (autovacuum_enabled)`,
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
