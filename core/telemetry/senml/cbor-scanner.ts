import { MAX_READINGS_PER_PACK } from '../reading.ts';
import { SenmlRecord, type SenmlRecordSink } from './record.ts';
import {
  hasTooManySamples,
  readAscii,
  readSenmlField,
  sampleBuffer,
  type ScannerCursor,
  type SupportedSenmlLabel,
  type SenmlValueReaders,
} from './scanner.ts';

/** Major types of RFC 8949 section 3.1. */
const UNSIGNED = 0;
const NEGATIVE = 1;
const BYTES = 2;
const TEXT = 3;
const ARRAY = 4;
const MAP = 5;
const TAG = 6;
const FLOAT16 = 0xf9;
const FLOAT32 = 0xfa;
const FLOAT64 = 0xfb;

/** Bytes per sample of the RFC 8746 tags that `vi_` accepts: little-endian signed 16-bit and 32-bit arrays. */
export const SAMPLE_BYTES_BY_TAG: ReadonlyMap<number, 2 | 4> = new Map([
  [77, 2],
  [78, 4],
]);

/** Indexed by the label's CBOR argument: 0 to 6 for unsigned integers, and 0 to 4 for -1 to -5. */
const UNSIGNED_LABELS = ['n', 'u', 'v', undefined, undefined, undefined, 't'] as const;
const NEGATIVE_LABELS = [undefined, 'bn', 'bt', 'bu', 'bv'] as const;
const TEXT_LABELS = ['vi_', 'e_', 'dt_'] as const;

const READERS: SenmlValueReaders = { number: readNumber, string: readString, samples: readSamples };
const float = new DataView(new ArrayBuffer(8));

/** Passes the records of a SenML CBOR pack to the sink. Returns false if the pack needs a full decode: see scanner.ts. */
export function scanSenmlCbor(bytes: Uint8Array, text: string, sink: SenmlRecordSink): boolean {
  const cursor: ScannerCursor = { bytes, text, at: 0, strings: [] };
  const count = readHead(cursor, ARRAY) ?? 0;
  if (count === 0 || count > MAX_READINGS_PER_PACK) return false;
  for (let index = 0; index < count; index += 1) {
    const record = new SenmlRecord();
    const fields = readHead(cursor, MAP);
    if (fields === undefined) return false;
    for (let field = 0; field < fields && !hasTooManySamples(record); field += 1) {
      if (!readSenmlField(cursor, readLabel(cursor), record, READERS)) return false;
    }
    sink.add(record);
    if (hasTooManySamples(record)) return true;
  }
  return cursor.at === bytes.length;
}

/** Reads an item's head and returns its argument of up to 32 bits. Does not advance if the major type differs. */
function readHead(cursor: ScannerCursor, majorType: number): number | undefined {
  const { bytes, at } = cursor;
  const initial = bytes[at] ?? 0xff;
  const info = initial & 0x1f;
  if (initial >> 5 !== majorType || info > 26) return undefined;
  const length = info < 24 ? 0 : 1 << (info - 24);
  if (at + length >= bytes.length) return undefined;
  let argument = length === 0 ? info : 0;
  for (let index = 1; index <= length; index += 1) argument = argument * 256 + (bytes[at + index] ?? 0);
  cursor.at += 1 + length;
  return argument;
}

function readLabel(cursor: ScannerCursor): SupportedSenmlLabel | undefined {
  const unsigned = readHead(cursor, UNSIGNED);
  if (unsigned !== undefined) return UNSIGNED_LABELS[unsigned];
  const negative = readHead(cursor, NEGATIVE);
  if (negative !== undefined) return NEGATIVE_LABELS[negative];
  const text = readString(cursor);
  return TEXT_LABELS.find((label) => label === text);
}

function readString(cursor: ScannerCursor): string | undefined {
  const length = readHead(cursor, TEXT);
  if (length === undefined || cursor.at + length > cursor.bytes.length) return undefined;
  cursor.at += length;
  return readAscii(cursor, cursor.at - length, cursor.at);
}

function readNumber(cursor: ScannerCursor): number | undefined {
  const { bytes, at } = cursor;
  const initial = bytes[at] ?? 0;
  if (initial < FLOAT16 || initial > FLOAT64) {
    const unsigned = readHead(cursor, UNSIGNED);
    if (unsigned !== undefined) return unsigned;
    const negative = readHead(cursor, NEGATIVE);
    return negative === undefined ? undefined : -1 - negative;
  }
  const length = 2 << (initial - FLOAT16);
  if (at + length >= bytes.length) return undefined;
  for (let index = 0; index < length; index += 1) float.setUint8(index, bytes[at + 1 + index] ?? 0);
  cursor.at += 1 + length;
  const value =
    initial === FLOAT64
      ? float.getFloat64(0)
      : initial === FLOAT32
        ? float.getFloat32(0)
        : fromHalf(float.getUint16(0));
  return Number.isFinite(value) ? value : undefined;
}

/** Decodes a half-precision float (RFC 8949 appendix D). Infinities become NaN. */
function fromHalf(bits: number): number {
  const exponent = (bits >> 10) & 0x1f;
  const fraction = bits & 0x3ff;
  if (exponent === 0x1f) return NaN;
  const magnitude = exponent === 0 ? fraction * 2 ** -24 : (fraction + 0x400) * 2 ** (exponent - 25);
  return bits & 0x8000 ? -magnitude : magnitude;
}

function readSamples(cursor: ScannerCursor): Float64Array | undefined {
  const count = readHead(cursor, ARRAY);
  if (count === undefined) return readTypedArray(cursor);
  if (count >= sampleBuffer.length) return sampleBuffer;
  for (let index = 0; index < count; index += 1) {
    const sample = readNumber(cursor);
    if (sample === undefined) return undefined;
    sampleBuffer[index] = sample;
  }
  return sampleBuffer.subarray(0, count);
}

function readTypedArray(cursor: ScannerCursor): Float64Array | undefined {
  const sampleBytes = SAMPLE_BYTES_BY_TAG.get(readHead(cursor, TAG) ?? 0);
  const length = readHead(cursor, BYTES);
  if (sampleBytes === undefined || length === undefined || length % sampleBytes !== 0) return undefined;
  if (length / sampleBytes >= sampleBuffer.length) return sampleBuffer;
  if (cursor.at + length > cursor.bytes.length) return undefined;
  cursor.at += length;
  return decodeTypedArray(cursor.bytes.subarray(cursor.at - length, cursor.at), sampleBytes, sampleBuffer);
}

/** Decodes little-endian signed integers into `out`, as many as fit, and returns the filled part. */
export function decodeTypedArray(bytes: Uint8Array, sampleBytes: 2 | 4, out: Float64Array): Float64Array {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const count = Math.min(out.length, bytes.length / sampleBytes);
  for (let index = 0; index < count; index += 1) {
    out[index] = sampleBytes === 2 ? view.getInt16(2 * index, true) : view.getInt32(4 * index, true);
  }
  return out.subarray(0, count);
}
