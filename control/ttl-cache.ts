interface CacheEntry<T> {
  readonly value: Promise<T>;
  readonly readAtMs: number;
}

/** Short-lived cache of promises, so that concurrent callers share one load. Failures are not cached. */
export class TtlCache<T> {
  readonly #ttlMs: number;
  readonly #maxEntries: number;
  readonly #entries = new Map<string, CacheEntry<T>>();

  constructor(ttlMs: number, maxEntries = 1000) {
    this.#ttlMs = ttlMs;
    this.#maxEntries = maxEntries;
  }

  async get(key: string, load: () => Promise<T>): Promise<T> {
    const nowMs = performance.now();
    const entry = this.#entries.get(key);
    if (entry !== undefined && nowMs - entry.readAtMs < this.#ttlMs) return await entry.value;
    if (this.#entries.size >= this.#maxEntries) this.#entries.clear();
    const value = load();
    this.#entries.set(key, { value, readAtMs: nowMs });
    try {
      return await value;
    } catch (error) {
      if (this.#entries.get(key)?.value === value) this.#entries.delete(key);
      throw error;
    }
  }

  invalidate(key: string): void {
    this.#entries.delete(key);
  }
}
