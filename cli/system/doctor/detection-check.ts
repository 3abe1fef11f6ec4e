import { parseDetectionLag } from '../../../contracts/redis/detection-lag.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ok, warning, type Finding } from './finding.ts';

const BEHIND_MS = 500;

/** By what workers report of the shards that they have. */
export async function checkDetection(redis: Redis, shards: readonly number[]): Promise<readonly Finding[]> {
  const reports = await Promise.all(shards.map((shard) => redis.get(redisKeys.detectLag(shard))));
  const lags = reports.flatMap((report) => (report === null ? [] : [parseDetectionLag(report).ms]));
  if (lags.length === 0) return [];
  const longestMs = Math.max(...lags);
  if (longestMs <= BEHIND_MS) return [ok('detection', 'rule evaluation is keeping up with incoming readings')];
  return [
    warning(
      'detection',
      `rules are ${(longestMs / 1000).toFixed(1)} s behind, and high-volume devices are throttled`,
      'start another worker, have devices send less, or look for expensive rules (docs/runbooks.md, TelltaleReducedCapacity)',
    ),
  ];
}
