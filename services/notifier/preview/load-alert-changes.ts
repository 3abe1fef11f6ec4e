import type { Pool } from 'pg';
import type { AlertChange } from '../../../core/notifications/tracked-alert.ts';

/** Of a long-running alert, only the first transition and these newest ones are read. */
const MAX_TRANSITIONS = 500;

/** A stored alert's transitions, oldest first, as the notifier got them from the stream. */
export async function loadAlertChanges(database: Pool, id: string): Promise<readonly AlertChange[]> {
  const { rows } = await database.query<Pick<AlertChange, 'evidence' | 'position'> & { fields: AlertChange }>(
    `SELECT t.evidence,
       CASE WHEN a.position IS NOT NULL
         THEN json_build_object('lat', ST_Y(a.position::geometry), 'lon', ST_X(a.position::geometry)) END AS position,
       json_strip_nulls(json_build_object(
         'alert_id', a.id, 'rule', a.rule_id, 'rule_kind', coalesce(a.rule_kind, ''), 'subject', a.subject,
         'headline', a.headline, 'status', a.status, 'zones', coalesce(a.zones, '{}'), 'past', a.past,
         'incident', a.incident_id, 'follows', a.follows, 'end_reason', CASE WHEN t.version = a.version THEN a.end_reason END,
         'version', t.version, 'kind', t.kind, 'severity', coalesce(t.severity, a.severity), 'actor', t.actor,
         'note', t.note, 'acknowledged_by', t.acknowledged_by,
         'at_us', extract(epoch FROM t.at) * 1e6, 'decided_us', extract(epoch FROM t.decided_at) * 1e6)) AS fields
     FROM alerts a JOIN alert_transitions t ON t.alert_id = a.id
     WHERE a.id = $1 AND (t.version = 1 OR t.version > a.version - $2) ORDER BY t.version`,
    [id, MAX_TRANSITIONS],
  );
  return rows.map(({ fields, ...columns }) => ({ ...fields, ...columns }));
}
