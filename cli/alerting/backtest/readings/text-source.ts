/** Opens a readings file as text. A large one is read in chunks, so that its text is never in memory as a whole. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { decodeSpreadsheetText } from '../../../../core/text/decode-text.ts';
import { explainFileReadError } from '../../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';

export interface TextSource {
  readonly file: string;
  /** Uncompressed. */
  readonly sizeBytes: number;
  /** The text from its start, in pieces that end with a row. Can be called again. */
  chunks(): Iterable<string>;
}

export interface SizeLimit {
  readonly bytes: number;
  /** Completes "the limit for". */
  readonly appliesTo: string;
}

/**
 * A year of readings each minute from 50 sensors takes about 150 MB with a column for each sensor, and up to 3.5 GB
 * with a row for each reading.
 */
export const SIZE_LIMITS = {
  rowPerSensor: { bytes: 4e9, appliesTo: 'any file' },
  columnPerSensor: { bytes: 250e6, appliesTo: 'a table whose rows do not name their sensor' },
  inMemory: { bytes: 250e6, appliesTo: 'a JSON array, and for compressed, piped or UTF-16 text' },
} as const satisfies Record<string, SizeLimit>;

const CHUNK_BYTES = 2 ** 20;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const QUOTE = 0x22;
const MAX_LINES_IN_A_CELL = 100;
/** The last four bytes of a gzip file are its uncompressed size, modulo 4 GiB. */
const GZIP_SIZE_BYTES = 4;
export const JSON_ARRAY_START = /^\s*\[\s*(?:[{\]\d]|$)/;

export function requireSizeWithin(limit: SizeLimit, file: string, sizeBytes: number): void {
  if (sizeBytes > limit.bytes) throw tooLarge(limit, file);
}

function tooLarge({ bytes, appliesTo }: SizeLimit, file: string): CommandFailure {
  return new CommandFailure(
    `${file} is over ${bytes / 1e6} MB, the limit for ${appliesTo}: export a shorter period or fewer sensors`,
  );
}

export function textSourceOf(text: string, file: string): TextSource {
  return { file, sizeBytes: text.length, chunks: () => [text] };
}

export function openTextSource(file: string): TextSource {
  using opened = openFile(file);
  const stats = fstatSync(opened.descriptor);
  requireSizeWithin(SIZE_LIMITS.rowPerSensor, file, stats.size);
  const head = opened.read();
  if (stats.isFile() && stats.size > CHUNK_BYTES && isPlainLines(head)) {
    return { file, sizeBytes: stats.size, chunks: () => readChunks(file) };
  }
  requireSizeWithin(SIZE_LIMITS.inMemory, file, stats.size);
  const bytes = readRest(opened, head, file);
  return textSourceOf(decode(isGzip(bytes) ? decompress(bytes, file) : bytes, file), file);
}

function openFile(file: string) {
  const attempt = (operation: () => number): number => {
    try {
      return operation();
    } catch (error) {
      throw new CommandFailure(`${file} cannot be read: ${explainFileReadError(error)}`);
    }
  };
  const descriptor = attempt(() => openSync(file, 'r'));
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const readOn = (): number => attempt(() => readSync(descriptor, buffer));
  return {
    descriptor,
    /** The next bytes; empty at the end. */
    read: (): Buffer => Buffer.from(buffer.subarray(0, readOn())),
    [Symbol.dispose]: () => closeSync(descriptor),
  };
}

function readRest(opened: ReturnType<typeof openFile>, head: Buffer, file: string): Buffer {
  const parts: Buffer[] = [];
  let sizeBytes = 0;
  for (let part = head; part.length > 0; part = opened.read()) {
    parts.push(part);
    sizeBytes += part.length;
    requireSizeWithin(SIZE_LIMITS.inMemory, file, sizeBytes);
  }
  return Buffer.concat(parts);
}

const isGzip = (bytes: Buffer): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

/** Whether the file can be cut at its line ends, and each piece be decoded by itself. UTF-16 has zero bytes. */
function isPlainLines(head: Buffer): boolean {
  return !isGzip(head) && !head.includes(0) && endOfLastLine(head) > 0 && !JSON_ARRAY_START.test(head.toString());
}

function decompress(bytes: Buffer, file: string): Buffer {
  const { inMemory } = SIZE_LIMITS;
  const isStatedTooLarge =
    bytes.length > GZIP_SIZE_BYTES && bytes.readUInt32LE(bytes.length - GZIP_SIZE_BYTES) > inMemory.bytes;
  // A file that was cut off states any size, so a small one is tried anyway.
  if (isStatedTooLarge && bytes.length > CHUNK_BYTES) {
    throw new CommandFailure(`${tooLarge(inMemory, file).message}. If it is smaller than that, its end is missing`);
  }
  try {
    return gunzipSync(bytes, { maxOutputLength: inMemory.bytes });
  } catch (error) {
    if (error instanceof RangeError) throw tooLarge(inMemory, file);
    throw new CommandFailure(`${file} cannot be read: its gzip compression is damaged, or its end is missing`);
  }
}

function decode(bytes: Buffer, file: string, skippedBytes = 0): string {
  const decoded = decodeSpreadsheetText(bytes);
  if (decoded.ok) return decoded.value.text;
  const part = skippedBytes === 0 ? file : `${file}, counted from byte ${skippedBytes},`;
  throw new CommandFailure(`${part} is ${decoded.error}`);
}

function* readChunks(file: string): Generator<string> {
  using opened = openFile(file);
  let rest: Buffer = Buffer.alloc(0);
  let doneBytes = 0;
  for (let part = opened.read(); part.length > 0; part = opened.read()) {
    const bytes = Buffer.concat([rest, part]);
    const end = endOfLastRow(bytes);
    if (end === 0 && rest.length > CHUNK_BYTES) {
      throw new CommandFailure(`${file} has a line of over 1 MB after byte ${doneBytes}: the file may be damaged`);
    }
    yield decode(bytes.subarray(0, end), file, doneBytes);
    doneBytes += end;
    rest = bytes.subarray(end);
  }
  yield decode(rest, file, doneBytes);
}

/** The position after the last line end, or 0. A carriage return in the last byte may be half of one. */
function endOfLastLine(bytes: Buffer): number {
  const lineFeedAt = bytes.lastIndexOf(LINE_FEED);
  return 1 + (lineFeedAt >= 0 ? lineFeedAt : bytes.subarray(0, -1).lastIndexOf(CARRIAGE_RETURN));
}

/** Like `endOfLastLine`, but not inside a quoted cell. */
function endOfLastRow(bytes: Buffer): number {
  const lastLineEnd = endOfLastLine(bytes);
  let end = lastLineEnd;
  let quotes = countQuotes(bytes.subarray(0, end));
  for (let lines = 0; quotes % 2 === 1 && end > 0 && lines < MAX_LINES_IN_A_CELL; lines += 1) {
    const start = endOfLastLine(bytes.subarray(0, end - 1));
    quotes -= countQuotes(bytes.subarray(start, end));
    end = start;
  }
  return quotes % 2 === 0 && end > 0 ? end : lastLineEnd;
}

function countQuotes(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(QUOTE); at >= 0; at = bytes.indexOf(QUOTE, at + 1)) count += 1;
  return count;
}
