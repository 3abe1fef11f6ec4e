import { crc32 } from 'node:zlib';
import type { QueueEntry } from './entry.ts';

/** A segment has one line per entry: CRC-32 of the JSON in hex, a space, the JSON. Damage costs only the lines it hits. */
const HEADER_BYTES = 9;
const NEWLINE = 0x0a;

const headerOf = (json: string | Buffer): string => `${crc32(json).toString(16).padStart(8, '0')} `;

export function encodeEntry(entry: QueueEntry): Buffer {
  const json = JSON.stringify(entry);
  return Buffer.from(`${headerOf(json)}${json}\n`);
}

export interface DecodedSegment {
  /** By byte offset. */
  readonly entries: Map<number, QueueEntry>;
  readonly damagedLines: number;
}

export function decodeSegment(bytes: Buffer): DecodedSegment {
  const entries = new Map<number, QueueEntry>();
  let damagedLines = 0;
  for (let start = 0; start < bytes.length;) {
    const newline = bytes.indexOf(NEWLINE, start);
    const end = newline < 0 ? bytes.length : newline;
    const json = bytes.subarray(Math.min(start + HEADER_BYTES, end), end);
    if (json.length > 0 && bytes.toString('latin1', start, start + HEADER_BYTES) === headerOf(json)) {
      entries.set(start, JSON.parse(json.toString()) as QueueEntry);
    } else damagedLines += 1;
    start = end + 1;
  }
  return { entries, damagedLines };
}

export interface SegmentName {
  readonly sequence: number;
  /** Unix seconds of the first append. */
  readonly createdS: number;
  /** Undelivered readings when the file was sealed, so that a restart need not read it. Undefined while it is open. */
  readonly readings: number | undefined;
}

export const formatSegmentName = ({ sequence, createdS, readings }: SegmentName): string =>
  `${String(sequence).padStart(10, '0')}-${createdS}-${readings ?? 'open'}.log`;

export function parseSegmentName(name: string): SegmentName | undefined {
  const [, sequence, createdS, readings] = /^(\d{10})-(\d+)-(\d+|open)\.log$/.exec(name) ?? [];
  if (sequence === undefined) return undefined;
  return {
    sequence: Number(sequence),
    createdS: Number(createdS),
    readings: readings === 'open' ? undefined : Number(readings),
  };
}
