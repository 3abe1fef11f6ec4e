import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { tryBroker } from '../../../platform/mqtt/try-broker.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

export const BROKER_CHECK_EVERY_MS = 10_000;
const ANSWER_WITHIN_MS = 4000;
/** Outlasts the next check, and ends soon after an ingest that has stopped. */
const FAILURE_EXPIRES_MS = 30_000;

/** Tells the health model whether the broker accepts a new connection: open ones notice a frozen broker only after 90 s. */
export function createBrokerCheck(url: string, redis: Redis): () => Promise<void> {
  let hasFailed = false;
  return async () => {
    const answer = await tryBroker(url, ANSWER_WITHIN_MS);
    if (answer.is !== 'connected') await redis.set(redisKeys.brokerFailure, answer.why, 'PX', FAILURE_EXPIRES_MS);
    // Only after a failure of its own: another ingest may still be cut off.
    else if (hasFailed) await redis.del(redisKeys.brokerFailure);
    hasFailed = answer.is !== 'connected';
  };
}
