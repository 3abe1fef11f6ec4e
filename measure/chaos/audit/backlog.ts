import { CHECKPOINT_CURSOR_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { readConsumerGroupBacklog } from '../../../testbed/readings/group-backlog.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { poll } from '../../../testbed/load/timing.ts';

/** Counts the packs that are not yet stored. */
export async function countUnstoredPacks(redis: Redis, shardCount: number): Promise<number> {
  const shards = Array.from({ length: shardCount }, (_, shard) => redisKeys.readings(shard));
  const waiting = await Promise.all(
    shards.map((stream) => readConsumerGroupBacklog(redis, stream, consumerGroups.persist)),
  );
  return waiting.reduce<number>((sum, each) => sum + (each ?? 0), 0);
}

/** Describes the processing still pending for acknowledged packs; undefined once the pipeline has drained. */
async function describePendingWork(redis: Redis, shardCount: number): Promise<string | undefined> {
  const backlog = await countUnstoredPacks(redis, shardCount);
  if (backlog > 0) return `${backlog} packs are not stored`;
  for (let shard = 0; shard < shardCount; shard += 1) {
    const [newest] = await redis.xrevrange(redisKeys.readings(shard), '+', '-', 'COUNT', 1);
    const position = (await redis.hget(redisKeys.detect(shard), CHECKPOINT_CURSOR_FIELD)) ?? '0';
    if (newest !== undefined && newest[0] !== position) return `shard ${shard} is evaluated up to ${position} only`;
  }
  const transitions = (await readConsumerGroupBacklog(redis, redisKeys.alerts, consumerGroups.storeAlerts)) ?? 0;
  return transitions > 0 ? `${transitions} transitions are not stored` : undefined;
}

/** Waits until the pipeline has drained; returns what is still pending at the deadline. */
export function waitForPendingWork(redis: Redis, shardCount: number, withinMs: number, stop?: AbortSignal) {
  const read = () => describePendingWork(redis, shardCount);
  return poll(read, (pending) => pending === undefined, { withinMs, everyMs: 100, stop });
}

export async function countDeadLetters(redis: Redis, shardCount: number): Promise<number> {
  let count = 0;
  for (let shard = 0; shard < shardCount; shard += 1) count += await redis.xlen(redisKeys.deadLetters(shard));
  return count;
}
