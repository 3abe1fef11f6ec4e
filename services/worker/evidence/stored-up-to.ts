import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { openBacklogReader, type BacklogReader } from '../../../platform/redis/stream-backlog.ts';

/** Tells up to when every reading that has come is stored, whichever worker stores it. */
export class StoredUpTo {
  readonly #redis: Redis;
  readonly #shards: readonly number[];
  readonly #readBacklog: BacklogReader;

  constructor(redis: Redis, shards: readonly number[]) {
    this.#redis = redis;
    this.#shards = shards;
    this.#readBacklog = openBacklogReader(redis);
  }

  /** Unix milliseconds by the clock of Redis, which dates what comes. */
  async readMs(): Promise<number> {
    const [seconds, microseconds] = await this.#redis.time();
    const nowMs = Number(seconds) * 1000 + Number(microseconds) / 1000;
    const backlogs = await Promise.all(
      this.#shards.map(async (shard) => await this.#readBacklog(redisKeys.readings(shard), consumerGroups.persist)),
    );
    return nowMs - Math.max(0, ...backlogs.map((backlog) => backlog?.ageS ?? 0)) * 1000;
  }
}
