import { z } from 'zod';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { askedTogether } from '../../../platform/redis/asked-together.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineScript, type Script } from '../../../platform/redis/script.ts';
import type { WorkerMetrics } from '../metrics.ts';
import type { WorkerObservers } from '../observers.ts';

/** What a log had when it was last seen. */
interface Look {
  readonly epoch: string;
  /** Acknowledged to devices and not stored. */
  readonly waiting: number;
  readonly atMs: number;
}

const looksSchema = z.array(z.tuple([z.coerce.number(), z.string().nullable(), z.number()]));

/** Notices that a log was lost, and says how much of what devices were told to forget had not been stored. */
export class LossWatch {
  readonly #redis: Redis;
  readonly #look: Script;
  readonly #metrics: WorkerMetrics;
  readonly #log: Logger;
  readonly #looks = new Map<number, Look>();

  constructor(redis: Redis, observers: WorkerObservers) {
    this.#redis = redis;
    this.#look = defineScript(redis, 'ttLookAtLogs', 'look-at-logs.lua', import.meta.url);
    this.#metrics = observers.metrics;
    this.#log = observers.log;
  }

  /** @param held the shards of this worker: of a lost log one worker speaks, the last one that had it */
  async look(held: Iterable<number>): Promise<void> {
    const mine = new Set(held);
    const lost: { readonly shard: number; readonly waiting: number; readonly ageMs: number }[] = [];
    const looks = await Promise.allSettled(
      askedTogether(this.#redis, [...new Set([...mine, ...this.#looks.keys()])]).map(async (shards) => {
        for (const [shard, epoch, waiting] of await this.#lookAt(shards)) {
          const before = this.#looks.get(shard);
          if (before !== undefined && before.epoch !== epoch) {
            this.#looks.delete(shard);
            lost.push({ shard, waiting: before.waiting, ageMs: Math.round(performance.now() - before.atMs) });
          } else if (!mine.has(shard)) this.#looks.delete(shard);
          else if (epoch !== null && waiting >= 0) this.#looks.set(shard, { epoch, waiting, atMs: performance.now() });
        }
      }),
    );
    if (lost.length > 0) this.#report(lost);
    for (const look of looks) if (look.status === 'rejected') throw look.reason;
  }

  async #lookAt(shards: readonly number[]): Promise<z.infer<typeof looksSchema>> {
    const keys = shards.flatMap((shard) => [redisKeys.readings(shard), redisKeys.epoch(shard)]);
    return looksSchema.parse(await this.#look(keys, [consumerGroups.persist, ...shards]));
  }

  #report(lost: readonly { readonly shard: number; readonly waiting: number; readonly ageMs: number }[]): void {
    const entries = lost.reduce((sum, { waiting }) => sum + waiting, 0);
    this.#metrics.logLost.inc(entries);
    this.#log.error(
      { shards: lost.map(({ shard }) => shard), entries, seen_ms_before: Math.max(...lost.map(({ ageMs }) => ageMs)) },
      'logs were lost; so many acknowledged packs waited to be stored when they were last seen',
    );
  }
}
