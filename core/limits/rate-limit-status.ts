import type { RateLimitVerdict } from './rate-limit-quota.ts';
import { emissionIntervalUs, type RateLimitPolicy } from './gcra.ts';

/** Values of a response's RateLimit headers (draft-ietf-httpapi-ratelimit-headers-11). */
export interface RateLimitStatus {
  readonly policy: RateLimitPolicy;
  readonly remaining: number;
  /** Seconds until the quota has fully refilled or, if none remains, until the next request is allowed. */
  readonly resetS: number;
}

export function rateLimitStatusOf({
  scarcest,
  remaining,
}: Extract<RateLimitVerdict, { allowed: true }>): RateLimitStatus {
  const usedUs = (scarcest.quota - remaining) * emissionIntervalUs(scarcest);
  return { policy: scarcest, remaining, resetS: Math.ceil(usedUs / 1e6) };
}

export function formatRateLimitPolicy({ name, quota, windowS }: RateLimitPolicy): string {
  return `"${name}";q=${quota};w=${windowS}`;
}

export function formatRateLimitHeader({ policy, remaining, resetS }: RateLimitStatus): string {
  return `"${policy.name}";r=${remaining};t=${resetS}`;
}
