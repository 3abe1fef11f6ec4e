import { z } from 'zod';
import { CHECKPOINT_CURSOR_FIELD } from '../../contracts/redis/detect-checkpoint.ts';
import { entryTimeMs } from '../../contracts/redis/entry-time.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { Redis } from './open-redis.ts';
import { defineLuaScript } from './script.ts';
import { groupShardsBySlot } from './shard-batches.ts';

/** Times are Unix milliseconds by the clock of Redis. */
interface ShardProgress {
  readonly owner: string | undefined;
  readonly ownedUntilMs: number;
  /** When the oldest entry after detection's checkpoint was appended. */
  readonly unevaluatedSinceMs: number | undefined;
}

export type ShardProgressReader = (shards: readonly number[]) => Promise<ShardProgress[]>;

const entrySchema = z.tuple([z.string(), z.array(z.string())]);
const replySchema = z.array(z.tuple([z.string().nullable(), z.string().nullable(), entrySchema.nullable()]));

/** Reads all shards of a server with one command. */
export function createShardProgressReader(redis: Redis): ShardProgressReader {
  const script = defineLuaScript(redis, 'ttShardProgress', 'shard-progress.lua', import.meta.url);
  const read = async (shards: readonly number[]): Promise<ShardProgress[]> => {
    const keys = shards.flatMap((shard) => [
      redisKeys.lease(shard),
      redisKeys.detect(shard),
      redisKeys.readings(shard),
    ]);
    return replySchema.parse(await script(keys, [CHECKPOINT_CURSOR_FIELD])).map(([owner, until, oldest]) => ({
      owner: owner ?? undefined,
      ownedUntilMs: Number(until ?? 0),
      unevaluatedSinceMs: oldest === null ? undefined : entryTimeMs(...oldest),
    }));
  };
  return async (shards) => (await Promise.all(groupShardsBySlot(redis, shards).map(read))).flat();
}
