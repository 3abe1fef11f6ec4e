import { z } from 'zod';
import { serialiseRuleEngineLoad } from '../../../contracts/redis/detection-lag.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { groupShardsBySlot } from '../../../platform/redis/shard-batches.ts';
import { isSolo, UNTIL_COMMIT } from '../../../platform/lifecycle/solo.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineTransientScript, type RedisScript } from '../../../platform/redis/script.ts';
import type { RuleCostTracker } from './rule-cost-tracker.ts';

/** Detection's position in one shard's log. */
export interface DetectionCursor {
  readonly shard: number;
  /** Id of the last evaluated entry. */
  readonly position: string;
  /** Monotonic time at which the shard's lease was acquired. */
  readonly sinceMs: number;
}

/** Ingest gets no report for this long after a takeover: a dead worker's backlog is no reason to reject devices. */
const TAKEOVER_GRACE_MS = 10_000;
/** Reports expire, so that a dead worker's report disappears. The TTL allows for a brief event-loop stall. */
const REPORT_TTL_MS = 2000;

/** While the lag is below this and rules have little to do, reports only need to be renewed. */
const CALM_LAG_MS = 50;

const lagsSchema = z.array(z.number());

/** Reports detection lag to ingest, so that ingest accepts no more than the rules can evaluate. */
export class DetectionLagReporter {
  readonly #redis: Redis;
  readonly #report: RedisScript;
  readonly #positions: () => Iterable<DetectionCursor>;
  readonly #times: RuleCostTracker;
  #maxLagMs = 0;

  constructor(redis: Redis, positions: () => Iterable<DetectionCursor>, times: RuleCostTracker) {
    this.#redis = redis;
    this.#report = defineTransientScript(redis, 'ttReportLag', 'report-lag.lua', import.meta.url);
    this.#positions = positions;
    this.#times = times;
  }

  /** Largest lag among this worker's shards, including those just taken over, in milliseconds. */
  get maxLagMs(): number {
    return this.#maxLagMs;
  }

  /** Returns whether any shard lags. */
  async send(): Promise<boolean> {
    this.#times.sample();
    const positions = [...this.#positions()];
    const lags = await Promise.all(groupShardsBySlot(this.#redis, positions).map((part) => this.#reportBatch(part)));
    this.#maxLagMs = Math.max(0, ...lags.flat());
    return this.#maxLagMs >= CALM_LAG_MS;
  }

  async #reportBatch(positions: readonly DetectionCursor[]): Promise<readonly number[]> {
    const ownedBeforeMs = performance.now() - TAKEOVER_GRACE_MS;
    // A calm report throttles nobody, so it may last through a doze.
    const ttlMs = REPORT_TTL_MS + (isSolo() && this.#maxLagMs < CALM_LAG_MS ? UNTIL_COMMIT.pauseMs : 0);
    const reply = await this.#report(
      positions.flatMap(({ shard }) => [redisKeys.readings(shard), redisKeys.detectLag(shard)]),
      positions.flatMap(({ shard, position, sinceMs }) => [
        position,
        serialiseRuleEngineLoad(this.#times.of(shard)),
        sinceMs <= ownedBeforeMs ? ttlMs : 0,
      ]),
    );
    return lagsSchema.parse(reply);
  }
}
