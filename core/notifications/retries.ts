/** Seconds before each retry; the last one repeats. */
const WAITS_S = [1, 2, 5, 15, 60, 300, 900, 1800, 3600] as const;
/** A receiver that comes back must not wait long for the end of an alert. The scheduler limits attempts on a failing channel. */
const MAX_OUTAGE_WAIT_S = 60;
const GIVE_UP_AFTER_MS = 24 * 3_600_000;

export interface FailedAttempt {
  /** Including the one that has just failed. */
  readonly attempts: number;
  /** Unix milliseconds. */
  readonly firstDueMs: number;
  readonly nowMs: number;
  readonly retryAfterS?: number | undefined;
  /** The channel failed, not the recipient. */
  readonly isOutage?: boolean;
}

/** Time of the next attempt, Unix milliseconds; undefined after a day. */
export function nextAttemptMs(attempt: FailedAttempt): number | undefined {
  const { attempts, firstDueMs, nowMs, retryAfterS = 0, isOutage = false } = attempt;
  const waitS = Math.min(WAITS_S[Math.min(attempts, WAITS_S.length) - 1] ?? 1, isOutage ? MAX_OUTAGE_WAIT_S : Infinity);
  const nextMs = nowMs + Math.max(waitS, retryAfterS) * 1000;
  return nextMs - firstDueMs > GIVE_UP_AFTER_MS ? undefined : nextMs;
}
