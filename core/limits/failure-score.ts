/** Leaky bucket for failures. The score decays linearly, so occasional failures never reach the limit. */
export interface FailureScorePolicy {
  readonly limit: number;
  /** Time for a score at the limit to decay to zero. */
  readonly forgetMs: number;
}

export interface FailureScore {
  readonly points: number;
  /** Time of the last update, in Unix milliseconds. */
  readonly atMs: number;
}

/** Returns the decayed score. No decay is applied if the clock was set back. */
export function failurePointsAt(score: FailureScore, policy: FailureScorePolicy, nowMs: number): number {
  const elapsedMs = Math.max(0, nowMs - score.atMs);
  return Math.max(0, score.points - (elapsedMs * policy.limit) / policy.forgetMs);
}

/** Adds to a score, capped at the limit so that a source that is exempt now is not blocked later for old failures. */
export function addFailurePoints(
  previous: FailureScore | undefined,
  points: number,
  policy: FailureScorePolicy,
  nowMs: number,
): FailureScore {
  const current = previous === undefined ? 0 : failurePointsAt(previous, policy, nowMs);
  return { points: Math.min(policy.limit, current + points), atMs: nowMs };
}

export function hasReachedFailureLimit(score: FailureScore, policy: FailureScorePolicy): boolean {
  return score.points >= policy.limit;
}
