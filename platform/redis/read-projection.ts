import { redisKeys } from '../../contracts/redis-keys.ts';
import { parseDeviceRecord, parsePlaceRecord, parseRuleRecord, type DeviceRecord } from '../../contracts/registry.ts';
import type { Rule } from '../../core/detection/rule.ts';
import type { NamedPlace } from '../../core/places/place.ts';
import type { Redis } from './open-redis.ts';

/** Projected rules by id; all of them unless ids are given. */
export async function readRules(redis: Redis, ids?: readonly string[]): Promise<ReadonlyMap<string, Rule>> {
  const values = await (ids === undefined ? redis.hvals(redisKeys.rules) : readFields(redis, redisKeys.rules, ids));
  return indexById(values, parseRuleRecord);
}

export async function readDevices(redis: Redis, ids: readonly string[]): Promise<ReadonlyMap<string, DeviceRecord>> {
  return indexById(await readFields(redis, redisKeys.devices, ids), parseDeviceRecord);
}

/** All named places, in creation order. Limit them to a reader's zones with `visiblePlaces`. */
export async function readNamedPlaces(redis: Redis): Promise<readonly NamedPlace[]> {
  return [...indexById(await redis.hvals(redisKeys.places), parsePlaceRecord).values()].sort((a, b) => a.rank - b.rank);
}

async function readFields(redis: Redis, key: string, ids: readonly string[]): Promise<readonly (string | null)[]> {
  return ids.length === 0 ? [] : await redis.hmget(key, ...new Set(ids));
}

function indexById<T extends { readonly id: string }>(
  values: readonly (string | null)[],
  parse: (json: string) => T,
): ReadonlyMap<string, T> {
  const records = new Map<string, T>();
  for (const json of values) {
    if (json === null) continue;
    try {
      const record = parse(json);
      records.set(record.id, record);
    } catch {
      // Written by a newer version: treated as missing.
    }
  }
  return records;
}
