import { parseDetectionCheckpoint } from '../../../contracts/redis/detect-checkpoint.ts';
import { parseIngestCounts, parseLastSeenByDevice } from '../../../contracts/redis/ingest-counts.ts';
import { PresenceHashParser } from '../../../contracts/redis/presence.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseSensorStates } from '../../../contracts/redis/sensor-health.ts';
import { parseSeriesProgress } from '../../../contracts/redis/series-checkpoint.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { inOwnTurn } from '../time-slicer.ts';
import { ShardIngestStats } from './shard-ingest-stats.ts';

/** Reads what a shard's previous owner has saved. Parsing it takes about 0.15 ms for each seismic station. */
export async function readSavedShard(redis: Redis, shard: number, log: Logger) {
  const [saved, presence, sensors, contacts, counts] = await Promise.all([
    redis.hgetall(redisKeys.detect(shard)),
    redis.hgetall(redisKeys.presence(shard)),
    redis.hgetall(redisKeys.sensors(shard)),
    redis.hgetall(redisKeys.contacts(shard)),
    redis.hgetall(redisKeys.ingestCounts(shard)),
  ]);
  const checkpoint = await inOwnTurn(() => parseDetectionCheckpoint(saved));
  for (const field of checkpoint.unreadable ?? []) {
    log.error({ shard, field }, 'a rule state cannot be parsed; resetting it');
  }
  const { heard, unreadable } = await inOwnTurn(() => new PresenceHashParser().read(presence));
  for (const field of unreadable) log.error({ shard, field }, 'a presence record cannot be parsed');
  return {
    checkpoint,
    presence: heard,
    intake: new ShardIngestStats(parseLastSeenByDevice(contacts), parseIngestCounts(counts)),
    sensors: await inOwnTurn(() => parseSensorStates(sensors)),
    ...parseSeriesProgress(saved, checkpoint.position),
  };
}
