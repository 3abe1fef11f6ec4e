import { checkRateLimit, type RateLimitPolicy } from '../../../core/limits/gcra.ts';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';
import type { RejectedOutcome } from '../outcome.ts';

/** Rejections that the whole process sends immediately. Below this rate they cost too little to be worth delaying. */
const OVERALL_BUDGET: RateLimitPolicy = { name: 'overall', quota: 200, windowS: 1 };
/** Rejections that each sender still gets immediately during a flood: one a second suffices if it obeys Retry-After. */
const SENDER_BUDGET: RateLimitPolicy = { name: 'sender', quota: 2, windowS: 2 };
/** Memory bound, about 100 bytes each. */
const MAX_SENDERS = 50_000;
const MIN_DELAY_MS = 1000;
/** The delay grows with the number of held responses, so that more connections do not get more of them per second. */
const DELAY_PER_HELD_MS = 2;
/** A held response retains its socket and request headers (4 kB at most), but not the request body. */
export const MAX_TARPITTED_RESPONSES = 10_000;
/** Each held response occupies an upstream connection of the proxy, whose pool legitimate devices need too. */
export const MAX_HELD_PER_PROXY = 128;

export interface TarpitClient {
  /** Client address, after resolving trusted proxies. */
  readonly source: string | undefined;
  /** Address of the trusted proxy that the request came through; undefined for a direct connection. */
  readonly proxy: string | undefined;
}

export interface TarpitOptions {
  /** 0 disables the tarpit. */
  readonly maxDelayMs: number;
  readonly overallBudget?: RateLimitPolicy;
  readonly senderBudget?: RateLimitPolicy;
  /** Called for each rejection that deserves a delay; `overflow` if there was no room to hold it. */
  readonly observe: (result: 'delayed' | 'overflow') => void;
}

/**
 * Slows down floods by delaying rejections: a connection carries one request at a time, so it is idle until its response
 * arrives. Only the offending request waits. Pausing or closing the connection instead would also hit the next device
 * that a proxy sends over it, and reconnecting costs more than a rejection. See docs/adr/0007-ingest-blocking.md.
 */
export class Tarpit {
  readonly #options: TarpitOptions;
  /** GCRA state of the budgets, in monotonic microseconds. */
  #overallArrivalUs = 0;
  readonly #senderArrivalsUs = new Map<string, number>();
  /** The release function of each held response. */
  readonly #held = new Set<() => void>();
  readonly #heldByProxy = new Map<string, number>();

  constructor(options: TarpitOptions) {
    this.#options = options;
  }

  /**
   * Calls `send` after a delay if the rejection is part of a flood, and returns a function that calls it early. Otherwise
   * returns undefined, and the caller must respond itself.
   */
  hold(
    outcome: RejectedOutcome,
    { source, proxy }: TarpitClient,
    send: () => void,
    nowMs = performance.now(),
  ): (() => void) | undefined {
    const { maxDelayMs, observe } = this.#options;
    if (maxDelayMs === 0 || !isUnmetered(outcome) || this.#tryBudgets(`${source} ${outcome.deviceId}`, nowMs * 1000))
      return undefined;
    const atProxy = proxy === undefined ? 0 : (this.#heldByProxy.get(proxy) ?? 0);
    const isFull = this.#held.size >= MAX_TARPITTED_RESPONSES || atProxy >= MAX_HELD_PER_PROXY;
    observe(isFull ? 'overflow' : 'delayed');
    if (isFull) return undefined;
    const release = (): void => {
      if (!this.#held.delete(release)) return;
      clearTimeout(timer);
      this.#countAtProxy(proxy, -1);
      send();
    };
    const delayMs = Math.min(maxDelayMs, Math.max(MIN_DELAY_MS, this.#held.size * DELAY_PER_HELD_MS));
    // Jitter keeps the connections of a flood from returning all at once.
    const timer = setTimeout(release, Math.ceil(delayMs * (0.5 + Math.random() / 2)));
    this.#held.add(release);
    this.#countAtProxy(proxy, 1);
    return release;
  }

  /** Sends every held response now. */
  releaseAll(): void {
    for (const release of this.#held) release();
  }

  /** Charges a rejection to the overall budget or else to the sender's; returns false if both are used up. */
  #tryBudgets(sender: string, nowUs: number): boolean {
    const { overallBudget = OVERALL_BUDGET, senderBudget = SENDER_BUDGET } = this.#options;
    const overall = checkRateLimit(overallBudget, this.#overallArrivalUs, nowUs);
    this.#overallArrivalUs = overall.arrivalUs;
    if (overall.allowed) return true;
    const previousUs = this.#senderArrivalsUs.get(sender);
    if (previousUs === undefined) evictOldest(this.#senderArrivalsUs, MAX_SENDERS);
    const { allowed, arrivalUs } = checkRateLimit(senderBudget, previousUs ?? 0, nowUs);
    this.#senderArrivalsUs.set(sender, arrivalUs);
    return allowed;
  }

  #countAtProxy(proxy: string | undefined, change: number): void {
    if (proxy === undefined) return;
    const count = (this.#heldByProxy.get(proxy) ?? 0) + change;
    if (count === 0) this.#heldByProxy.delete(proxy);
    else this.#heldByProxy.set(proxy, count);
  }
}

/**
 * Whether a sender can provoke this rejection without limit. Rejections after the rate limit check are bounded by it,
 * and must be prompt: a device that resends its buffer after an outage may get a thousand `replay-detected` in a row.
 */
function isUnmetered({ code, rateLimit }: RejectedOutcome): boolean {
  if (code === 'temporary-reduced-capacity' || code === 'request-timeout') return false;
  return rateLimit === undefined || code === 'quota-exceeded';
}
