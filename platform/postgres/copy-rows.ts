import { finished } from 'node:stream/promises';
import type { PoolClient } from 'pg';
import { from } from 'pg-copy-streams';
import { dataViewOf, writeTimestamptz } from './binary-array.ts';

/**
 * Binary COPY header: signature, flags and an empty header extension. See "Binary Format" under COPY in the PostgreSQL
 * manual.
 */
const HEADER = Buffer.concat([Buffer.from('PGCOPY\n\xff\r\n\0', 'latin1'), Buffer.alloc(8)]);
const NULL_LENGTH = -1;

/**
 * Builds the input of `COPY … FROM STDIN (FORMAT binary)` field by field. COPY is faster than INSERT because the server
 * writes a page at a time.
 */
export class CopyRowEncoder {
  #bytes: Buffer;
  #view: DataView;
  #at: number;

  /** @param bytes estimated total size; the buffer grows if needed */
  constructor(bytes: number) {
    this.#bytes = Buffer.allocUnsafe(HEADER.length + bytes);
    this.#view = dataViewOf(this.#bytes);
    this.#at = HEADER.copy(this.#bytes);
  }

  begin(fields: number): void {
    const at = this.#reserve(2);
    this.#view.setInt16(at, fields);
  }

  /** @param value UTF-8 text or raw bytes */
  text(value: Uint8Array | null): void {
    if (value === null) return this.#null();
    const at = this.#reserve(4 + value.length);
    this.#view.setInt32(at, value.length);
    this.#bytes.set(value, at + 4);
  }

  int2(value: number): void {
    const at = this.#reserve(6);
    this.#view.setInt32(at, 2);
    this.#view.setInt16(at + 4, value);
  }

  float8(value: number | null): void {
    if (value === null) return this.#null();
    const at = this.#reserve(12);
    this.#view.setInt32(at, 8);
    this.#view.setFloat64(at + 4, value);
  }

  /** @param value Unix microseconds, a safe integer */
  timestamptz(value: number): void {
    const at = this.#reserve(12);
    this.#view.setInt32(at, 8);
    writeTimestamptz(this.#view, value, at + 4);
  }

  bool(value: boolean | null): void {
    if (value === null) return this.#null();
    const at = this.#reserve(5);
    this.#view.setInt32(at, 1);
    this.#view.setUint8(at + 4, value ? 1 : 0);
  }

  /** Writes the trailer and returns the encoded rows. */
  end(): Buffer {
    const at = this.#reserve(2);
    this.#view.setInt16(at, -1);
    return this.#bytes.subarray(0, this.#at);
  }

  #null(): void {
    const at = this.#reserve(4);
    this.#view.setInt32(at, NULL_LENGTH);
  }

  /** Reserves space in the buffer and returns its offset. */
  #reserve(bytes: number): number {
    const at = this.#at;
    this.#at += bytes;
    if (this.#at > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(2 * this.#at);
      this.#bytes.copy(larger, 0, 0, at);
      this.#bytes = larger;
      this.#view = dataViewOf(larger);
    }
    return at;
  }
}

/** @param sql a `COPY … FROM STDIN (FORMAT binary)` statement, which the embedded database does not support */
export async function copyRows(client: PoolClient, sql: string, rows: Buffer): Promise<void> {
  const copy = from(sql);
  copy.end(rows);
  const written = finished(copy);
  client.query(copy);
  await written;
}
