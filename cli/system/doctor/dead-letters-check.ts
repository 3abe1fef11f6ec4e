import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ok, warning, type Finding } from './finding.ts';

export async function checkDeadLetters(redis: Redis, shards: readonly number[]): Promise<Finding> {
  let count = 0;
  for (const shard of shards) count += await redis.xlen(redisKeys.deadLetters(shard));
  if (count === 0) return ok('dead-letters', 'no dead letters');
  return warning(
    'dead-letters',
    `dead letters waiting to be replayed or discarded: ${count}`,
    '"telltale dlq list" shows the reasons; replay or discard them (docs/runbooks.md, Dead letters)',
  );
}
