interface Entry<V> {
  readonly value: V;
  /** How many questions there had been. */
  usedAt: number;
}

/** With more things than this times the room, next to nothing would be found anyway. */
const PATIENCE = 16;

/**
 * Remembers things that are asked for again and again, each in its turn, as devices are. When it is full, what is in use stays,
 * and something new is not remembered: if the oldest were dropped for it, one thing too many would have each dropped just
 * before its turn, and nothing would be found any more.
 */
export class SteadyCache<V> {
  readonly #max: number;
  readonly #entries = new Map<string, Entry<V>>();
  /** Goes round and round, and looks at one entry for each that finds no room. */
  #round: Iterator<[string, Entry<V>]> | undefined;
  #questions = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#entries.size;
  }

  find(key: string): V | undefined {
    this.#questions += 1;
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    entry.usedAt = this.#questions;
    return entry.value;
  }

  /** Remembers it if there is room. */
  offer(key: string, value: V): void {
    if (this.#entries.size >= this.#max && !this.#makeRoom()) return;
    this.#entries.set(key, { value, usedAt: this.#questions });
  }

  clear(): void {
    this.#entries.clear();
    // An iterator that rests keeps alive all that its map has held since.
    this.#round = undefined;
  }

  #makeRoom(): boolean {
    let next = this.#round?.next();
    if (next === undefined || next.done === true) {
      this.#round = this.#entries.entries();
      next = this.#round.next();
    }
    if (next.done === true) return false;
    const [key, { usedAt }] = next.value;
    return this.#questions - usedAt > PATIENCE * this.#max && this.#entries.delete(key);
  }
}
