import assert from 'node:assert/strict';
import type { Pool } from 'pg';
import { listSeries, readSeries } from '../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz, unixMicrosecondsSql } from '../../platform/postgres/readings/series-query.ts';
import { evenTimes, chunkPack } from '../../testbed/readings/waveforms.ts';
import { createReadingsStore } from './persisting.ts';
import { assertRollupsAgree } from './rollups.ts';
import { loadSeriesAs } from '../../control/fleet/readings/series-views.ts';

export async function countTableRows(database: Pool, table: 'chunks' | 'readings', device: string): Promise<number> {
  return (await database.query(`SELECT FROM ${table} WHERE device_id = $1`, [device])).rowCount ?? 0;
}

/** One metric for each way in which values are packed. */
const EDGE_VALUES: Readonly<Record<string, readonly number[]>> = {
  constant: [7, 7, 7, 7, 7, 7],
  decimals: [9.80665, -0.00003, 0.1, 0.2, 0.3, 1.00001],
  tiny: [1e-22, 3e-22, -7e-22, 0, 123456789e-22, 2e-22],
  widest: [-2147483647, 2147483647, 0, 1, -1, 65536],
  singles: [0.1, -1e-45, 3.4e38, -0, 1.1754944e-38, Math.PI].map(Math.fround),
  doubles: [0.1 + 0.2, 5e-324, -1.7976931348623157e308, -0, 2.2250738585072014e-308, -2.225073858507201e-308],
};

/** Stores chunks of every encoding across midnight, and checks that each way of reading returns them bit for bit. */
export async function assertChunksReadBackExactly(database: Pool): Promise<void> {
  const midnightUs = Math.floor(Date.now() / 86_400_000) * 86_400e6;
  const metrics = Object.fromEntries(
    Object.entries(EDGE_VALUES).map(([name, values]) => [name, (_: number, index: number) => values[index] ?? 0]),
  );
  const timings = {
    even: evenTimes(midnightUs - 25_000, 6),
    jittered: [-59_999_990, -59_999_989, -31_234_567, -2, 3, 10].map((us) => midnightUs + us),
  };
  for (const [device, timesUs] of Object.entries(timings)) {
    // The first three samples are late.
    const createdUs = (timesUs[3] ?? 0) + 60_000_000;
    await createReadingsStore(database).store([chunkPack({ device, timesUs, metrics, createdUs })]);
    assert.deepEqual(
      [await countTableRows(database, 'chunks', device), await countTableRows(database, 'readings', device)],
      [1, 0],
    );
    const columns = `${unixMicrosecondsSql('time')} AS "timeUs", value, ${unixMicrosecondsSql('received_at')} AS "receivedUs", late, held`;
    for (const series of await loadSeriesAs(database, await listSeries(database, [device]), 'stored')) {
      const expected = timesUs.map((timeUs, index) => {
        return {
          timeUs,
          value: EDGE_VALUES[series.name]?.[index],
          receivedUs: createdUs,
          late: index < 3,
          held: false,
        };
      });
      const [read] = await readSeries(database, [series], {});
      assert.deepEqual(
        read,
        expected.map((reading) => ({ ...reading, sum: null })),
      );
      const view = await database.query(
        `SELECT ${columns} FROM all_readings WHERE device_id = $1 AND metric_id = $2 ORDER BY time`,
        [device, series.metricId],
      );
      assert.deepEqual(view.rows, expected);
      const range = [timesUs[1] ?? 0, timesUs[5] ?? 0].map(formatTimestamptz);
      const between = await database.query(`SELECT ${columns} FROM readings_between($1, $2, $3, $4)`, [
        device,
        series.name,
        ...range,
      ]);
      assert.deepEqual(between.rows, expected.slice(1, 5));
    }
  }
  await assertRollupsAgree(database);
}
