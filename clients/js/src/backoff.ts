const MAX_DOUBLINGS = 16;

/** Exponential backoff with full jitter, so that clients do not all reconnect at the same time. */
export class Backoff {
  #minMs: number;
  #maxMs: number;
  #failures = 0;
  readonly #random: () => number;

  constructor(minMs: number, maxMs: number, random: () => number = Math.random) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
    this.#random = random;
  }

  /** Sets the delay range, as announced by the server. */
  setRange(minMs: number, maxMs: number): void {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
  }

  /** Milliseconds to wait before the next attempt. */
  next(): number {
    const bound = Math.min(this.#maxMs, this.#minMs * 2 ** Math.min(this.#failures, MAX_DOUBLINGS));
    this.#failures += 1;
    return this.#random() * bound;
  }

  /** Restarts from the minimum delay. Call once a connection has been stable. */
  reset(): void {
    this.#failures = 0;
  }
}
