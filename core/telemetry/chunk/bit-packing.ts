/** Unsigned integers of a fixed width (0 to 32 bits), most significant bit first, as in a PostgreSQL bit string. */

/** Widest field that fits a 32-bit accumulator together with up to seven pending bits. Wider ones take two steps. */
const MAX_SINGLE_STEP_BITS = 24;
const LOW_BITS = 16;

/** Bits needed for values from 0 to `range`, which must be below 2^32. */
export const bitWidth = (range: number): number => 32 - Math.clz32(range);

export const packedByteLength = (count: number, width: number): number => Math.ceil((count * width) / 8);

export interface BitFieldLayout {
  /** Byte offset of the first value. */
  readonly offset: number;
  readonly width: number;
  /** Subtracted from each value before it is packed. */
  readonly minimum: number;
}

export function packBits(values: Float64Array, { offset, width, minimum }: BitFieldLayout, out: Uint8Array): void {
  const lowWidth = width > MAX_SINGLE_STEP_BITS ? LOW_BITS : 0;
  const highWidth = width - lowWidth;
  let at = offset;
  let pending = 0;
  let pendingBits = 0;
  for (let index = 0; index < values.length; index += 1) {
    const value = (values[index] ?? 0) - minimum;
    pending = (pending << highWidth) | (value >>> lowWidth);
    for (pendingBits += highWidth; pendingBits >= 8; pendingBits -= 8) out[at++] = pending >>> (pendingBits - 8);
    if (lowWidth === 0) continue;
    pending = (pending << LOW_BITS) | (value & 0xffff);
    for (pendingBits += LOW_BITS; pendingBits >= 8; pendingBits -= 8) out[at++] = pending >>> (pendingBits - 8);
  }
  if (pendingBits > 0) out[at] = pending << (8 - pendingBits);
}

/** Writes `count` values to the start of `out`. */
export function unpackBits(bytes: Uint8Array, field: BitFieldLayout, count: number, out: Float64Array): void {
  const { width, minimum } = field;
  const lowWidth = width > MAX_SINGLE_STEP_BITS ? LOW_BITS : 0;
  const highWidth = width - lowWidth;
  const mask = (1 << highWidth) - 1;
  let at = field.offset;
  let pending = 0;
  let pendingBits = 0;
  for (let index = 0; index < count; index += 1) {
    for (; pendingBits < highWidth; pendingBits += 8) pending = (pending << 8) | (bytes[at++] ?? 0);
    pendingBits -= highWidth;
    const high = (pending >>> pendingBits) & mask;
    if (lowWidth === 0) {
      out[index] = minimum + high;
      continue;
    }
    pending = (pending << LOW_BITS) | ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
    at += 2;
    out[index] = minimum + high * 0x10000 + ((pending >>> pendingBits) & 0xffff);
  }
}

export function readInt32(bytes: Uint8Array, at: number): number {
  return ((bytes[at] ?? 0) << 24) | ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
}

export function writeInt32(bytes: Uint8Array, at: number, value: number): void {
  for (let index = 0; index < 4; index += 1) bytes[at + index] = value >> (24 - 8 * index);
}
