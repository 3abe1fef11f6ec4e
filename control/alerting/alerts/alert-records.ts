import {
  hasAlertEnded,
  parseLatestAlertRecord,
  type LatestAlertRecord,
} from '../../../contracts/alerts/alert-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Actor } from '../../actor.ts';
import { FIRST_GROUPED_CROSSING } from '../../../core/alerts/recurrence.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { Stores } from '../../stores.ts';

export const isInZones = (alert: Transition, zones: Actor['zones']): boolean =>
  zones === null || alert.zones.some((zone) => zones.includes(zone));

/** Loads the active and recently ended alerts that are visible to the actor, keyed by `<rule>|<subject>`. */
export async function loadAlertRecords(
  redis: Redis,
  { zones }: Pick<Actor, 'zones'>,
): Promise<ReadonlyMap<string, LatestAlertRecord>> {
  const records = new Map<string, LatestAlertRecord>();
  for (const [field, json] of Object.entries(await redis.hgetall(redisKeys.alertRecords))) {
    const record = parseLatestAlertRecord(json);
    if (record === undefined) continue;
    if (isInZones(record.transition, zones)) records.set(field, record);
  }
  return records;
}

export function filterActiveRecords(
  records: ReadonlyMap<string, LatestAlertRecord>,
): readonly (readonly [string, LatestAlertRecord])[] {
  return [...records].filter(([, record]) => !hasAlertEnded(record));
}

/**
 * Returns the latest transitions that an acknowledgement of these alerts applies to: the alerts that are active, and the
 * newest crossing of each grouped recurrence that has not settled.
 */
export async function findAnswerable({ redis, database }: Stores, ids: readonly string[]): Promise<Transition[]> {
  const { rows } = await database.query<{ id: string }>(
    'SELECT DISTINCT recurrence_id AS id FROM alerts WHERE id = ANY($1) AND recurrence_id IS NOT NULL',
    [ids],
  );
  const wanted = new Set([...ids, ...rows.map(({ id }) => id)]);
  return [...(await loadAlertRecords(redis, { zones: null })).values()].flatMap((record) => {
    const { alert_id: id, recurrence = id, crossing = 1, settles_us: settlesUs = 0 } = record.transition;
    const isGrouped = crossing >= FIRST_GROUPED_CROSSING;
    const isOpen = !hasAlertEnded(record) || (isGrouped && Date.now() * 1000 <= settlesUs);
    return isOpen && (wanted.has(id) || (isGrouped && wanted.has(recurrence))) ? [record.transition] : [];
  });
}
