import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readLuaScript } from '../../../platform/redis/script.ts';

const SCRIPT = readLuaScript('log-time.lua', import.meta.url);
const replySchema = z.tuple([z.coerce.number(), z.coerce.number()]);

/**
 * Reads the clock that assigns a shard's entry ids, Unix microseconds. Uses EVAL, not EVALSHA: a NOSCRIPT retry would
 * be answered after the next command.
 */
export async function readShardRedisTime(redis: Redis, shard: number): Promise<number> {
  const [seconds, microseconds] = replySchema.parse(await redis.eval(SCRIPT, 1, redisKeys.detect(shard)));
  return seconds * 1e6 + microseconds;
}
