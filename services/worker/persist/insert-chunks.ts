import type { PoolClient } from 'pg';
import { decodeChunkTimestamps, decodeChunkValues, type SampleChunk } from '../../../core/telemetry/chunk/chunk.ts';
import { MAX_READINGS_PER_PACK, isDelayedEnvelope, isLateReading } from '../../../core/telemetry/reading.ts';
import { MINUTE_US, HOUR_US } from '../../../core/time/units.ts';
import {
  encodeBoolArray,
  encodeByteaArray,
  encodeInt2Array,
  encodeTextArray,
  encodeTimestamptzArray,
} from '../../../platform/postgres/binary-array.ts';
import type { PackWithMetricIds } from './key-order.ts';
import { RollupAccumulator, aggregateValues, type RollupAggregate } from './rollups.ts';

/** A row of the table `chunks`. */
interface ChunkRow {
  readonly device: string;
  /** Thumbprint of the signing key, which tells the device from an erased one with its id. */
  readonly signer: string;
  readonly metricIds: Uint8Array;
  readonly chunk: SampleChunk;
  readonly receivedUs: number;
  readonly lateSamples: number;
  readonly held: boolean;
}

const NO_JITTER = new Uint8Array(0);
/** Cache limit per storage lane; each entry takes about 150 bytes. */
const MAX_CACHED_RANGES = 100_000;

const INSERT = `
  INSERT INTO chunks (first_at, last_at, received_at, samples, late_samples, held, device_id, metrics, data, jitter)
  SELECT * FROM unnest($1::timestamptz[], $2::timestamptz[], $3::timestamptz[], $4::smallint[], $5::smallint[],
                       $6::boolean[], $7::text[], $8::bytea[], $9::bytea[], $10::bytea[])`;

const EXTEND_RANGES = `
  INSERT INTO chunk_ranges AS r (device_id, metric_id, from_at, to_at, max_span)
  SELECT device_id, metric_id, min(hour), max(hour) + interval '1 hour', max(span_s) * interval '1 second'
  FROM unnest($1::text[], $2::smallint[], $3::timestamptz[], $4::smallint[]) AS c (device_id, metric_id, hour, span_s)
  GROUP BY 1, 2
  ON CONFLICT (device_id, metric_id) DO UPDATE SET from_at = least(r.from_at, excluded.from_at),
    to_at = greatest(r.to_at, excluded.to_at), max_span = greatest(r.max_span, excluded.max_span)`;

/** What `chunk_ranges` must include for a chunk. */
interface Coverage {
  readonly hourUs: number;
  readonly spanS: number;
}

// Reused between chunks.
const timesUs = new Float64Array(MAX_READINGS_PER_PACK);
const values = new Float64Array(MAX_READINGS_PER_PACK);

/** Inserts chunks, and updates their rollups and `chunk_ranges`. */
export class ChunkWriter {
  /** The last update of `chunk_ranges`, by device, key and metrics. Saves all but about one update an hour. */
  readonly #covered = new Map<string, Coverage>();

  /** Must be called when a transaction in which `insert` ran does not commit. */
  clearCache(): void {
    this.#covered.clear();
  }

  /**
   * Returns the number of samples inserted. None of them may be stored already.
   *
   * @param packs grouped by device
   */
  async insert(client: PoolClient, packs: readonly PackWithMetricIds[]): Promise<number> {
    const rollups = new RollupAccumulator();
    const rows = toRows(packs, rollups);
    if (rows.length === 0) return 0;
    await client.query(INSERT, [
      encodeTimestamptzArray(rows.map(({ chunk }) => chunk.firstUs)),
      encodeTimestamptzArray(rows.map(({ chunk }) => chunk.lastUs)),
      encodeTimestamptzArray(rows.map(({ receivedUs }) => receivedUs)),
      encodeInt2Array(rows.map(({ chunk }) => chunk.samples)),
      encodeInt2Array(rows.map(({ lateSamples }) => lateSamples)),
      encodeBoolArray(rows.map(({ held }) => held)),
      encodeTextArray(rows.map(({ device }) => device)),
      encodeByteaArray(rows.map(({ metricIds }) => metricIds)),
      encodeByteaArray(rows.map(({ chunk }) => chunk.data)),
      encodeByteaArray(rows.map(({ chunk }) => chunk.jitter ?? NO_JITTER)),
    ]);
    await this.#extendRanges(client, rows);
    await rollups.store(client);
    return rows.reduce((sum, { chunk, metricIds }) => sum + chunk.samples * metricIds.length, 0);
  }

