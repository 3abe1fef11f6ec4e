import { parseDetectionLag } from '../../../contracts/redis/detection-lag.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ok, warning, type Finding } from './finding.ts';

const MAX_LAG_MS = 500;

/** Checks the rule evaluation lag that workers report for their shards. */
export async function checkDetection(redis: Redis, shards: readonly number[]): Promise<readonly Finding[]> {
  const reports = await Promise.all(shards.map((shard) => redis.get(redisKeys.detectLag(shard))));
  const lags = reports.flatMap((report) => (report === null ? [] : [parseDetectionLag(report).ms]));
  if (lags.length === 0) return [];
  const worstLagMs = Math.max(...lags);
  if (worstLagMs <= MAX_LAG_MS) return [ok('detection', 'rule evaluation is keeping up with incoming readings')];
  return [
    warning(
      'detection',
      `rules are ${(worstLagMs / 1000).toFixed(1)} s behind, and high-volume devices are throttled`,
      'start another worker, have devices send less, or look for expensive rules (docs/runbooks.md, TelltaleReducedCapacity)',
    ),
  ];
}
