import { z } from 'zod';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { groupShardsBySlot } from '../../../platform/redis/shard-batches.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import type { WorkerMetrics } from '../metrics.ts';
import type { WorkerObservability } from '../observers.ts';

/** The state of a shard's log at the last check. */
interface LogSnapshot {
  readonly epoch: string;
  /** Number of accepted messages that were not stored yet. */
  readonly waiting: number;
  readonly atMs: number;
}

const logStatesSchema = z.array(z.tuple([z.coerce.number(), z.string().nullable(), z.number()]));

/**
 * Detects that a shard's log was lost (its epoch changed), and reports how many accepted messages had not been stored.
 */
export class ShardLogLossDetector {
  readonly #redis: Redis;
  readonly #inspectScript: RedisScript;
  readonly #metrics: WorkerMetrics;
  readonly #log: Logger;
  readonly #snapshots = new Map<number, LogSnapshot>();

  constructor(redis: Redis, observers: WorkerObservability) {
    this.#redis = redis;
    this.#inspectScript = defineLuaScript(redis, 'ttLookAtLogs', 'inspect-logs.lua', import.meta.url);
    this.#metrics = observers.metrics;
    this.#log = observers.log;
  }

  /** @param held this worker's shards; only a shard's most recent owner reports its loss */
  async check(held: Iterable<number>): Promise<void> {
    const owned = new Set(held);
    const lost: { readonly shard: number; readonly waiting: number; readonly ageMs: number }[] = [];
    const results = await Promise.allSettled(
      groupShardsBySlot(this.#redis, [...new Set([...owned, ...this.#snapshots.keys()])]).map(async (shards) => {
        for (const [shard, epoch, waiting] of await this.#inspect(shards)) {
          const before = this.#snapshots.get(shard);
          if (before !== undefined && before.epoch !== epoch) {
            this.#snapshots.delete(shard);
            lost.push({ shard, waiting: before.waiting, ageMs: Math.round(performance.now() - before.atMs) });
          } else if (!owned.has(shard)) this.#snapshots.delete(shard);
          else if (epoch !== null && waiting >= 0)
            this.#snapshots.set(shard, { epoch, waiting, atMs: performance.now() });
        }
      }),
    );
    if (lost.length > 0) this.#report(lost);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async #inspect(shards: readonly number[]): Promise<z.infer<typeof logStatesSchema>> {
    const keys = shards.flatMap((shard) => [redisKeys.readings(shard), redisKeys.epoch(shard)]);
    return logStatesSchema.parse(await this.#inspectScript(keys, [consumerGroups.persist, ...shards]));
  }

  #report(lost: readonly { readonly shard: number; readonly waiting: number; readonly ageMs: number }[]): void {
    const entries = lost.reduce((sum, { waiting }) => sum + waiting, 0);
    this.#metrics.logLost.inc(entries);
    this.#log.error(
      { shards: lost.map(({ shard }) => shard), entries, seen_ms_before: Math.max(...lost.map(({ ageMs }) => ageMs)) },
      'logs were lost; `entries` accepted messages had not been stored at the last check',
    );
  }
}
