import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ok, warning, type Finding } from './finding.ts';

export async function countWaitingLetters(redis: Redis, shards: readonly number[]): Promise<Finding> {
  let letters = 0;
  for (const shard of shards) letters += await redis.xlen(redisKeys.deadLetters(shard));
  if (letters === 0) return ok('dead-letters', 'no dead letters');
  return warning(
    'dead-letters',
    `${letters} dead letters wait for a decision`,
    '"telltale dlq list" says why; replay or discard them (docs/runbooks.md, Dead letters)',
  );
}
