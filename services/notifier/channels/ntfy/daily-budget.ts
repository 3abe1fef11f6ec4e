import { DAY_MS } from '../../../../core/time/units.ts';

/** What a use must leave for new alerts: this many messages, or this share of a small limit. */
const RESERVES = {
  reminder: { messages: 100, share: 0.4 },
  switch: { messages: 20, share: 0.2 },
} as const;
/** ntfy.sh bans an address for hours after 500 refusals in 30 minutes. */
const PAUSE_MS = 5 * 60_000;

/** `reminder` includes confirmations. `switch` is a renewal of the dead man's switch. */
export type OptionalUse = keyof typeof RESERVES;

const today = (): number => Math.floor(Date.now() / DAY_MS);

/** Tolerates a clock that was set back. */
export const isWithin = (periodMs: number, sinceMs = -Infinity): boolean => Math.abs(Date.now() - sinceMs) < periodMs;

/** The messages that an ntfy server still accepts from one address or login. ntfy resets its count at midnight UTC. */
export class DailyBudget {
  /** Infinity while unknown. */
  limit: number;
  isRead = false;
  /** Ids of the urgent messages that have had an attempt since the quota was spent. */
  readonly attempted = new Set<string>();
  #day = today();
  #used = 0;
  #refusedMs: number | undefined;

  constructor(assumedLimit: number) {
    this.limit = assumedLimit;
  }

  get remaining(): number {
    return Math.max(0, this.limit - (this.#day === today() ? this.#used : 0));
  }

  get isPaused(): boolean {
    return this.#day === today() && isWithin(PAUSE_MS, this.#refusedMs);
  }

  allows(use: OptionalUse): boolean {
    const { messages, share } = RESERVES[use];
    return !this.isPaused && this.remaining >= Math.min(messages, this.limit * share);
  }

  adopt(limit: number, remaining: number): void {
    this.limit = limit;
    this.isRead = true;
    this.#day = today();
    this.#used = limit - remaining;
    if (remaining > 0) this.#refusedMs = undefined;
  }

  countMessage(): void {
    this.#used = this.#day === today() ? this.#used + 1 : 1;
    this.#day = today();
    this.#refusedMs = undefined;
    this.attempted.clear();
  }

  countRefusal(): void {
    this.#day = today();
    this.#refusedMs = Date.now();
    if (this.isRead) this.#used = this.limit;
  }
}
