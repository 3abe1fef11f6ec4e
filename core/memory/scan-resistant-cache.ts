interface Entry<V> {
  readonly value: V;
  /** Value of the lookup counter at the last use. */
  usedAt: number;
}

/**
 * An entry is evictable after this many times the capacity in lookups. A larger working set would rarely hit anyway.
 */
const IDLE_FACTOR = 16;

/**
 * Cache for keys that are accessed cyclically, as devices are. When full, it retains entries in use and drops new ones.
 * LRU would evict each entry just before its next use as soon as the working set exceeds the capacity.
 */
export class ScanResistantCache<V> {
  readonly #max: number;
  readonly #entries = new Map<string, Entry<V>>();
  /** Clock hand: inspects one entry for each insert into a full cache. */
  #clockHand: Iterator<[string, Entry<V>]> | undefined;
  #lookups = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#entries.size;
  }

  find(key: string): V | undefined {
    this.#lookups += 1;
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    entry.usedAt = this.#lookups;
    return entry.value;
  }

  /** Inserts the entry if there is room or an idle entry can be evicted. */
  offer(key: string, value: V): void {
    if (this.#entries.size >= this.#max && !this.#makeRoom()) return;
    this.#entries.set(key, { value, usedAt: this.#lookups });
  }

  clear(): void {
    this.#entries.clear();
    // A suspended Map iterator retains the map's old storage.
    this.#clockHand = undefined;
  }

  #makeRoom(): boolean {
    let next = this.#clockHand?.next();
    if (next === undefined || next.done === true) {
      this.#clockHand = this.#entries.entries();
      next = this.#clockHand.next();
    }
    if (next.done === true) return false;
    const [key, { usedAt }] = next.value;
    return this.#lookups - usedAt > IDLE_FACTOR * this.#max && this.#entries.delete(key);
  }
}
