import { parseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { parseDeadLetter } from '../../../contracts/redis/dead-letter.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { forgetDevice } from '../../../platform/redis/device-management.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Entries per command, so that alerts do not wait behind one. */
const PAGE = 100;

/** Hashes whose fields end in `|<device>`. */
const HASHES_BY_SUFFIX = [
  redisKeys.alertState,
  redisKeys.alertRecords,
  redisKeys.triggerCauses,
  redisKeys.rejectionCounts,
];

/**
 * Deletes what Redis holds about devices, apart from the projection and detection's checkpoint, whose owners do that.
 * The replay windows of their keys stay, so that no recorded message can ever be accepted again.
 */
export async function deleteLiveState(
  redis: Redis,
  shards: readonly number[],
  devices: readonly string[],
): Promise<void> {
  if (devices.length === 0) return;
  const ids = new Set(devices);
  const namesDevice = (field: string): boolean => ids.has(field.slice(field.lastIndexOf('|') + 1));
  for (const hash of HASHES_BY_SUFFIX) {
    for await (const page of redis.hscanStream(hash, { count: PAGE }) as AsyncIterable<string[]>) {
      const fields = namesOf(page).filter(namesDevice);
      if (fields.length > 0) await redis.hdel(hash, ...fields);
    }
  }
  for (const shard of new Set(devices.map((device) => shardOf(device, shards.length)))) {
    const lateMinutes = redisKeys.lateMinutes(shard);
    for await (const page of redis.zscanStream(lateMinutes, { count: PAGE }) as AsyncIterable<string[]>) {
      const members = namesOf(page).filter(namesDevice);
      if (members.length > 0) await redis.zrem(lateMinutes, ...members);
    }
    await deleteDeadLetters(redis, shard, ids);
  }
  for (const device of devices) {
    const shard = shardOf(device, shards.length);
    await Promise.all([
      redis.del(redisKeys.metrics(shard, device), redisKeys.deviceLimit(shard, device)),
      redis.hdel(redisKeys.ownTimes(shard), device),
      redis.hdel(redisKeys.rejections, device),
      redis.zrem(redisKeys.rejectedDevices, device),
      forgetDevice(redis, device),
    ]);
  }
}

/** @param page alternating names and values */
const namesOf = (page: readonly string[]): string[] => page.filter((_, index) => index % 2 === 0);

async function deleteDeadLetters(redis: Redis, shard: number, devices: ReadonlySet<string>): Promise<void> {
  const stream = redisKeys.deadLetters(shard);
  for (let after = '-'; ;) {
    const entries = await redis.xrange(stream, after, '+', 'COUNT', PAGE);
    const last = entries.at(-1);
    if (last === undefined) return;
    const own = entries.filter(([, fields]) =>
      devices.has(parseAdmittedPack(parseDeadLetter(fields).pack)?.device ?? ''),
    );
    if (own.length > 0) await redis.xdel(stream, ...own.map(([id]) => id));
    after = `(${last[0]}`;
  }
}
