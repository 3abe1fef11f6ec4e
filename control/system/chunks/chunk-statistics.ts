import { countReadings, compressIntoChunks, type PackColumns } from '../../../core/telemetry/chunk/pack-columns.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import { listPartitions } from '../../../platform/postgres/partitioned-tables.ts';
import { listSeries, readSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { DatabaseStore } from '../../stores.ts';
import { loadSeriesAs } from '../../fleet/readings/series-views.ts';

/** A numeric reading in `readings`, with its index entry. */
export const BYTES_PER_READING_ROW = 140;
/** A row of `chunks` without its packed data, with its index entry. */
const BYTES_PER_CHUNK = 170;
const SAMPLED_DEVICES = 20;
const SAMPLED_READINGS_PER_DEVICE = 3000;
const SAMPLED_CHUNKS = 1000;

export interface ChunkUsage {
  /** On disk, with indexes. */
  readonly bytes: number;
  /** Exact for a small table, else extrapolated from a sample of each partition. */
  readonly readings: number;
}

export async function loadChunkUsage({ database }: DatabaseStore): Promise<ChunkUsage> {
  let [bytes, readings] = [0, 0];
  for (const partition of await listPartitions(database, 'chunks')) {
    const { rows } = await database.query<{ chunks: number; readings: number; share: number }>(
      `SELECT count(*)::integer AS chunks, coalesce(sum(readings), 0)::float8 AS readings,
         sum(bytes)::float8 / nullif(pg_relation_size($1::regclass), 0) AS share
       FROM (SELECT samples * length(metrics) AS readings, pg_column_size(c) + 4 AS bytes FROM ${partition.name} c LIMIT $2) sample`,
      [partition.name, SAMPLED_CHUNKS],
    );
    const { chunks = 0, readings: sampled = 0, share = 1 } = rows[0] ?? {};
    bytes += partition.bytes;
    readings += chunks < SAMPLED_CHUNKS ? sampled : Math.round(sampled / share);
  }
  return { bytes, readings };
}

export async function loadPackedUsage({ database }: DatabaseStore): Promise<ChunkUsage> {
  let [bytes, readings] = [0, 0];
  for (const partition of await listPartitions(database, 'packed_readings')) {
    const count = `SELECT coalesce(sum(samples * length(metrics)), 0)::float8 AS readings FROM ${partition.name}`;
    readings += (await database.query<{ readings: number }>(count)).rows[0]?.readings ?? 0;
    bytes += partition.bytes;
  }
  return { bytes, readings };
}

export interface ChunkSavings {
  /** What the readings of the last 24 hours take as rows. */
  readonly rowBytes: number;
  /** What they would take with chunks enabled. */
  readonly chunkBytes: number;
}

/** Estimates the savings by packing the newest messages of some devices, chosen in proportion to their readings. */
export async function estimateChunkSavings(stores: DatabaseStore): Promise<ChunkSavings> {
  const { rows: devices } = await stores.database.query<{ device: string; readings: number }>(
    `SELECT device_id AS device, sum(readings)::float8 AS readings FROM readings_hour
     WHERE time > now() - interval '24 hours' GROUP BY 1 ORDER BY 2, 1`,
  );
  const total = devices.reduce((sum, { readings }) => sum + readings, 0);
  const picksUpTo = (readings: number): number => Math.round((SAMPLED_DEVICES * readings) / total);
  let [passed, meanRatio] = [0, 0];
  for (const { device, readings } of devices) {
    const picks = picksUpTo(passed + readings) - picksUpTo(passed);
    passed += readings;
    if (picks > 0) meanRatio += (picks / SAMPLED_DEVICES) * (await measureSizeRatio(stores, device));
  }
  return { rowBytes: total * BYTES_PER_READING_ROW, chunkBytes: Math.round(total * BYTES_PER_READING_ROW * meanRatio) };
}

/** The size of a device's newest messages with chunks, relative to their size as rows. */
async function measureSizeRatio({ database }: DatabaseStore, device: string): Promise<number> {
  const series = await loadSeriesAs(database, await listSeries(database, [device]), 'stored');
  const limit = Math.ceil(SAMPLED_READINGS_PER_DEVICE / Math.max(1, series.length));
  const newest = await readSeries(database, series, { limit, newest: true, fromUs: (Date.now() - 86_400_000) * 1000 });
  const metrics = series.flatMap(({ name }) => parseMetricName(name) ?? []);
  const units = series.map(({ unit }) => unit);
  // Slow metrics reach further back than fast ones, so only the period that all of them cover is representative.
  const fromUs = Math.max(...newest.map((readings) => (readings.length < limit ? 0 : (readings[0]?.timeUs ?? 0))));
  const messages = new Map<number, { metric: number; timeUs: number; value: PackColumns['value'][number] }[]>();
  for (const [metric, readings] of newest.entries()) {
    for (const { receivedUs, timeUs, value, sum } of readings.filter((reading) => reading.timeUs >= fromUs)) {
      const message = messages.get(receivedUs) ?? [];
      messages.set(receivedUs, message);
      message.push({ metric, timeUs, value: sum === null ? value : null });
    }
  }
  let [rowBytes, chunkBytes] = [0, 0];
  for (const message of messages.values()) {
    const pack = compressIntoChunks<PackColumns>({
      metrics,
      units,
      metric: message.map(({ metric }) => metric),
      time_us: message.map(({ timeUs }) => timeUs),
      value: message.map(({ value }) => value),
    });
    rowBytes += countReadings(pack) * BYTES_PER_READING_ROW;
    chunkBytes += pack.metric.length * BYTES_PER_READING_ROW;
    for (const { data, jitter } of pack.chunks ?? [])
      chunkBytes += BYTES_PER_CHUNK + data.length + (jitter?.length ?? 0);
  }
  return rowBytes === 0 ? 1 : chunkBytes / rowBytes;
}
