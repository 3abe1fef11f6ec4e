import { evictOldest } from '../../../core/memory/evict-oldest.ts';

const MINUTE_MS = 60_000;
const MAX_LOCKOUT_MS = 24 * 3_600_000;
const MAX_ENTRIES = 50_000;

interface Failures {
  count: number;
  sinceMs: number;
  waits: number;
  blockedUntilMs: number;
}

/** In-memory equivalent of count-attempt.lua, used while Redis is unavailable. */
export class LocalAttemptCounter {
  readonly #failures = new Map<string, Failures>();

  /** Counts an attempt and returns 0, or returns the remaining lockout in milliseconds. */
  count(key: string, perMinute: number, nowMs: number): number {
    const entry = this.#failures.get(key) ?? { count: 0, sinceMs: nowMs, waits: 0, blockedUntilMs: 0 };
    if (entry.blockedUntilMs > nowMs) return entry.blockedUntilMs - nowMs;
    if (nowMs - entry.sinceMs > MINUTE_MS) Object.assign(entry, { count: 0, sinceMs: nowMs });
    entry.count += 1;
    if (entry.count >= perMinute) {
      entry.blockedUntilMs = nowMs + Math.min(MINUTE_MS * 2 ** entry.waits, MAX_LOCKOUT_MS);
      entry.waits += 1;
      entry.count = 0;
    }
    this.#failures.delete(key);
    evictOldest(this.#failures, MAX_ENTRIES);
    this.#failures.set(key, entry);
    return 0;
  }

  clear(key: string): void {
    this.#failures.delete(key);
  }
}
