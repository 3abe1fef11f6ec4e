/**
 * A chunk holds the numbers of one message whose metrics share their timestamps. Ingest packs it once, and the same
 * bytes go through the log into one database row. Packing is lossless. Multi-byte fields are big-endian.
 *
 * `data` has an 8-byte header for each metric, followed by each metric's samples, which start on a byte boundary:
 *
 *     byte 0     decimals (0 to 22), or 255 for IEEE 754 floats
 *     byte 1     bits per sample: 0 to 32, or 32 or 64 for floats
 *     bytes 2-5  smallest integer, signed; 0 for floats
 *     bytes 6-7  offset of the samples in `data`
 *
 *     value = (smallest + packed) / 10^decimals
 *
 * Timestamps are evenly spaced, plus a packed remainder if the chunk has `jitter` (byte 0: bits per sample, bytes 1-4:
 * smallest remainder, signed, then the remainders):
 *
 *     time(i) = first + floor((last - first) * i / (samples - 1)) + remainder(i)
 */
import { MAX_DECIMALS, powerOfTen } from '../decimal.ts';
import { MAX_READINGS_PER_PACK } from '../reading.ts';
import { packedByteLength, readInt32, unpackBits } from './bit-packing.ts';

/** With fewer timestamps, the readings are stored as rows. */
export const MIN_CHUNK_SAMPLES = 4;
/** Bounds a search by time: a chunk that has a sample at T ends no later than T plus this span. */
export const MAX_CHUNK_SPAN_US = 60_000_000;

export const METRIC_HEADER_BYTES = 8;
export const JITTER_HEADER_BYTES = 5;
/** In place of the number of decimals. */
export const FLOAT_ENCODING_MARKER = 255;

export interface SampleChunk {
  /** Number of timestamps; each metric has a value at each. */
  readonly samples: number;
  /** Unix microseconds, by the device's clock. */
  readonly firstUs: number;
  readonly lastUs: number;
  readonly data: Uint8Array;
  /** Absent when the timestamps are evenly spaced. */
  readonly jitter?: Uint8Array | undefined;
}

export const evenlySpacedOffsetUs = (spanUs: number, index: number, samples: number): number =>
  Math.floor((spanUs * index) / (samples - 1));

/** Writes the chunk's timestamps, strictly ascending Unix microseconds, to the start of `out`, and returns `out`. */
export function decodeChunkTimestamps(
  chunk: SampleChunk,
  out: Float64Array = new Float64Array(chunk.samples),
): Float64Array {
  const { samples, firstUs, jitter } = chunk;
  const spanUs = chunk.lastUs - firstUs;
  if (jitter === undefined) {
    for (let index = 0; index < samples; index += 1)
      out[index] = firstUs + evenlySpacedOffsetUs(spanUs, index, samples);
    return out;
  }
  unpackBits(
    jitter,
    { offset: JITTER_HEADER_BYTES, width: jitter[0] ?? 0, minimum: readInt32(jitter, 1) },
    samples,
    out,
  );
  for (let index = 0; index < samples; index += 1) {
    out[index] = firstUs + evenlySpacedOffsetUs(spanUs, index, samples) + (out[index] ?? 0);
  }
  return out;
}

/**
 * Writes the values of one metric to the start of `out`, and returns `out`.
 *
 * @param position index of the metric within the chunk
 */
export function decodeChunkValues(
  { data, samples }: Pick<SampleChunk, 'data' | 'samples'>,
  position: number,
  out: Float64Array = new Float64Array(samples),
): Float64Array {
  const header = readMetricHeader(data, position);
  if (header.decimals === FLOAT_ENCODING_MARKER) {
    const view = new DataView(data.buffer, data.byteOffset + header.offset);
    for (let index = 0; index < samples; index += 1) {
      out[index] = header.width === 32 ? view.getFloat32(4 * index) : view.getFloat64(8 * index);
    }
    return out;
  }
  unpackBits(data, header, samples, out);
  const divisor = powerOfTen(header.decimals);
  for (let index = 0; index < samples; index += 1) out[index] = (out[index] ?? 0) / divisor;
  return out;
}

function readMetricHeader(data: Uint8Array, position: number) {
  const at = position * METRIC_HEADER_BYTES;
  return {
    decimals: data[at] ?? 0,
    width: data[at + 1] ?? 0,
    minimum: readInt32(data, at + 2),
    offset: ((data[at + 6] ?? 0) << 8) | (data[at + 7] ?? 0),
  };
}

const scratch = new Float64Array(MAX_READINGS_PER_PACK);

/** Whether a chunk from the log or a dead letter unpacks to finite values at strictly ascending times. */
export function isValidChunk(chunk: SampleChunk, metricCount: number): boolean {
  const { samples, firstUs, lastUs } = chunk;
  return (
    Number.isInteger(samples) &&
    samples >= MIN_CHUNK_SAMPLES &&
    metricCount > 0 &&
    samples * metricCount <= MAX_READINGS_PER_PACK &&
    Number.isSafeInteger(firstUs) &&
    Number.isSafeInteger(lastUs) &&
    lastUs - firstUs >= samples - 1 &&
    lastUs - firstUs <= MAX_CHUNK_SPAN_US &&
    hasValidValues(chunk, metricCount) &&
    hasValidJitter(chunk)
  );
}

function hasValidValues(chunk: SampleChunk, metricCount: number): boolean {
  const { data, samples } = chunk;
  let end = metricCount * METRIC_HEADER_BYTES;
  for (let position = 0; position < metricCount; position += 1) {
    const { decimals, width, offset } = readMetricHeader(data, position);
    if (offset !== end) return false;
    end += packedByteLength(samples, width);
    if (end > data.length) return false;
    if (decimals !== FLOAT_ENCODING_MARKER) {
      if (decimals > MAX_DECIMALS || width > 32) return false;
    } else if (width !== 32 && width !== 64) {
      return false;
    } else if (!decodeChunkValues(chunk, position, scratch).subarray(0, samples).every(Number.isFinite)) {
      return false;
    }
  }
  return end === data.length;
}

function hasValidJitter(chunk: SampleChunk): boolean {
  const { jitter, samples } = chunk;
  if (jitter === undefined) return true;
  const width = jitter[0] ?? 0;
  if (width > 32 || jitter.length !== JITTER_HEADER_BYTES + packedByteLength(samples, width)) return false;
  const timesUs = decodeChunkTimestamps(chunk, scratch);
  for (let index = 1; index < samples; index += 1) if ((timesUs[index] ?? 0) <= (timesUs[index - 1] ?? 0)) return false;
  return timesUs[0] === chunk.firstUs && timesUs[samples - 1] === chunk.lastUs;
}
