import { DetectionLags } from '../../../services/ingest/overload/detection-lags.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Detection lag in milliseconds for each shard that a worker has reported on. */
export async function readDetectionLags(redis: Redis, shardCount: number): Promise<readonly number[]> {
  const lags = await new DetectionLags(redis, shardCount).read();
  return [...lags.values()].map(({ ms }) => ms);
}
