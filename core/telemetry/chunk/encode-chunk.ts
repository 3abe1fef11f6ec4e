import { MAX_DECIMALS, powerOfTen } from '../decimal.ts';
import { MAX_READINGS_PER_PACK } from '../reading.ts';
import { bitWidth, packBits, packedByteLength, writeInt32 } from './bit-packing.ts';
import {
  evenlySpacedOffsetUs,
  FLOAT_ENCODING_MARKER,
  JITTER_HEADER_BYTES,
  METRIC_HEADER_BYTES,
  type SampleChunk,
} from './chunk.ts';

const MAX_INT32 = 2 ** 31 - 1;
/** Offsets in `data` have 16 bits. */
const MAX_DATA_BYTES = 2 ** 16;

// Reused between calls: allocating a typed array costs as much as packing it.
const integers = new Float64Array(MAX_READINGS_PER_PACK);
const packed = new Uint8Array(MAX_DATA_BYTES);
const packedView = new DataView(packed.buffer);

/**
 * Packs samples into the format that chunk.ts describes.
 *
 * @param timesUs strictly ascending integers: at least `MIN_CHUNK_SAMPLES`, within `MAX_CHUNK_SPAN_US`
 * @param series finite values of each metric, one for each time; at most `MAX_READINGS_PER_PACK` in total
 */
export function encodeChunk(timesUs: ArrayLike<number>, series: readonly ArrayLike<number>[]): SampleChunk {
  const samples = timesUs.length;
  const data = encodeColumns(series);
  return { samples, firstUs: timesUs[0] ?? 0, lastUs: timesUs[samples - 1] ?? 0, data, jitter: packJitter(timesUs) };
}

/** Packs the `data` of a chunk: columns of at most `MAX_READINGS_PER_PACK` finite values each, and 8,000 in total. */
export function encodeColumns(series: readonly ArrayLike<number>[]): Uint8Array {
  let end = series.length * METRIC_HEADER_BYTES;
  for (const [position, values] of series.entries()) end = packMetric(values, position * METRIC_HEADER_BYTES, end);
  return packed.slice(0, end);
}

/** Returns the offset after the metric's samples. */
function packMetric(values: ArrayLike<number>, headerAt: number, offset: number): number {
  const decimals = scaleToIntegers(values);
  const { minimum, width } = decimals === undefined ? packFloats(values, offset) : packIntegers(values.length, offset);
  packed[headerAt] = decimals ?? FLOAT_ENCODING_MARKER;
  packed[headerAt + 1] = width;
  writeInt32(packed, headerAt + 2, minimum);
  packedView.setUint16(headerAt + 6, offset);
  return offset + packedByteLength(values.length, width);
}

/** Fills `integers` and returns the fewest decimals that reproduce every value bit for bit; undefined if none do. */
function scaleToIntegers(values: ArrayLike<number>): number | undefined {
  let decimals = 0;
  let scale = 1;
  for (let index = 0; index < values.length; index += 1) {
    const value = values[index] ?? 0;
    const integer = Math.round(value * scale);
    if (Math.abs(integer) > MAX_INT32 || Object.is(value, -0)) return undefined;
    if (integer / scale === value) {
      integers[index] = integer;
      continue;
    }
    if (decimals === MAX_DECIMALS) return undefined;
    decimals += 1;
    scale = powerOfTen(decimals);
    index = -1;
  }
  return decimals;
}

function packIntegers(count: number, offset: number): { minimum: number; width: number } {
  let minimum = Infinity;
  let maximum = -Infinity;
  for (let index = 0; index < count; index += 1) {
    const integer = integers[index] ?? 0;
    if (integer < minimum) minimum = integer;
    if (integer > maximum) maximum = integer;
  }
  const field = { offset, minimum, width: bitWidth(maximum - minimum) };
  packBits(integers.subarray(0, count), field, packed);
  return field;
}

function packFloats(values: ArrayLike<number>, offset: number): { minimum: number; width: number } {
  let isSingle = true;
  for (let index = 0; index < values.length; index += 1) isSingle &&= Math.fround(values[index] ?? 0) === values[index];
  for (let index = 0; index < values.length; index += 1) {
    if (isSingle) packedView.setFloat32(offset + 4 * index, values[index] ?? 0);
    else packedView.setFloat64(offset + 8 * index, values[index] ?? 0);
  }
  return { minimum: 0, width: isSingle ? 32 : 64 };
}

function packJitter(timesUs: ArrayLike<number>): Uint8Array | undefined {
  const samples = timesUs.length;
  const firstUs = timesUs[0] ?? 0;
  const spanUs = (timesUs[samples - 1] ?? 0) - firstUs;
  for (let index = 0; index < samples; index += 1) {
    integers[index] = (timesUs[index] ?? 0) - firstUs - evenlySpacedOffsetUs(spanUs, index, samples);
  }
  const { minimum, width } = packIntegers(samples, JITTER_HEADER_BYTES);
  // The first remainder is always 0, so equal remainders are all 0.
  if (width === 0) return undefined;
  packed[0] = width;
  writeInt32(packed, 1, minimum);
  return packed.slice(0, JITTER_HEADER_BYTES + packedByteLength(samples, width));
}
