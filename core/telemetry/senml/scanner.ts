/**
 * Shared parts of the JSON and CBOR scanners. A scanner only tokenises: it passes numeric records to the resolver
 * without building a document first. It gives up on anything else (strings as values, escapes, unknown labels, syntax
 * errors), and the caller then decodes the message in full for the same resolver.
 */
import { MAX_READINGS_PER_PACK } from '../reading.ts';
import type { SenmlRecord } from './record.ts';

export interface ScannerCursor {
  readonly bytes: Uint8Array;
  /** The same bytes as Latin-1, from which ASCII strings are sliced. */
  readonly text: string;
  at: number;
  /** Strings seen so far. Metric names repeat in every record, and reusing them saves allocation and hashing. */
  readonly strings: string[];
}

const MAX_REUSED_STRINGS = 16;

/** Reused for every `vi_`. A full buffer means too many samples, so an oversized array is never allocated. */
export const sampleBuffer = new Float64Array(MAX_READINGS_PER_PACK + 1);

/** Returns undefined unless the bytes are printable ASCII without a backslash. */
export function readAscii({ bytes, text, strings }: ScannerCursor, start: number, end: number): string | undefined {
  for (const known of strings) {
    if (known.length !== end - start) continue;
    let at = end - 1;
    while (at >= start && bytes[at] === known.charCodeAt(at - start)) at -= 1;
    if (at < start) return known;
  }
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte < 0x20 || byte > 0x7e || byte === 0x5c) return undefined;
  }
  const string = text.slice(start, end);
  if (strings.length < MAX_REUSED_STRINGS) strings.push(string);
  return string;
}

export type SupportedSenmlLabel = 'n' | 'v' | 't' | 'u' | 'bn' | 'bt' | 'bu' | 'bv' | 'vi_' | 'e_' | 'dt_';

/** Each function reads one value at the cursor, and returns undefined if it is of another type or malformed. */
export interface SenmlValueReaders {
  readonly number: (cursor: ScannerCursor) => number | undefined;
  readonly string: (cursor: ScannerCursor) => string | undefined;
  readonly samples: (cursor: ScannerCursor) => Float64Array | undefined;
}

/** Returns false for an unsupported or duplicate label, or an unreadable value. */
export function readSenmlField(
  cursor: ScannerCursor,
  label: SupportedSenmlLabel | undefined,
  record: SenmlRecord,
  read: SenmlValueReaders,
): boolean {
  switch (label) {
    case 'n':
      return record.n === undefined && (record.n = read.string(cursor)) !== undefined;
    case 'v':
      return record.v === undefined && (record.v = read.number(cursor)) !== undefined;
    case 't':
      return record.t === undefined && (record.t = read.number(cursor)) !== undefined;
    case 'u':
    case 'bn':
    case 'bu':
      return record[label] === undefined && (record[label] = read.string(cursor)) !== undefined;
    case 'bt':
    case 'bv':
    case 'e_':
    case 'dt_':
      return record[label] === undefined && (record[label] = read.number(cursor)) !== undefined;
    case 'vi_':
      return record.vi_ === undefined && (record.vi_ = read.samples(cursor)) !== undefined;
    case undefined:
      return false;
  }
}

/** The scanners stop at such a record: the resolver rejects it whatever follows. */
export const hasTooManySamples = ({ vi_ }: SenmlRecord): boolean => vi_?.length === sampleBuffer.length;
