import { randomInt } from 'node:crypto';
import type { Pool } from 'pg';
import { PartitionCreator } from '../../../../platform/postgres/partitions.ts';
import { insertRequestLogEntries, type RequestLogEntry } from '../../../../platform/postgres/request-store.ts';

/** A request whose response was just sent. */
export type CompletedRequest = Omit<RequestLogEntry, 'id' | 'times'>;

/** Maximum number of distinct buffered requests, about 500 bytes each. */
const MAX_BUFFERED = 10_000;
const BATCH_SIZE = 2000;
const MAX_ID = 2 ** 31;

/**
 * Buffers the request log and writes it in batches, off the request path. Identical requests are merged, so that a
 * flood takes one row per second. Requests that overflow the buffer are counted as dropped.
 */
export class RequestLog {
  readonly #database: Pool;
  readonly #partitions: PartitionCreator;
  readonly #onDropped: (count: number) => void;
  readonly #buffer = new Map<string, { readonly request: Omit<RequestLogEntry, 'times'>; times: number }>();

  constructor(database: Pool, onDropped: (count: number) => void) {
    this.#database = database;
    this.#partitions = new PartitionCreator(database);
    this.#onDropped = onDropped;
  }

  get size(): number {
    return this.#buffer.size;
  }

  note(request: CompletedRequest): void {
    const { atMs: _at, ...kind } = request;
    const key = JSON.stringify(Object.values(kind));
    const known = this.#buffer.get(key);
    if (known !== undefined) known.times += 1;
    else if (this.#buffer.size >= MAX_BUFFERED) this.#onDropped(1);
    else this.#buffer.set(key, { request: { ...request, id: randomInt(MAX_ID) }, times: 1 });
  }

  /** Writes the buffer to PostgreSQL. A failed batch is merged back into the buffer. */
  async store(): Promise<void> {
    while (this.#buffer.size > 0) {
      const batch = [...this.#buffer].slice(0, BATCH_SIZE);
      for (const [key] of batch) this.#buffer.delete(key);
      const requests = batch.map(([, { request, times }]) => ({ ...request, times }));
      try {
        const timesUs = requests.map(({ atMs }) => atMs * 1000);
        await this.#partitions.ensureFor('api_requests', timesUs);
        await insertRequestLogEntries(this.#database, requests);
      } catch (error) {
        this.#partitions.clearCache();
        for (const [key, entry] of batch) {
          const since = this.#buffer.get(key);
          this.#buffer.set(key, { ...entry, times: entry.times + (since?.times ?? 0) });
        }
        throw error;
      }
    }
  }
}
