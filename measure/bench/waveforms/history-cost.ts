import type { Pool } from 'pg';
import { MINUTE_US } from '../../../core/time/units.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { listSeries, readSeries } from '../../../platform/postgres/readings/read-series.ts';
import { upperQuantile } from '../../../testbed/report/statistics.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';

const SHORT_HISTORY_US = 10 * MINUTE_US;
const READS = 100;

export interface HistoryQueryTimes {
  /** Milliseconds to read one minute of a sensor's three axes, with the short history and with ten times as much. */
  readonly shortMs: number;
  readonly longMs: number;
}

/** Replaces all chunks with copies of the first `seconds` after `fromUs` of some devices, going back in time. */
export async function measureHistoryQueryTimes(
  database: Pool,
  devices: readonly string[],
  { fromUs, seconds }: { readonly fromUs: number; readonly seconds: number },
): Promise<HistoryQueryTimes> {
  const periodUs = seconds * 1e6;
  await database.query('CREATE TABLE bench_template (LIKE chunks)');
  await database.query(
    `INSERT INTO bench_template SELECT * FROM chunks
     WHERE device_id = ANY($1) AND last_at >= to_timestamp($2) AND last_at < to_timestamp($3)`,
    [devices, fromUs / 1e6, (fromUs + periodUs) / 1e6],
  );
  await database.query("UPDATE chunk_ranges SET from_at = from_at - interval '1 day' WHERE device_id = ANY($1)", [
    devices,
  ]);
  await new PartitionCreator(database).ensureFor('chunks', [fromUs - 11 * SHORT_HISTORY_US, fromUs]);
  const series = await loadSeriesAs(database, await listSeries(database, devices), 'stored');

  const measure = async (copies: number): Promise<number> => {
    await database.query('TRUNCATE chunks');
    await database.query(
      `INSERT INTO chunks (first_at, last_at, received_at, samples, late_samples, held, device_id, metrics, data, jitter)
       SELECT first_at - shift, last_at - shift, received_at - shift, samples, late_samples, held, device_id, metrics, data, jitter
       FROM bench_template, LATERAL (SELECT make_interval(secs => copy * $2) AS shift FROM generate_series(1, $1) AS copy) shifts
       ORDER BY 2`,
      [copies, seconds],
    );
    await database.query('VACUUM ANALYZE chunks');
    const timesMs: number[] = [];
    for (let read = 0; read < READS; read += 1) {
      const axes = series.filter(({ device }) => device === devices[read % devices.length]);
      // The minutes are spread over the whole history.
      const toUs = fromUs - 1e6 - Math.floor((read / READS) * (copies * periodUs - MINUTE_US - 2e6));
      const sinceMs = performance.now();
      const readings = await readSeries(database, axes, { fromUs: toUs - MINUTE_US, toUs });
      timesMs.push(performance.now() - sinceMs);
      const count = readings.reduce((sum, { length }) => sum + length, 0);
      if (count !== 18_000) throw new Error(`a minute of three axes at 100 Hz was read as ${count} samples`);
    }
    // The lower quartile leaves out the JIT compiler and other programs.
    return upperQuantile(timesMs, 0.25);
  };
  const copies = Math.ceil(SHORT_HISTORY_US / periodUs);
  const longMs = await measure(10 * copies);
  return { longMs, shortMs: await measure(copies) };
}
