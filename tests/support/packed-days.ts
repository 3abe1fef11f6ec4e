import assert from 'node:assert/strict';
import type { Pool } from 'pg';
import type { AdmittedPack } from '../../contracts/redis/admitted-pack.ts';
import { packClosedDays, type PackingOptions } from '../../control/system/chunks/pack-closed-days.ts';
import { listPartitions } from '../../platform/postgres/partitioned-tables.ts';
import { listSeries, readSeries } from '../../platform/postgres/readings/read-series.ts';
import { eventually } from './eventually.ts';
import { createReadingsStore } from './persisting.ts';
import { countTableRows, noise, rowPack } from './waveforms.ts';
import { SHARD_COUNT } from './worker-stores.ts';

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

/** The size of the closed day's partition of a table, with indexes. */
export async function bytesOfClosedDay(database: Pool, table: 'readings' | 'packed_readings'): Promise<number> {
  const partitions = await listPartitions(database, table);
  return partitions.find(({ endMs }) => endMs === CLOSED_DAY_US / 1000 + 86_400_000)?.bytes ?? NaN;
}

/** Packs until no older transaction, of whatever database on the server, keeps the space from being returned. */
export async function assertSpaceIsReturned(database: Pool): Promise<void> {
  await eventually(async () => {
    await packDays(database);
    assert.ok((await bytesOfClosedDay(database, 'readings')) <= 32_768, 'the partition is not empty');
  });
}

export async function assertPackedDayReadsBack(database: Pool): Promise<void> {
  await createReadingsStore(database).store(minutelyPacks('packed', 1100));
  const series = await listSeries(database, ['packed']);
  const source = `(SELECT * FROM all_readings WHERE device_id = 'packed') own`;
  const read = async () => [await readSeries(database, series, {}), await dumpReadings(database, source)];
  const before = await read();
  assert.equal(await packDays(database), 2200);
  assert.equal(await countTableRows(database, 'readings', 'packed'), 0);
  assert.deepEqual(await read(), before);
  await assertSpaceIsReturned(database);
}
