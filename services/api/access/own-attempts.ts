import { evictOldest } from '../../../core/memory/evict-oldest.ts';

const MINUTE_MS = 60_000;
const LONGEST_WAIT_MS = 24 * 3_600_000;
const MOST_KEPT = 50_000;

interface Failures {
  count: number;
  sinceMs: number;
  waits: number;
  blockedUntilMs: number;
}

/** As count-attempt.lua does it for all processes: for this one alone, while Redis does not answer. */
export class OwnAttempts {
  readonly #failures = new Map<string, Failures>();

  /** Counts an attempt that may be made; else answers how long to wait, milliseconds. */
  count(key: string, perMinute: number, nowMs: number): number {
    const known = this.#failures.get(key) ?? { count: 0, sinceMs: nowMs, waits: 0, blockedUntilMs: 0 };
    if (known.blockedUntilMs > nowMs) return known.blockedUntilMs - nowMs;
    if (nowMs - known.sinceMs > MINUTE_MS) Object.assign(known, { count: 0, sinceMs: nowMs });
    known.count += 1;
    if (known.count >= perMinute) {
      known.blockedUntilMs = nowMs + Math.min(MINUTE_MS * 2 ** known.waits, LONGEST_WAIT_MS);
      known.waits += 1;
      known.count = 0;
    }
    this.#failures.delete(key);
    evictOldest(this.#failures, MOST_KEPT);
    this.#failures.set(key, known);
    return 0;
  }

  clear(key: string): void {
    this.#failures.delete(key);
  }
}
