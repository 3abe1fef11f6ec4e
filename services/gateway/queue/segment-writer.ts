import { closeSync, fdatasync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { syncPath } from '../../../platform/files/durable-files.ts';

const syncData = promisify(fdatasync);

/** Appends to one file with group commit: all appends made during one fsync share the next. */
export class SegmentWriter {
  readonly #path: string;
  readonly #descriptor: number;
  #bytes = 0;
  #isListed = false;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(path: string) {
    this.#path = path;
    this.#descriptor = openSync(path, 'w', 0o600);
  }

  /** Synchronous, so that a reading survives `kill -9` before anything else happens to it. Returns the offset. */
  append(line: Buffer): number {
    const offset = this.#bytes;
    let written = 0;
    try {
      while (written < line.length) {
        written += writeSync(this.#descriptor, line, written, line.length - written, offset + written);
      }
    } catch (error) {
      if (written > 0) ftruncateSync(this.#descriptor, offset);
      throw error;
    }
    this.#bytes += line.length;
    return offset;
  }

  /** Resolves when all earlier appends survive a power cut. */
  sync(): Promise<void> {
    if (this.#next !== undefined) return this.#next;
    const next = this.#running.then(async () => {
      this.#next = undefined;
      await syncData(this.#descriptor);
      if (!this.#isListed) await syncPath(dirname(this.#path));
      this.#isListed = true;
    });
    this.#next = next;
    this.#running = next.catch(() => undefined);
    return next;
  }

  async close(): Promise<void> {
    try {
      await this.sync();
    } finally {
      closeSync(this.#descriptor);
    }
  }
}
