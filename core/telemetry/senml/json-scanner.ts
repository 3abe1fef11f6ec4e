import { MAX_DECIMALS, powerOfTen } from '../decimal.ts';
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

const QUOTE = 0x22;
const PLUS = 0x2b;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const LETTER_N = 0x6e;
const LETTER_T = 0x74;
const LETTER_V = 0x76;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

const LONG_LABELS: readonly SupportedSenmlLabel[] = ['bn', 'bt', 'bu', 'bv', 'vi_', 'e_', 'dt_'];
const READERS: SenmlValueReaders = { number: readNumber, string: readString, samples: readSamples };

/** Passes the records of a SenML JSON pack to the sink. Returns false if the pack needs a full decode: see scanner.ts. */
export function scanSenmlJson(bytes: Uint8Array, text: string, sink: SenmlRecordSink): boolean {
  const cursor: ScannerCursor = { bytes, text, at: 0, strings: [] };
  if (!consume(cursor, OPEN_BRACKET)) return false;
  let count = 0;
  do {
    if (count++ === MAX_READINGS_PER_PACK) return false;
    const start = cursor.at;
    if (readSample(cursor, sink)) continue;
    cursor.at = start;
    if (!consume(cursor, OPEN_BRACE)) return false;
    const record = new SenmlRecord();
    do {
      const label = readLabel(cursor);
      if (!consume(cursor, COLON) || !readSenmlField(cursor, label, record, READERS)) return false;
    } while (!hasTooManySamples(record) && consume(cursor, COMMA));
    sink.add(record);
    if (hasTooManySamples(record)) return true;
    if (!consume(cursor, CLOSE_BRACE)) return false;
  } while (consume(cursor, COMMA));
  if (!consume(cursor, CLOSE_BRACKET)) return false;
  skipSpace(cursor);
  return cursor.at === bytes.length;
}

/** A shortcut for the record that waveforms repeat for each sample: `{"n":…,"v":…,"t":…}`. */
function readSample(cursor: ScannerCursor, sink: SenmlRecordSink): boolean {
  const n = consumeLabel(cursor, OPEN_BRACE, LETTER_N) ? readString(cursor) : undefined;
  if (n === undefined || !consumeLabel(cursor, COMMA, LETTER_V)) return false;
  const v = readNumber(cursor);
  if (v === undefined || !consumeLabel(cursor, COMMA, LETTER_T)) return false;
  const t = readNumber(cursor);
  return t !== undefined && cursor.bytes[cursor.at++] === CLOSE_BRACE && sink.addSample(n, v, t);
}

/** Advances by a separator, a one-letter label and a colon, and returns whether that is what it passed. */
function consumeLabel(cursor: ScannerCursor, separator: number, letter: number): boolean {
  const { bytes, at } = cursor;
  cursor.at = at + 5;
  return (
    bytes[at] === separator &&
    bytes[at + 1] === QUOTE &&
    bytes[at + 2] === letter &&
    bytes[at + 3] === QUOTE &&
    bytes[at + 4] === COLON
  );
}

function skipSpace(cursor: ScannerCursor): number {
  let byte = cursor.bytes[cursor.at] ?? 0;
  while (byte <= 0x20 && (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09)) {
    byte = cursor.bytes[++cursor.at] ?? 0;
  }
  return byte;
}

/** Advances past the next token if it is the expected one. */
function consume(cursor: ScannerCursor, expected: number): boolean {
  if (cursor.bytes[cursor.at] !== expected && skipSpace(cursor) !== expected) return false;
  cursor.at += 1;
  return true;
}

function readLabel(cursor: ScannerCursor): SupportedSenmlLabel | undefined {
  if (!consume(cursor, QUOTE)) return undefined;
  const { bytes, text, at } = cursor;
  if (bytes[at + 1] === QUOTE) {
    cursor.at += 2;
    const letter = bytes[at];
    return letter === LETTER_N
      ? 'n'
      : letter === LETTER_V
        ? 'v'
        : letter === LETTER_T
          ? 't'
          : letter === 0x75
            ? 'u'
            : undefined;
  }
  for (const label of LONG_LABELS) {
    if (bytes[at + label.length] !== QUOTE || !text.startsWith(label, at)) continue;
    cursor.at += label.length + 1;
    return label;
  }
  return undefined;
}

function readString(cursor: ScannerCursor): string | undefined {
  if (!consume(cursor, QUOTE)) return undefined;
  const { bytes, at: start } = cursor;
  let end = start;
  while (end < bytes.length && bytes[end] !== QUOTE) end += 1;
  cursor.at = end + 1;
  return end < bytes.length ? readAscii(cursor, start, end) : undefined;
}

const isDigit = (byte: number): boolean => byte >= ZERO && byte <= ZERO + 9;

/** Returns exactly the value that `JSON.parse` would, or undefined if it is not finite. */
function readNumber(cursor: ScannerCursor): number | undefined {
  const isNegative = skipSpace(cursor) === MINUS;
  const { bytes, at: start } = cursor;
  const firstDigit = isNegative ? start + 1 : start;
  let at = firstDigit;
  let byte = bytes[at] ?? 0;
  let mantissa = 0;
  let decimals = 0;
  for (; isDigit(byte); byte = bytes[++at] ?? 0) mantissa = mantissa * 10 + (byte - ZERO);
  if (at === firstDigit || (at > firstDigit + 1 && bytes[firstDigit] === ZERO)) return undefined;
  if (byte === POINT) {
    for (byte = bytes[++at] ?? 0; isDigit(byte); byte = bytes[++at] ?? 0, decimals += 1) {
      mantissa = mantissa * 10 + (byte - ZERO);
    }
    if (decimals === 0) return undefined;
  }
  const hasExponent = (byte | 0x20) === 0x65;
  cursor.at = hasExponent ? endOfExponent(bytes, at + 1) : at;
  // Dividing two exactly representable doubles is correctly rounded.
  if (!hasExponent && mantissa <= Number.MAX_SAFE_INTEGER && decimals <= MAX_DECIMALS) {
    return (isNegative ? -mantissa : mantissa) / powerOfTen(decimals);
  }
  const value = Number(cursor.text.slice(start, cursor.at));
  return Number.isFinite(value) ? value : undefined;
}

function endOfExponent(bytes: Uint8Array, start: number): number {
  let at = bytes[start] === PLUS || bytes[start] === MINUS ? start + 1 : start;
  while (isDigit(bytes[at] ?? 0)) at += 1;
  return at;
}

function readSamples(cursor: ScannerCursor): Float64Array | undefined {
  if (!consume(cursor, OPEN_BRACKET)) return undefined;
  let count = 0;
  do {
    const sample = readNumber(cursor);
    if (sample === undefined) return undefined;
    sampleBuffer[count++] = sample;
    if (count === sampleBuffer.length) return sampleBuffer;
  } while (consume(cursor, COMMA));
  return consume(cursor, CLOSE_BRACKET) ? sampleBuffer.subarray(0, count) : undefined;
}
