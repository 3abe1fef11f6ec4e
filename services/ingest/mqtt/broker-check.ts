import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { probeBroker } from '../../../platform/mqtt/probe-broker.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

export const BROKER_CHECK_INTERVAL_MS = 10_000;
const CONNECT_TIMEOUT_MS = 4000;
/** Longer than the check interval, but short enough to expire soon after ingest stops. */
const FAILURE_TTL_MS = 30_000;

/**
 * Reports to the health model whether the broker accepts new connections. Open ones detect a frozen broker only after
 * 90 s.
 */
export function createBrokerCheck(url: string, redis: Redis): () => Promise<void> {
  let hasFailed = false;
  return async () => {
    const result = await probeBroker(url, CONNECT_TIMEOUT_MS);
    if (result.is !== 'connected') await redis.set(redisKeys.brokerFailure, result.why, 'PX', FAILURE_TTL_MS);
    // Clear the failure only if this process reported one: another ingest process may still be disconnected.
    else if (hasFailed) await redis.del(redisKeys.brokerFailure);
    hasFailed = result.is !== 'connected';
  };
}
