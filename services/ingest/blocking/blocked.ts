import { rejected, type Rejected } from '../outcome.ts';

/** Upper bound of Retry-After for long blocks. */
const MAX_RETRY_AFTER_S = 86_400;
const PERMANENT_RETRY_AFTER_S = 3600;
/** Jitter spreads retries, but keeps them within the grace period after a block. */
const JITTER_S = 4;

/**
 * Builds the `blocked` rejection.
 * @param untilMs end of the block in Unix milliseconds; Infinity if permanent
 */
export function blockedOutcome(detail: string, untilMs: number, nowMs: number): Rejected {
  const remainingS = untilMs === Infinity ? PERMANENT_RETRY_AFTER_S : Math.ceil((untilMs - nowMs) / 1000);
  const retryAfterS = Math.max(1, Math.min(MAX_RETRY_AFTER_S, remainingS)) + Math.floor(Math.random() * JITTER_S);
  return { ...rejected('blocked', { detail }), retryAfterS };
}
