import { z } from 'zod';
import { formatRuleEngineLoad } from '../../../contracts/redis/detection-lag.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { askedTogether } from '../../../platform/redis/asked-together.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineScript, type Script } from '../../../platform/redis/script.ts';
import type { RuleTimes } from './rule-times.ts';

/** Where detection stands in a shard. */
export interface DetectPlace {
  readonly shard: number;
  /** The last entry evaluated. */
  readonly position: string;
  /** Since when this worker has the shard, by the monotonic clock. */
  readonly sinceMs: number;
}

/** What was left behind by a worker that died has to be caught up with first: that is no reason to refuse devices. */
const SILENT_MS = 10_000;
/** A worker that stops reporting is not there. Its event loop may stand still for a moment. */
const HOLDS_MS = 2000;

const lagsSchema = z.array(z.number());

/** Tells ingest how far detection is behind, so that it promises no more than can be watched. */
export class LagReports {
  readonly #redis: Redis;
  readonly #report: Script;
  readonly #places: () => Iterable<DetectPlace>;
  readonly #times: Pick<RuleTimes, 'look' | 'of'>;
  #longestMs = 0;

  constructor(redis: Redis, places: () => Iterable<DetectPlace>, times: Pick<RuleTimes, 'look' | 'of'>) {
    this.#redis = redis;
    this.#report = defineScript(redis, 'ttReportLag', 'report-lag.lua', import.meta.url);
    this.#places = places;
    this.#times = times;
  }

  /** Of all shards of this worker at the last report, milliseconds. */
  get longestMs(): number {
    return this.#longestMs;
  }

  async send(): Promise<void> {
    const heldSinceMs = performance.now() - SILENT_MS;
    this.#times.look();
    const places = [...this.#places()].filter(({ sinceMs }) => sinceMs <= heldSinceMs);
    const lags = await Promise.all(askedTogether(this.#redis, places).map((part) => this.#tell(part)));
    this.#longestMs = Math.max(0, ...lags.flat());
  }

  async #tell(places: readonly DetectPlace[]): Promise<readonly number[]> {
    const reply = await this.#report(
      places.flatMap(({ shard }) => [redisKeys.readings(shard), redisKeys.detectLag(shard)]),
      [HOLDS_MS, ...places.flatMap(({ shard, position }) => [position, formatRuleEngineLoad(this.#times.of(shard))])],
    );
    return lagsSchema.parse(reply);
  }
}
