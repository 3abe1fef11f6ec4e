import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { createBacklogReader, type BacklogReader } from '../../../platform/redis/stream-backlog.ts';

/** Computes the time up to which all accepted readings have been stored, across all workers. */
export class StorageWatermark {
  readonly #redis: Redis;
  readonly #shards: readonly number[];
  readonly #readBacklog: BacklogReader;

  constructor(redis: Redis, shards: readonly number[]) {
    this.#redis = redis;
    this.#shards = shards;
    this.#readBacklog = createBacklogReader(redis);
  }

  /** Returns the watermark in Unix milliseconds on the Redis clock, which timestamps log entries. */
  async readMs(): Promise<number> {
    const [seconds, microseconds] = await this.#redis.time();
    const nowMs = Number(seconds) * 1000 + Number(microseconds) / 1000;
    const backlogs = await this.#readBacklog(
      this.#shards.map((shard) => ({ key: redisKeys.readings(shard), group: consumerGroups.persist })),
    );
    return nowMs - Math.max(0, ...backlogs.map((backlog) => backlog?.ageS ?? 0)) * 1000;
  }
}
