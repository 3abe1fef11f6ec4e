import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import {
  parseDeviceRecord,
  parsePlaceRecord,
  parseRuleRecord,
  type DeviceRecord,
} from '../../contracts/redis/registry.ts';
import { mergeRuleExtensionsJson } from '../../contracts/redis/rule-extensions.ts';
import type { Rule } from '../../core/detection/rules/rule.ts';
import type { NamedPlace } from '../../core/places/place.ts';
import type { Redis } from './open-redis.ts';

/** Projected rules by id; all of them unless ids are given. */
export async function readRules(redis: Redis, ids?: readonly string[]): Promise<ReadonlyMap<string, Rule>> {
  return indexById([...(await readRuleRecords(redis, ids)).values()], parseRuleRecord);
}

/** The JSON of projected rules, with their extensions, by id; of all of them unless ids are given. */
export async function readRuleRecords(redis: Redis, ids?: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const read = async (key: string): Promise<ReadonlyMap<string, string>> => {
    if (ids === undefined) return new Map(Object.entries(await redis.hgetall(key)));
    const values = await readFields(redis, key, ids);
    return new Map([...new Set(ids)].flatMap((id, index) => (values[index] ? [[id, values[index]]] : [])));
  };
  const [rules, extensions] = await Promise.all([read(redisKeys.rules), read(redisKeys.ruleExtensions)]);
  return new Map([...rules].map(([id, json]) => [id, mergeRuleExtensionsJson(json, extensions.get(id))]));
}

export async function readDevices(redis: Redis, ids: readonly string[]): Promise<ReadonlyMap<string, DeviceRecord>> {
  return indexById(await readFields(redis, redisKeys.devices, ids), parseDeviceRecord);
}

/** All named places, in creation order. Limit them to a reader's zones with `filterPlacesByZones`. */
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
