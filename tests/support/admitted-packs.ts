import { ADMITTED_PACK_FIELD, parseAdmittedPack, type AdmittedPack } from '../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../contracts/redis/shard.ts';
import type { Reading } from '../../core/telemetry/reading.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { type DevicePack, numberReading, encodePack } from '../../testbed/readings/packs.ts';
import { SHARD_COUNT } from './worker-stores.ts';

/** Readings that make a position. */
export function positionReadings(timeUs: number, lat: number, lon: number, altM?: number): readonly Reading[] {
  return [
    numberReading('lat', timeUs, lat, 'lat'),
    numberReading('lon', timeUs, lon, 'lon'),
    ...(altM === undefined ? [] : [numberReading('alt', timeUs, altM, 'm')]),
  ];
}

/** As the worker reads it from the log. */
export function packOf(pack: DevicePack): AdmittedPack {
  const read = parseAdmittedPack(encodePack(pack));
  if (read === undefined) throw new Error('the pack cannot be read');
  return read;
}

/** Appends to the device's shard what ingest would append; answers the entry's id. */
export function appendPack(redis: Redis, pack: DevicePack): Promise<string> {
  return appendEntry(redis, shardOf(pack.device, SHARD_COUNT), encodePack(pack));
}

/** Appends a pack as if ingest had accepted it at `receivedUs`. */
export function appendBackdatedPack(redis: Redis, pack: DevicePack & { readonly receivedUs: number }): Promise<string> {
  const id = `${Math.floor(pack.receivedUs / 1000)}-*`;
  return appendEntry(redis, shardOf(pack.device, SHARD_COUNT), encodePack(pack), id);
}

export async function appendEntry(redis: Redis, shard: number, json: string, wanted = '*'): Promise<string> {
  const id = await redis.xadd(redisKeys.readings(shard), wanted, ADMITTED_PACK_FIELD, json);
  if (id === null) throw new Error('the entry was not added');
  return id;
}
