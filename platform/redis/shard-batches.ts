import { Cluster } from 'ioredis';
import type { Redis } from './open-redis.ts';

/** Groups shards for multi-key commands: one group on a single server, one per shard in a cluster. */
export function groupShardsBySlot<T>(redis: Redis, shards: readonly T[]): readonly (readonly T[])[] {
  if (redis instanceof Cluster) return shards.map((shard) => [shard]);
  return shards.length === 0 ? [] : [shards];
}

/** MGET for keys of different shards that also works in a cluster. Values are in key order. */
export async function mgetAcrossShards(redis: Redis, keys: readonly string[]): Promise<readonly (string | null)[]> {
  return (await Promise.all(groupShardsBySlot(redis, keys).map((part) => redis.mget(...part)))).flat();
}
