import { parseDetectionLag, type DetectionLag } from '../../../contracts/redis/detection-lag.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { mgetAcrossShards } from '../../../platform/redis/shard-batches.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Reads the detection lag that workers report per shard. Unowned and newly acquired shards have no report. */
export class DetectionLagReader {
  readonly #redis: Redis;
  readonly #shards: readonly number[];

  constructor(redis: Redis, shardCount: number) {
    this.#redis = redis;
    this.#shards = Array.from({ length: shardCount }, (_, shard) => shard);
  }

  async read(): Promise<ReadonlyMap<number, DetectionLag>> {
    const reports = await mgetAcrossShards(this.#redis, this.#shards.map(redisKeys.detectLag));
    return new Map(
      this.#shards.flatMap((shard, index) => {
        const text = reports[index] ?? null;
        return text === null ? [] : [[shard, parseDetectionLag(text)] as const];
      }),
    );
  }
}
