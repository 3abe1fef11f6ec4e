import { CHECKPOINT_CURSOR_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  areSeriesCurrent,
  parseDeviceSeries,
  SERIES_POSITION_FIELD,
  SERIES_PREFIX,
} from '../../../contracts/redis/series-checkpoint.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import type { HeldValue } from '../../../core/detection/series/series-store.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/**
 * Returns the values that rules see, by device, as of the workers' last checkpoints. They are calibrated. A device is
 * absent if its worker keeps no series.
 */
export async function readHeldValues(
  redis: Redis,
  devices: readonly string[],
): Promise<ReadonlyMap<string, readonly HeldValue[]>> {
  const shards = Number((await redis.get(redisKeys.shardCount)) ?? 0);
  if (shards === 0) return new Map(devices.map((device) => [device, []]));
  const shardOfEach = devices.map((device) => shardOf(device, shards));
  const held = new Map<string, readonly HeldValue[]>();
  const readShard = async (shard: number): Promise<void> => {
    const own = devices.filter((_, index) => shardOfEach[index] === shard);
    const fields = [CHECKPOINT_CURSOR_FIELD, SERIES_POSITION_FIELD, ...own.map((device) => SERIES_PREFIX + device)];
    const [position, seriesPosition, ...records] = await redis.hmget(redisKeys.detect(shard), ...fields);
    // The series in a checkpoint of release 0.5.0 or earlier are stale until a worker takes it over.
    if (!areSeriesCurrent(seriesPosition, position)) return;
    for (const [index, device] of own.entries()) {
      const record = records[index];
      const series = typeof record === 'string' ? parseDeviceSeries(record) : undefined;
      held.set(device, series?.values ?? []);
    }
  };
  await Promise.all(Array.from({ length: shards }, (_, shard) => readShard(shard)));
  return held;
}
