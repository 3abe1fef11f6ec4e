import assert from 'node:assert/strict';
import type { Pool } from 'pg';
import type { AdmittedPack } from '../../contracts/redis/admitted-pack.ts';
import { packClosedDays, type PackingOptions } from '../../control/system/chunks/pack-closed-days.ts';
import { listPartitions, type PartitionedTable } from '../../platform/postgres/partitioned-tables.ts';
import { listSeries, readSeries } from '../../platform/postgres/readings/read-series.ts';
import { noise, rowPack } from '../../testbed/readings/waveforms.ts';
import { eventually } from './eventually.ts';
import { createReadingsStore } from './persisting.ts';
import { countTableRows } from './waveforms.ts';
import { SHARD_COUNT } from './worker-stores.ts';
import { loadSeriesAs } from '../../control/fleet/readings/series-views.ts';

/** The start of a day that ended four days ago. */
export const CLOSED_DAY_US = (Math.floor(Date.now() / 86_400_000) - 5) * 86_400e6;

/** Packs that day and the next. */
export const packDays = (database: Pool, options: Partial<PackingOptions> = {}): Promise<number> =>
  packClosedDays(
    { database },
    { endedByMs: CLOSED_DAY_US / 1000 + 2 * 86_400_000, shardCount: SHARD_COUNT, ...options },
  );

/** A message a minute with two metrics, with jitter in its time and its time of receipt. */
export function minutelyPacks(device: string, count: number): AdmittedPack[] {
  return Array.from({ length: count }, (_, minute) => {
    const timeUs = CLOSED_DAY_US + minute * 60e6 + ((minute * 7919) % 1000) * 1000;
    const receivedUs = timeUs + ((minute * 104_729) % 300) * 1000;
    return rowPack({ device, timesUs: [timeUs], receivedUs, metrics: { t: noise, rh: (us) => noise(us + 1) } });
  });
}

/** Every column of every reading of a table or view, as text that tells all values apart. */
export async function dumpReadings(database: Pool, source = 'all_readings'): Promise<string[]> {
  const { rows } = await database.query<{ row: string }>(
    `SELECT (device_id, metric_id, time, value, value_string, value_bool, value_sum, received_at, late, held)::text AS row
     FROM ${source} ORDER BY device_id, metric_id, time`,
  );
  return rows.map(({ row }) => row);
}

/** Every column of a device's minute rollups, as text that tells all values apart. */
export async function dumpMinutes(database: Pick<Pool, 'query'>, source: string, device: string): Promise<string[]> {
  const sql = `SELECT m::text AS row FROM ${source} m WHERE device_id = $1 ORDER BY metric_id, time`;
  return (await database.query<{ row: string }>(sql, [device])).rows.map(({ row }) => row);
}

/** The size of the closed day's partition of a table, with indexes. */
export async function bytesOfClosedDay(database: Pool, table: PartitionedTable): Promise<number> {
  const partitions = await listPartitions(database, table);
  return partitions.find(({ endMs }) => endMs === CLOSED_DAY_US / 1000 + 86_400_000)?.bytes ?? NaN;
}

/** Packs until no older transaction, of whatever database on the server, keeps the space from being returned. */
export async function assertSpaceIsReturned(database: Pool, table: PartitionedTable = 'readings'): Promise<void> {
  await eventually(async () => {
    await packDays(database);
    assert.ok((await bytesOfClosedDay(database, table)) <= 32_768, 'the partition is not empty');
  });
}

export async function assertPackedDayReadsBack(database: Pool): Promise<void> {
  await createReadingsStore(database).store(minutelyPacks('packed', 1100));
  const series = await loadSeriesAs(database, await listSeries(database, ['packed']), 'stored');
  const source = `(SELECT * FROM all_readings WHERE device_id = 'packed') own`;
  const read = async () => [
    await readSeries(database, series, {}),
    await dumpReadings(database, source),
    await dumpMinutes(database, 'all_minutes', 'packed'),
  ];
  const before = await read();
  assert.equal(await packDays(database), 2200);
  assert.equal(await countTableRows(database, 'readings', 'packed'), 0);
  assert.deepEqual(await read(), before);
  await assertSpaceIsReturned(database);
  await assertSpaceIsReturned(database, 'readings_minute');
}

/** Returns the process of the next statement that waits for a lock. */
export const findWaiting = (database: Pool, statement: string): Promise<number> =>
  eventually(async () => {
    const { rows } = await database.query<{ pid: number }>(
      `SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock' AND query ~ $1`,
      [statement],
    );
    assert.ok(rows[0], 'no statement waits');
    return rows[0].pid;
  });

/** Holds a transaction open after its first statement. */
export async function holdTransaction(database: Pool, sql: string) {
  const client = await database.connect();
  await client.query(`BEGIN ISOLATION LEVEL REPEATABLE READ; ${sql}`);
  return { client, [Symbol.asyncDispose]: () => client.query('ROLLBACK').then(() => client.release()) };
}
