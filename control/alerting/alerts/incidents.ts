/** Groups stored alerts by incident. An alert that an earlier release stored is an incident of its own. */
import type { Pool } from 'pg';
import { alertStartedAt } from '../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql, SELECT_ALERT_SQL, unixMsSql, type StoredAlert } from './stored-alert.ts';
import { toApiAlerts } from './to-alert-response.ts';
import { toIsoTimestamp } from './wire.ts';

/** An alert ends before its successor does. Event times would not do: a successor can have the same or an earlier one. */
export const incidentOrderSql = (alias: string): string =>
  `(${alias}.state = 'active', ${alias}.updated_at, ${alias}.raised_at, ${alias}.id)`;

/**
 * SQL condition: no later alert of the incident stands in for the alert `a`. Nothing stands in for an active alert.
 * @param isFound SQL condition on an alert `a`, which the later one must meet
 * @param isVisible likewise, for both: the public view of an earthquake is not grouped
 */
export const newestOfIncidentSql = (isFound: string, isVisible: string): string => `NOT EXISTS (
  SELECT FROM (SELECT a.* FROM alerts a WHERE a.follows IS NOT NULL AND ${isFound} AND ${isVisible}) later
  WHERE later.incident_id = coalesce(a.incident_id, a.id) AND ${incidentOrderSql('later')} > ${incidentOrderSql('a')}
    AND a.state <> 'active' AND ${isVisible})`;

/** SQL condition: the alert `a` belongs to the incident with this id. */
export const inIncidentSql = (id: string): string =>
  `(a.id = ${id} OR (a.incident_id = ${id} AND a.follows IS NOT NULL))`;

interface FirstAlert extends StoredAlert {
  /** The listed alert. */
  readonly newest: string;
  readonly alerts: number;
  /** When the person who holds the listed alert's acknowledgement first gave it. */
  readonly first_acknowledged_ms: number | null;
}

/** The first visible alert of each incident. $1 is the actor's zones, and $2 the ids of the listed alerts. */
const SELECT_FIRST_ALERTS = `
  SELECT stored.*, listed.id AS newest, members.alerts, members.first_acknowledged_ms
  FROM alerts listed
  CROSS JOIN LATERAL (
    SELECT (array_agg(a.id ORDER BY a.follows IS NOT NULL, a.raised_at, a.id))[1] AS first_id, count(*)::int AS alerts,
      ${unixMsSql('min(a.acknowledged_at) FILTER (WHERE a.acknowledged_by = listed.acknowledged_by)')} AS first_acknowledged_ms
    FROM alerts a WHERE ${inIncidentSql('listed.incident_id')} AND ${alertVisibleSql('$1')}) members
  CROSS JOIN LATERAL (${SELECT_ALERT_SQL} WHERE a.id = members.first_id) stored
  WHERE listed.id = ANY($2)`;

/** Converts the newest alerts of incidents to their API form, and adds what their earlier alerts know. */
export async function toApiIncidents(database: Pool, actor: Actor, newest: readonly StoredAlert[]): Promise<Alert[]> {
  const continued = newest.filter(({ id, incident_id: incident }) => (incident ?? id) !== id).map(({ id }) => id);
  const firsts =
    continued.length === 0
      ? []
      : (await database.query<FirstAlert>(SELECT_FIRST_ALERTS, [actor.zones, continued])).rows;
  const alerts = await toApiAlerts(database, actor, [...newest, ...firsts]);
  const startOf = new Map(alerts.map((alert) => [alert.id, alertStartedAt(alert)]));
  return alerts.slice(0, newest.length).map((alert) => {
    const first = firsts.find((each) => each.newest === alert.id);
    const startsMs = [alert.id, first?.id ?? alert.id].map((id) => Date.parse(startOf.get(id) ?? alert.began_at));
    const acknowledgedMs = first?.first_acknowledged_ms ?? undefined;
    const acknowledgedAt = acknowledgedMs === undefined ? {} : { at: toIsoTimestamp(acknowledgedMs) };
    return {
      ...alert,
      acknowledged: alert.acknowledged && { ...alert.acknowledged, ...acknowledgedAt },
      incident_started_at: toIsoTimestamp(Math.min(...startsMs)),
      incident_alerts: first?.alerts ?? 1,
    };
  });
}