  async #extendRanges(client: PoolClient, rows: readonly ChunkRow[]): Promise<void> {
    if (this.#covered.size > MAX_CACHED_RANGES) this.clearCache();
    const uncovered: { readonly device: string; readonly metricId: number; readonly coverage: Coverage }[] = [];
    for (const { device, signer, metricIds, chunk } of rows) {
      const key = `${device}\n${signer}\n${metricIds.join()}`;
      const hourUs = Math.floor(chunk.lastUs / HOUR_US) * HOUR_US;
      const coverage = { hourUs, spanS: Math.ceil((chunk.lastUs - chunk.firstUs) / 1e6) };
      const known = this.#covered.get(key);
      if (known?.hourUs === hourUs && known.spanS >= coverage.spanS) continue;
      this.#covered.set(key, coverage);
      for (const metricId of metricIds) uncovered.push({ device, metricId, coverage });
    }
    if (uncovered.length === 0) return;
    await client.query(EXTEND_RANGES, [
      encodeTextArray(uncovered.map(({ device }) => device)),
      encodeInt2Array(uncovered.map(({ metricId }) => metricId)),
      encodeTimestamptzArray(uncovered.map(({ coverage }) => coverage.hourUs)),
      encodeInt2Array(uncovered.map(({ coverage }) => coverage.spanS)),
    ]);
  }
}

function toRows(packs: readonly PackWithMetricIds[], rollups: RollupAccumulator): ChunkRow[] {
  const rows: ChunkRow[] = [];
  let minutes: MinuteSummary[] = [];
  for (const [index, { pack, metricIds: idsOfPack }] of packs.entries()) {
    const { device, key: signer, received_us: receivedUs } = pack;
    const envelope = { createdUs: pack.created_us, receivedUs };
    for (const chunk of pack.chunks ?? []) {
      const metricIds = new Uint8Array(chunk.metrics.map((metric) => idsOfPack[metric] ?? 0));
      decodeChunkTimestamps(chunk, timesUs);
      let lateSamples = 0;
      while (lateSamples < chunk.samples && isLateReading(timesUs[lateSamples] ?? 0, envelope)) lateSamples += 1;
      rows.push({ device, signer, metricIds, chunk, receivedUs, lateSamples, held: isDelayedEnvelope(envelope) });
      summariseMinutes(chunk, metricIds, minutes);
    }
    if (packs[index + 1]?.pack.device === device) continue;
    minutes.sort((a, b) => a.metricId - b.metricId || a.timeUs - b.timeUs);
    for (const { metricId, timeUs, summary } of minutes) rollups.addSummary(device, metricId, timeUs, summary);
    minutes = [];
  }
  return rows;
}

interface MinuteSummary {
  readonly metricId: number;
  readonly timeUs: number;
  readonly summary: RollupAggregate;
}

/** Expects the chunk's times in `timesUs`. A chunk spans at most 60 s, so it touches at most two minutes. */
function summariseMinutes(chunk: SampleChunk, metricIds: Uint8Array, out: MinuteSummary[]): void {
  const nextMinuteUs = (Math.floor(chunk.firstUs / MINUTE_US) + 1) * MINUTE_US;
  let split = chunk.samples;
  while ((timesUs[split - 1] ?? 0) >= nextMinuteUs) split -= 1;
  for (const [position, metricId] of metricIds.entries()) {
    decodeChunkValues(chunk, position, values);
    out.push({ metricId, timeUs: chunk.firstUs, summary: aggregateValues(values, 0, split) });
    if (split < chunk.samples)
      out.push({ metricId, timeUs: nextMinuteUs, summary: aggregateValues(values, split, chunk.samples) });
  }
}
