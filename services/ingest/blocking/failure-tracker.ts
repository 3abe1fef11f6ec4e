import {
  addFailurePoints,
  hasReachedFailureLimit,
  failurePointsAt,
  type FailureScorePolicy,
  type FailureScore,
} from '../../../core/limits/failure-score.ts';
import { formatBlockedSource, type BlockedSource } from '../../../contracts/redis/source-block.ts';
import { AUTH_FAILURE_POINTS, type AuthFailure } from './failure.ts';
import type { RecentlyAdmittedSenders } from './recent-admissions.ts';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';

/**
 * Memory bound, about 150 bytes each. An attack from more sources evicts the oldest scores, so that none is blocked.
 */
const MAX_SCORES = 100_000;

/**
 * Scores failures and decides what to block. A whole address is blocked only for invalid API keys, and only if no
 * device was recently admitted from it. Otherwise one claimant at one address is blocked, unless that device was
 * recently admitted from there. See docs/adr/0007-ingest-blocking.md.
 */
export class AuthFailureTracker {
  readonly #policy: FailureScorePolicy;
  readonly #admissions: Pick<RecentlyAdmittedSenders, 'has'>;
  /** Separate maps, so that forged claimants cannot evict the score of their address. */
  readonly #addresses = new Map<string, FailureScore>();
  readonly #pairs = new Map<string, FailureScore>();

  constructor(policy: FailureScorePolicy, admissions: Pick<RecentlyAdmittedSenders, 'has'>) {
    this.#policy = policy;
    this.#admissions = admissions;
  }

  get size(): number {
    return this.#addresses.size + this.#pairs.size;
  }

  /** Scores a failure. Returns the source to block if the failure exceeds the limit. */
  decide({ kind, source, claimant }: AuthFailure, nowMs: number): BlockedSource | undefined {
    const points = AUTH_FAILURE_POINTS[kind];
    if (source === undefined || points === 0) return undefined;
    if (kind === 'api-key-unknown' && this.#addAndCheck(this.#addresses, source, points, nowMs)) {
      const wholeAddress = { address: source, claimant: null };
      if (!this.#admissions.has(wholeAddress, nowMs)) return wholeAddress;
    }
    if (claimant === undefined) return undefined;
    const pair = { address: source, claimant };
    if (!this.#addAndCheck(this.#pairs, formatBlockedSource(pair), points, nowMs)) return undefined;
    return this.#admissions.has(pair, nowMs) ? undefined : pair;
  }

  /** Resets the score, so that a source starts from zero after its block. */
  reset(source: BlockedSource): void {
    const scores = source.claimant === null ? this.#addresses : this.#pairs;
    scores.delete(formatBlockedSource(source));
  }

  evictExpired(nowMs: number): void {
    for (const scores of [this.#addresses, this.#pairs]) {
      for (const [name, score] of scores) {
        if (failurePointsAt(score, this.#policy, nowMs) === 0) scores.delete(name);
      }
    }
  }

  #addAndCheck(scores: Map<string, FailureScore>, name: string, points: number, nowMs: number): boolean {
    const before = scores.get(name);
    if (before === undefined) evictOldest(scores, MAX_SCORES);
    const score = addFailurePoints(before, points, this.#policy, nowMs);
    scores.set(name, score);
    return hasReachedFailureLimit(score, this.#policy);
  }
}
