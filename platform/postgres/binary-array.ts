/**
 * Encodes one-dimensional array parameters in PostgreSQL's binary format, which avoids formatting and parsing numbers
 * as text. See array_send and the types' send functions in the PostgreSQL source.
 */

const OID = { bool: 16, bytea: 17, int2: 21, int4: 23, text: 25, float8: 701, timestamptz: 1184 } as const;
const HEADER_BYTES = 20;
const LENGTH_BYTES = 4;
const NULL_LENGTH = -1;
/** The PostgreSQL epoch, 2000-01-01, in Unix microseconds. */
const EPOCH_US = 946_684_800_000_000;
const TWO_TO_32 = 2 ** 32;

export function encodeBoolArray(values: readonly (boolean | null)[]): Buffer {
  return encodeFixed(OID.bool, 1, values, (view, value, at) => view.setUint8(at, value ? 1 : 0));
}

export function encodeInt2Array(values: readonly number[]): Buffer {
  return encodeFixed(OID.int2, 2, values, (view, value, at) => view.setInt16(at, value));
}

export function encodeInt4Array(values: readonly number[]): Buffer {
  return encodeFixed(OID.int4, 4, values, (view, value, at) => view.setInt32(at, value));
}

export function encodeFloat8Array(values: readonly (number | null)[]): Buffer {
  return encodeFixed(OID.float8, 8, values, (view, value, at) => view.setFloat64(at, value));
}

/** @param values Unix microseconds, safe integers */
export function encodeTimestamptzArray(values: readonly number[]): Buffer {
  return encodeFixed(OID.timestamptz, 8, values, writeTimestamptz);
}

/** @param value Unix microseconds, a safe integer */
export function writeTimestamptz(view: DataView, value: number, at: number): void {
  const us = value - EPOCH_US;
  const high = Math.floor(us / TWO_TO_32);
  view.setInt32(at, high);
  view.setUint32(at + 4, us - high * TWO_TO_32);
}

/** Returns Unix microseconds. */
export const readTimestamptz = (bytes: Buffer, at: number): number =>
  bytes.readInt32BE(at) * TWO_TO_32 + bytes.readUInt32BE(at + 4) + EPOCH_US;

/** Repeated consecutive strings, as in a sorted column, are copied instead of encoded again. */
export function encodeTextArray(values: readonly (string | null)[]): Buffer {
  let bytes = HEADER_BYTES;
  let previous: string | null = null;
  let length = 0;
  for (const value of values) {
    if (value !== null && value !== previous) length = Buffer.byteLength(value);
    if (value !== null) previous = value;
    bytes += LENGTH_BYTES + (value === null ? 0 : length);
  }
  const buffer = withHeader(OID.text, values, bytes);
  let at = HEADER_BYTES;
  let previousAt = 0;
  previous = null;
  for (const value of values) {
    if (value === null) {
      at = buffer.writeInt32BE(NULL_LENGTH, at);
      continue;
    }
    if (value === previous) buffer.copyWithin(at + LENGTH_BYTES, previousAt, previousAt + length);
    else length = buffer.write(value, at + LENGTH_BYTES);
    buffer.writeInt32BE(length, at);
    previousAt = at + LENGTH_BYTES;
    at = previousAt + length;
    previous = value;
  }
  return values.length === 0 ? buffer.subarray(0, EMPTY_BYTES) : buffer;
}

export function encodeByteaArray(values: readonly Uint8Array[]): Buffer {
  const bytes = values.reduce((sum, { length }) => sum + LENGTH_BYTES + length, HEADER_BYTES);
  const buffer = withHeader(OID.bytea, values, bytes);
  let at = HEADER_BYTES;
  for (const value of values) {
    at = buffer.writeInt32BE(value.length, at);
    buffer.set(value, at);
    at += value.length;
  }
  return values.length === 0 ? buffer.subarray(0, EMPTY_BYTES) : buffer;
}

/** An empty array has a shorter header, without dimensions. */
const EMPTY_BYTES = 12;

function encodeFixed<T>(
  oid: number,
  width: number,
  values: readonly (T | null)[],
  write: (view: DataView, value: T, at: number) => void,
): Buffer {
  let bytes = HEADER_BYTES;
  for (const value of values) bytes += LENGTH_BYTES + (value === null ? 0 : width);
  const buffer = withHeader(oid, values, bytes);
  const view = dataViewOf(buffer);
  let at = HEADER_BYTES;
  for (const value of values) {
    view.setInt32(at, value === null ? NULL_LENGTH : width);
    at += LENGTH_BYTES;
    if (value === null) continue;
    write(view, value, at);
    at += width;
  }
  return values.length === 0 ? buffer.subarray(0, EMPTY_BYTES) : buffer;
}

/** Allocates the buffer and writes the array header: dimensions, null flag, element type, length and lower bound. */
function withHeader(oid: number, values: readonly unknown[], bytes: number): Buffer {
  const buffer = Buffer.allocUnsafe(bytes);
  let at = buffer.writeInt32BE(values.length === 0 ? 0 : 1, 0);
  at = buffer.writeInt32BE(values.includes(null) ? 1 : 0, at);
  at = buffer.writeInt32BE(oid, at);
  at = buffer.writeInt32BE(values.length, at);
  buffer.writeInt32BE(1, at);
  return buffer;
}

export function dataViewOf({ buffer, byteOffset, byteLength }: Buffer): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}
