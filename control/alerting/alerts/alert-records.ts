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

const isGrouped = ({ crossing = 1 }: Transition): boolean => crossing >= FIRST_GROUPED_CROSSING;

/** Whether the alert is active, or the newest crossing of a grouped recurrence that has not settled. */
export const isAnswerable = (record: LatestAlertRecord): boolean =>
  !hasAlertEnded(record) || (isGrouped(record.transition) && Date.now() * 1000 <= (record.transition.settles_us ?? 0));

/** The ids by which an acknowledgement reaches this alert: its own, its incident's and its grouped recurrence's. */
export function answeredIdsOf(transition: Transition): readonly string[] {
  const { alert_id: id, incident = id, recurrence = id } = transition;
  return [id, incident, isGrouped(transition) ? recurrence : id];
}

export function currentAcknowledgementOf(alert: Transition): Transition['incident_acknowledged'] {
  const { acknowledged_by: by, acknowledged_until_us: untilUs } = alert;
  const own = by === undefined ? undefined : { by, until_us: untilUs };
  return [own, alert.incident_acknowledged].find((each) => each && (each.until_us ?? Infinity) > Date.now() * 1000);
}

/** Returns the latest transitions that an acknowledgement of these alerts applies to, also after a handover or maintenance. */
export async function findAnswerable({ redis, database }: Stores, ids: readonly string[]): Promise<Transition[]> {
  const { rows } = await database.query<{ id: string }>(
    'SELECT DISTINCT unnest(ARRAY[recurrence_id, incident_id]) AS id FROM alerts WHERE id = ANY($1)',
    [ids],
  );
  const wanted = new Set([...ids, ...rows.map(({ id }) => id)]);
  return [...(await loadAlertRecords(redis, { zones: null })).values()]
    .filter((record) => isAnswerable(record) && answeredIdsOf(record.transition).some((id) => wanted.has(id)))
    .map(({ transition }) => transition);
}
