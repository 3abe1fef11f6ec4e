import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readScript } from '../../../platform/redis/script.ts';

const SCRIPT = readScript('log-time.lua', import.meta.url);
const replySchema = z.tuple([z.coerce.number(), z.coerce.number()]);

/**
 * By the clock that gives the entries of a shard their ids, Unix microseconds. It is sent as it is, not by its hash: a server that
 * did not know it would answer after what was asked next.
 */
export async function readLogTime(redis: Redis, shard: number): Promise<number> {
  const [seconds, microseconds] = replySchema.parse(await redis.eval(SCRIPT, 1, redisKeys.detect(shard)));
  return seconds * 1e6 + microseconds;
}
