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
  if (ids === undefined) return indexById([...(await readRuleRecords(redis)).values()], parseRuleRecord);
  const [rules, extensions] = await Promise.all([
    readFields(redis, redisKeys.rules, ids),
    readFields(redis, redisKeys.ruleExtensions, ids),
  ]);
  const records = rules.map((json, index) => json && mergeRuleExtensionsJson(json, extensions[index]));
  return indexById(records, parseRuleRecord);
}

/** The JSON of every projected rule, with its extensions, by id. */
export async function readRuleRecords(redis: Redis): Promise<ReadonlyMap<string, string>> {
  const [rules, extensions] = await Promise.all([
    redis.hgetall(redisKeys.rules),
    redis.hgetall(redisKeys.ruleExtensions),
  ]);
  const extensionsById = new Map(Object.entries(extensions));
  return new Map(
    Object.entries(rules).map(([id, json]) => [id, mergeRuleExtensionsJson(json, extensionsById.get(id))]),
  );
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
