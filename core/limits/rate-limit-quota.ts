import { isAheadUs } from '../time/clock-step.ts';
import { checkRateLimit, emissionIntervalUs, type RateLimitPolicy } from './gcra.ts';

/** Usage of one device's or address's allowance since the last report. */
export interface QuotaUsage {
  readonly key: string;
  /** Usage per policy, as the microseconds it takes to refill. */
  readonly usedUs: readonly number[];
}

export type RateLimitVerdict =
  | { readonly allowed: true; readonly scarcest: RateLimitPolicy; readonly remaining: number }
  | { readonly allowed: false; readonly refusedBy: RateLimitPolicy; readonly waitUs: number };

/** Fraction of a quota above which an allowance counts as heavily used. */
const HEAVY_USE_FRACTION = 1 / 8;

/** This process's view of the remaining rate-limit quota of one device or address. */
export class RateLimitQuota {
  readonly key: string;
  /** Keys with the same slot number share a cluster hash tag. */
  readonly slot: number;
  readonly policies: readonly RateLimitPolicy[];
  readonly #intervalsUs: readonly number[];
  /** Theoretical arrival time of the next request under each policy, Unix microseconds. */
  readonly #arrivalsUs: number[];
  /** The latest clock reading on which the arrival times are based. */
  #seenUs = 0;
  #unreported = 0;

  constructor(key: string, slot: number, policies: readonly RateLimitPolicy[]) {
    this.key = key;
    this.slot = slot;
    this.policies = policies;
    this.#intervalsUs = policies.map(emissionIntervalUs);
    this.#arrivalsUs = policies.map(() => 0);
  }

  /** Returns the verdict for a request now, without consuming quota. */
  check(nowUs: number): RateLimitVerdict {
    this.#followClock(nowUs);
    let refusedBy: RateLimitPolicy | undefined;
    let waitUs = 0;
    let scarcest = this.policies[0];
    let minRemaining = Infinity;
    let index = 0;
    for (const policy of this.policies) {
      const { allowed, remaining, retryAfterUs } = checkRateLimit(policy, this.#arrivalsUs[index] ?? 0, nowUs);
      index += 1;
      if (!allowed) {
        refusedBy ??= policy;
        waitUs = Math.max(waitUs, retryAfterUs);
      } else if (remaining < minRemaining) {
        scarcest = policy;
        minRemaining = remaining;
      }
    }
    if (refusedBy !== undefined) return { allowed: false, refusedBy, waitUs };
    if (scarcest === undefined) throw new Error('an allowance without a policy');
    return { allowed: true, scarcest, remaining: minRemaining };
  }

  consume(nowUs: number): void {
    this.#unreported += 1;
    for (let index = 0; index < this.#arrivalsUs.length; index += 1) {
      this.#arrivalsUs[index] = Math.max(this.#arrivalsUs[index] ?? 0, nowUs) + (this.#intervalsUs[index] ?? 0);
    }
  }

  /** Whether usage is high enough that other processes should learn of it soon. */
  isHeavilyUsed(nowUs: number): boolean {
    for (let index = 0; index < this.#arrivalsUs.length; index += 1) {
      const quota = this.policies[index]?.quota ?? 0;
      const usedUs = (this.#arrivalsUs[index] ?? 0) - nowUs;
      if (usedUs > (this.#intervalsUs[index] ?? 0) * quota * HEAVY_USE_FRACTION) return true;
    }
    return false;
  }

  isFull(nowUs: number): boolean {
    return this.#arrivalsUs.every((arrivalUs) => arrivalUs <= nowUs);
  }

  /**
   * Returns and resets the usage since the last report, capped at one quota. Usage that has refilled locally is
   * included: other processes may have spent the same refill, and it must be granted only once.
   */
  takeReport(): QuotaUsage {
    const requests = this.#unreported;
    this.#unreported = 0;
    const usedUs = this.#intervalsUs.map(
      (intervalUs, index) => Math.min(requests, this.policies[index]?.quota ?? 0) * intervalUs,
    );
    return { key: this.key, usedUs };
  }

  /** Leaves the usage so far out of the next report. */
  forgetUnreported(): void {
    this.#unreported = 0;
  }

  /**
   * Merges the combined usage of all processes.
   * @param arrivalsUs theoretical arrival time per policy, relative to when Redis received the report
   * @param sentUs when the report was sent; used as the base so that a slow reply does not extend the wait
   */
  merge(arrivalsUs: readonly number[], sentUs: number): void {
    this.#seenUs = Math.max(this.#seenUs, sentUs);
    for (const [index, relativeUs] of arrivalsUs.entries()) {
      const own = this.#arrivalsUs[index] ?? 0;
      const sinceUs = this.#unreported * (this.#intervalsUs[index] ?? 0);
      this.#arrivalsUs[index] = Math.max(own, sentUs + relativeUs + sinceUs);
    }
  }

  /** Moves the arrival times back with the clock, so that a step neither uses nor refills quota. */
  #followClock(nowUs: number): void {
    if (isAheadUs(this.#seenUs, nowUs)) {
      for (const [index, arrivalUs] of this.#arrivalsUs.entries())
        this.#arrivalsUs[index] = arrivalUs - (this.#seenUs - nowUs);
      this.#seenUs = nowUs;
    } else if (nowUs > this.#seenUs) this.#seenUs = nowUs;
  }
}

/**
 * Charges a request to all allowances if every one permits it. Returns the first rejection, or else the last verdict.
 */
export function consumeQuotas(allowances: readonly RateLimitQuota[], nowUs: number): RateLimitVerdict {
  let verdict: RateLimitVerdict | undefined;
  for (const allowance of allowances) {
    verdict = allowance.check(nowUs);
    if (!verdict.allowed) return verdict;
  }
  if (verdict === undefined) throw new Error('no allowance to check');
  for (const allowance of allowances) allowance.consume(nowUs);
  return verdict;
}
