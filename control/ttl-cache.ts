interface CacheEntry<T> {
  readonly value: Promise<T>;
  readonly readAtMs: number;
}

const MAX_ENTRIES = 1000;

/** Short-lived cache of promises, so that concurrent callers share one load. Failures are not cached. */
export class TtlCache<T> {
  readonly #ttlMs: number;
  readonly #entries = new Map<string, CacheEntry<T>>();

  constructor(ttlMs: number) {
    this.#ttlMs = ttlMs;
  }

  async get(key: string, load: () => Promise<T>): Promise<T> {
    const nowMs = performance.now();
    const entry = this.#entries.get(key);
    if (entry !== undefined && nowMs - entry.readAtMs < this.#ttlMs) return await entry.value;
    if (this.#entries.size >= MAX_ENTRIES) this.#entries.clear();
    const value = load();
    this.#entries.set(key, { value, readAtMs: nowMs });
    try {
      return await value;
    } catch (error) {
      if (this.#entries.get(key)?.value === value) this.#entries.delete(key);
      throw error;
    }
  }
}
