export interface DeadlineEntry {
  readonly id: string;
  /** When the shaking reaches the recipient, in Unix milliseconds. */
  readonly deadlineMs?: number | undefined;
  /** True if the recipient has already been warned. */
  readonly isUpdate?: boolean | undefined;
}

interface Bucket<T> {
  readonly key: string;
  readonly deadlineMs: number;
  readonly isUpdate: boolean;
  /** Entries in FIFO order. */
  readonly entries: Map<string, T>;
}

/** Time to deliver and read a warning. Without it, an overloaded channel would send each one just as the shaking begins. */
const USEFUL_LEAD_MS = 5000;

/**
 * Earliest deadline first among those that can still be met, then the most recently missed, then those without one.
 * First warnings go before updates. Entries are bucketed by the
 * second, so that a revised epicentre, which moves every deadline, needs no sort of all entries.
 */
export class DeadlineQueue<T extends DeadlineEntry> {
  readonly #buckets = new Map<string, Bucket<T>>();
  readonly #bucketById = new Map<string, Bucket<T>>();

  get size(): number {
    return this.#bucketById.size;
  }

  /** Queues an entry. One that is already queued keeps its position unless its deadline changed. */
  put(entry: T): void {
    const deadlineMs = Math.floor((entry.deadlineMs ?? 0) / 1000) * 1000;
    const isUpdate = entry.isUpdate === true;
    const key = `${deadlineMs}|${isUpdate}`;
    if (this.#bucketById.get(entry.id)?.key !== key) this.delete(entry.id);
    const bucket = this.#buckets.get(key) ?? { key, deadlineMs, isUpdate, entries: new Map<string, T>() };
    this.#buckets.set(key, bucket);
    this.#bucketById.set(entry.id, bucket);
    bucket.entries.set(entry.id, entry);
  }

  delete(id: string): boolean {
    const bucket = this.#bucketById.get(id);
    if (bucket === undefined) return false;
    bucket.entries.delete(id);
    if (bucket.entries.size === 0) this.#buckets.delete(bucket.key);
    return this.#bucketById.delete(id);
  }

  /** Entries may be deleted during the iteration. */
  *inOrder(nowMs: number): Generator<T> {
    const urgencyOf = ({ deadlineMs }: Bucket<T>): number =>
      deadlineMs - nowMs >= USEFUL_LEAD_MS ? 0 : deadlineMs > nowMs ? 1 : 2;
    const buckets = [...this.#buckets.values()].sort(
      (a, b) =>
        urgencyOf(a) - urgencyOf(b) ||
        Number(a.isUpdate) - Number(b.isUpdate) ||
        (urgencyOf(a) === 2 ? b.deadlineMs - a.deadlineMs : a.deadlineMs - b.deadlineMs),
    );
    for (const { entries } of buckets) yield* entries.values();
  }
}
