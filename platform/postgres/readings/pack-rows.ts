import type { PoolClient } from 'pg';
import { MIN_CHUNK_SAMPLES } from '../../../core/telemetry/chunk/chunk.ts';
import { HELD_FLAG, LATE_FLAG, packReadings } from '../../../core/telemetry/chunk/packed-readings.ts';
import { MAX_READINGS_PER_PACK } from '../../../core/telemetry/reading.ts';
import { readTimestamptz } from '../binary-array.ts';
import type { Partition } from '../partitioned-tables.ts';
import { formatTimestamptz } from './series-query.ts';

/** Readings per transaction. Bounds memory and lock time, and keeps a chunk of float64 values within its offset range. */
const BATCH_READINGS = 4000;
/** Time, time of receipt and flags. */
const TIMING_BYTES = 20;

/** For each metric that may have more rows to pack, the time of its last packed one. */
export type MetricCursors = ReadonlyMap<number, number>;

const takeRows = (partition: string): string => `
  WITH taken AS (
    DELETE FROM ${partition} WHERE ctid = ANY(ARRAY(
      SELECT unnest(ids) FROM unnest($2::smallint[], $3::timestamptz[]) AS m (metric_id, after) CROSS JOIN LATERAL (
        SELECT array_agg(ctid) AS ids FROM (
          SELECT ctid FROM ${partition} WHERE device_id = $1 AND metric_id = m.metric_id AND time > m.after
            AND abs(value) < 'Infinity' AND value_sum IS NULL ORDER BY time LIMIT $4) page
        HAVING count(*) >= ${MIN_CHUNK_SAMPLES}) pages))
    RETURNING *)
  SELECT array_agg(metric_id ORDER BY metric_id) AS ids, array_agg(numbers ORDER BY metric_id) AS numbers, timing FROM (
    SELECT metric_id, string_agg(float8send(value), '' ORDER BY time) AS numbers,
      string_agg(timestamptz_send(time) || timestamptz_send(received_at)
        || int4send(${LATE_FLAG} * late::integer + ${HELD_FLAG} * held::integer), '' ORDER BY time) AS timing
    FROM taken GROUP BY 1) series
  GROUP BY timing`;

const INSERT = `
  INSERT INTO packed_readings (first_at, last_at, min_received_at, max_received_at, step_ms, samples, late_samples,
                               device_id, metrics, data, timing)
  VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)`;

const EXTEND_RANGES = `
  INSERT INTO packed_ranges AS r SELECT $1, unnest($2::smallint[]), $3::timestamptz - interval '24 hours', $3
  ON CONFLICT (device_id, metric_id) DO UPDATE
  SET from_at = least(r.from_at, excluded.from_at), to_at = greatest(r.to_at, excluded.to_at)
  WHERE excluded.from_at < r.from_at OR excluded.to_at > r.to_at`;

/**
 * Moves the next numeric rows of one device from a partition of `readings` to `packed_readings`. The rollups already
 * count them. The caller must be in a transaction, and hold the device's shard lock.
 */
export async function packNextRows(
  client: PoolClient,
  { name, endMs }: Pick<Partition, 'name' | 'endMs'>,
  device: string,
  cursors: MetricCursors,
): Promise<{ readonly readings: number; readonly next: MetricCursors }> {
  const limit = Math.min(MAX_READINGS_PER_PACK, Math.floor(BATCH_READINGS / cursors.size));
  const { rows: groups } = await client.query<{ ids: number[]; numbers: Buffer[]; timing: Buffer }>(takeRows(name), [
    ...[device, [...cursors.keys()], [...cursors.values()].map(formatTimestamptz), limit],
  ]);
  const next = new Map<number, number>();
  let readings = 0;
  for (const { ids, numbers, timing } of groups) {
    const length = timing.length / TIMING_BYTES;
    const column = (read: (index: number) => number) => new Float64Array(length).map((_, index) => read(index));
    const timesUs = column((index) => readTimestamptz(timing, TIMING_BYTES * index));
    const receivedUs = column((index) => readTimestamptz(timing, TIMING_BYTES * index + 8));
    const flags = column((index) => timing.readInt32BE(TIMING_BYTES * index + 16));
    const series = numbers.map((bytes) => column((index) => bytes.readDoubleBE(8 * index)));
    for (const { source, ...row } of packReadings({ timesUs, receivedUs, flags }, series)) {
      const receipts = [Math.min(...source.receivedUs), Math.max(...source.receivedUs)];
      await client.query(INSERT, [
        ...[row.firstUs, source.timesUs.at(-1) ?? 0, ...receipts].map(formatTimestamptz),
        ...[row.stepMs, row.samples, source.flags.filter((each) => (each & LATE_FLAG) !== 0).length],
        ...[device, Buffer.from(ids), row.data, row.timing],
      ]);
    }
    readings += length * ids.length;
    if (length === limit) for (const id of ids) next.set(id, timesUs.at(-1) ?? 0);
  }
  if (readings > 0) await client.query(EXTEND_RANGES, [device, groups.flatMap(({ ids }) => ids), new Date(endMs)]);
  return { readings, next };
}
