import type { RateLimitVerdict } from '../../../core/limits/rate-limit-quota.ts';
import type { RejectedOutcome } from '../outcome.ts';

/** Up to 10 % jitter on Retry-After, so that devices rejected together do not retry together. */
const JITTER = 0.1;

export function quotaExceededRejection({
  refusedBy,
  waitUs,
}: Extract<RateLimitVerdict, { allowed: false }>): RejectedOutcome {
  const waitS = waitUs / 1e6;
  const retryAfterS = Math.max(1, Math.ceil(waitS * (1 + Math.random() * JITTER)));
  return {
    kind: 'rejected',
    code: 'quota-exceeded',
    extras: { 'violated-policies': [refusedBy.name] },
    retryAfterS,
    rateLimit: { policy: refusedBy, remaining: 0, resetS: retryAfterS },
  };
}
