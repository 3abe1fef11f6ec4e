/** Backoff in seconds before each retry; the last value repeats. */
const BACKOFF_S = [1, 2, 5, 15, 60, 300, 900, 1800, 3600] as const;
/**
 * Backoff cap during a channel outage, so that a recovered receiver soon gets an alert's end. The scheduler limits the
 * attempt rate.
 */
const MAX_OUTAGE_WAIT_S = { early: 15, late: 60 };
const EARLY_OUTAGE_MS = 10 * 60_000;
const GIVE_UP_AFTER_MS = 24 * 3_600_000;

export interface FailedAttempt {
  /** Attempts so far, including the one that just failed. */
  readonly attempts: number;
  /** Unix milliseconds. */
  readonly firstDueMs: number;
  readonly nowMs: number;
  readonly retryAfterS?: number | undefined;
  /** True if the whole channel failed, not just this recipient. */
  readonly isOutage?: boolean;
}

/** Time of the next attempt in Unix milliseconds; undefined once retries have lasted a day. */
export function nextRetryAtMs(attempt: FailedAttempt): number | undefined {
  const { attempts, firstDueMs, nowMs, retryAfterS = 0, isOutage = false } = attempt;
  const waitS = Math.min(
    BACKOFF_S[Math.min(attempts, BACKOFF_S.length) - 1] ?? 1,
    isOutage ? MAX_OUTAGE_WAIT_S[nowMs - firstDueMs < EARLY_OUTAGE_MS ? 'early' : 'late'] : Infinity,
  );
  const nextMs = nowMs + Math.max(waitS, retryAfterS) * 1000;
  return nextMs - firstDueMs > GIVE_UP_AFTER_MS ? undefined : nextMs;
}
