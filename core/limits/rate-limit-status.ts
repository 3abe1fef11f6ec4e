import type { LimitVerdict } from './allowance.ts';
import { emissionIntervalUs, type LimitPolicy } from './gcra.ts';

/** Values of a response's RateLimit headers (draft-ietf-httpapi-ratelimit-headers-11). */
export interface RateLimitStatus {
  readonly policy: LimitPolicy;
  readonly remaining: number;
  /** Seconds until the quota has fully refilled or, if none remains, until the next request is allowed. */
  readonly resetS: number;
}

export function rateLimitStatusOf({ scarcest, remaining }: Extract<LimitVerdict, { allowed: true }>): RateLimitStatus {
  const usedUs = (scarcest.quota - remaining) * emissionIntervalUs(scarcest);
  return { policy: scarcest, remaining, resetS: Math.ceil(usedUs / 1e6) };
}

export function formatRateLimitPolicy({ name, quota, windowS }: LimitPolicy): string {
  return `"${name}";q=${quota};w=${windowS}`;
}

export function formatRateLimit({ policy, remaining, resetS }: RateLimitStatus): string {
  return `"${policy.name}";r=${remaining};t=${resetS}`;
}
