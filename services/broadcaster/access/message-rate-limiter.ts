const BURST = 20;
const REFILL_PER_S = 2;

export class MessageRateLimiter {
  #tokens = BURST;
  #refilledAtMs: number;

  constructor(nowMs: number) {
    this.#refilledAtMs = nowMs;
  }

  /** Takes `cost` tokens. Returns false if the limit is exceeded. */
  consume(cost: number, nowMs: number): boolean {
    this.#tokens = Math.min(BURST, this.#tokens + ((nowMs - this.#refilledAtMs) / 1000) * REFILL_PER_S);
    this.#refilledAtMs = nowMs;
    this.#tokens -= cost;
    return this.#tokens >= 0;
  }
}
