import {
  hasAlertEnded,
  parseLatestAlertRecord,
  type LatestAlertRecord,
} from '../../../contracts/alerts/alert-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Actor } from '../../actor.ts';

/** Loads the active and recently ended alerts that are visible to the actor, keyed by `<rule>|<subject>`. */
export async function loadAlertRecords(
  redis: Redis,
  { zones }: Pick<Actor, 'zones'>,
): Promise<ReadonlyMap<string, LatestAlertRecord>> {
  const records = new Map<string, LatestAlertRecord>();
  for (const [field, json] of Object.entries(await redis.hgetall(redisKeys.alertRecords))) {
    const record = parseLatestAlertRecord(json);
    if (record === undefined) continue;
    if (zones === null || record.transition.zones.some((zone) => zones.includes(zone))) records.set(field, record);
  }
  return records;
}

export function filterActiveRecords(
  records: ReadonlyMap<string, LatestAlertRecord>,
): readonly (readonly [string, LatestAlertRecord])[] {
  return [...records].filter(([, record]) => !hasAlertEnded(record));
}
