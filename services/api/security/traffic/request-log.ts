import { randomInt } from 'node:crypto';
import type { Pool } from 'pg';
import { PartitionCreator } from '../../../../platform/postgres/partitions.ts';
import { storeRequests, type LoggedRequest } from '../../../../platform/postgres/request-store.ts';

/** A request that was answered just now. */
export type AnsweredRequest = Omit<LoggedRequest, 'id' | 'times'>;

/** Different ones that wait for the database, about 500 bytes each. */
const MOST_WAITING = 10_000;
const STORED_AT_ONCE = 2000;
const LARGEST_ID = 2 ** 31;

/**
 * Writes down what the API was asked, in batches: nobody who asks waits for it. Those that are alike are counted together, so that a
 * flood of one kind takes a row a second; beyond what has room here they are counted as dropped.
 */
export class RequestLog {
  readonly #database: Pool;
  readonly #partitions: PartitionCreator;
  readonly #onDropped: (count: number) => void;
  readonly #waiting = new Map<string, { readonly request: Omit<LoggedRequest, 'times'>; times: number }>();

  constructor(database: Pool, onDropped: (count: number) => void) {
    this.#database = database;
    this.#partitions = new PartitionCreator(database);
    this.#onDropped = onDropped;
  }

  /** How many different ones wait. */
  get size(): number {
    return this.#waiting.size;
  }

  note(request: AnsweredRequest): void {
    const { atMs: _at, ...kind } = request;
    const key = JSON.stringify(Object.values(kind));
    const known = this.#waiting.get(key);
    if (known !== undefined) known.times += 1;
    else if (this.#waiting.size >= MOST_WAITING) this.#onDropped(1);
    else this.#waiting.set(key, { request: { ...request, id: randomInt(LARGEST_ID) }, times: 1 });
  }

  /** Stores what waits. What could not be stored waits on, with what came meanwhile. */
  async store(): Promise<void> {
    while (this.#waiting.size > 0) {
      const batch = [...this.#waiting].slice(0, STORED_AT_ONCE);
      for (const [key] of batch) this.#waiting.delete(key);
      const requests = batch.map(([, { request, times }]) => ({ ...request, times }));
      try {
        const timesUs = requests.map(({ atMs }) => atMs * 1000);
        await this.#partitions.ensureFor('api_requests', timesUs);
        await storeRequests(this.#database, requests);
      } catch (error) {
        this.#partitions.clearCache();
        for (const [key, entry] of batch) {
          const since = this.#waiting.get(key);
          this.#waiting.set(key, { ...entry, times: entry.times + (since?.times ?? 0) });
        }
        throw error;
      }
    }
  }
}
