import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import type { VerifierThreadPool } from './verify/verify-pool.ts';

const POLL_INTERVAL_MS = 1000;

/** Keeps the pool's `chunksEnabled` current. Chunks are off while Redis is unreachable: every worker can read rows. */
export function watchChunkFeatureFlag(
  redis: Redis,
  pool: Pick<VerifierThreadPool, 'chunksEnabled'>,
  log: Logger,
): RunLoop {
  const pass = async (): Promise<void> => {
    pool.chunksEnabled = (await redis.exists(redisKeys.chunksEnabled).catch(() => 0)) === 1;
  };
  const loop = new RunLoop({ name: 'chunk switch', log, pass, pauseMs: POLL_INTERVAL_MS });
  loop.start();
  return loop;
}
