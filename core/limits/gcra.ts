/**
 * A rate limit under the generic cell rate algorithm (GCRA, ITU-T I.371), whose only state is the next request's
 * theoretical arrival time. It allows a burst of `quota` requests and refills evenly over `windowS` seconds.
 */
export interface RateLimitPolicy {
  readonly name: string;
  readonly quota: number;
  readonly windowS: number;
}

export interface GcraDecision {
  readonly allowed: boolean;
  /** Further requests that would be allowed immediately. */
  readonly remaining: number;
  /** Microseconds until a request would be allowed; 0 if this one is. */
  readonly retryAfterUs: number;
  /** New theoretical arrival time in Unix microseconds; unchanged by a rejection. */
  readonly arrivalUs: number;
}

export function emissionIntervalUs(policy: RateLimitPolicy): number {
  return Math.ceil((policy.windowS * 1e6) / policy.quota);
}

export function checkRateLimit(policy: RateLimitPolicy, arrivalUs: number, nowUs: number): GcraDecision {
  const intervalUs = emissionIntervalUs(policy);
  const windowUs = intervalUs * policy.quota;
  const current = Math.max(arrivalUs, nowUs);
  const next = current + intervalUs;
  const excessUs = next - nowUs - windowUs;
  if (excessUs > 0) return { allowed: false, remaining: 0, retryAfterUs: excessUs, arrivalUs };
  const remaining = Math.floor((windowUs - (next - nowUs)) / intervalUs);
  return { allowed: true, remaining, retryAfterUs: 0, arrivalUs: next };
}
