import type { Pool } from 'pg';
import { unixMsSql } from '../../../control/alerting/alerts/stored-alert.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import { isStateUpdate, isResend, type Delivery } from '../../../core/notifications/delivery.ts';
import type { AlertNotificationState, RouteNotificationState } from '../../../core/notifications/notification-log.ts';
import type { AlertChange } from '../../../core/notifications/tracked-alert.ts';
import type { DeliveryDetails } from './history-entry.ts';

/** What PostgreSQL knows of one alert, whichever release wrote it. */
export interface StoredDeliveryHistory {
  readonly alert: string;
  /** The alert's transitions, oldest first; empty if it is not stored. */
  readonly changes: readonly AlertChange[];
  readonly isActive: boolean;
  readonly deliveries: readonly Delivery[];
  readonly progress: AlertNotificationState;
}

type DeliveryRow = Omit<Delivery, keyof DeliveryDetails | 'note' | 'route' | 'insteadOf'> &
  Partial<Pick<Delivery, 'note' | 'route' | 'insteadOf'>> & {
    readonly about?: Partial<DeliveryDetails>;
    readonly createdMs: number;
  };

const usOf = (column: string): string => `round(extract(epoch FROM ${column}) * 1000000)`;
const roundedMsOf = (column: string): string => `round(${unixMsSql(column)})`;

/** Selects an alert's first transition of each severity, its operator actions and its last 20 versions. */
const SELECT_CHANGES = `
  SELECT json_strip_nulls(json_build_object(
    'alert_id', a.id, 'rule', a.rule_id, 'rule_kind', coalesce(a.rule_kind, 'unknown'), 'subject', a.subject, 'version', t.version,
    'kind', t.kind, 'severity', coalesce(t.severity, a.severity), 'status', a.status, 'headline', a.headline, 'actor', t.actor,
    'at_us', ${usOf('t.at')}, 'decided_us', ${usOf('t.decided_at')}, 'acknowledged_by', t.acknowledged_by,
    'acknowledged_until_us', CASE WHEN t.acknowledged_by IS NOT NULL THEN ${usOf('a.acknowledged_until')} END,
    'incident', a.incident_id, 'follows', a.follows, 'end_reason', CASE WHEN t.version = a.version THEN a.end_reason END,
    'past', nullif(a.past, false), 'note', t.note, 'zones', coalesce(a.zones, '{}'), 'evidence', t.evidence)) AS change,
    CASE WHEN a.position IS NOT NULL THEN json_build_object('lat', ST_Y(a.position::geometry), 'lon', ST_X(a.position::geometry)) END AS position
  FROM alerts a, LATERAL (
    SELECT *, min(version) OVER (PARTITION BY severity) AS first_of_severity FROM alert_transitions WHERE alert_id = a.id) t
  WHERE a.id = ANY($1) AND (t.version = t.first_of_severity OR t.actor <> 'detection' OR t.version > a.version - 20)
  ORDER BY a.raised_at, a.id, t.version`;

const SELECT_DELIVERIES = `
  SELECT json_strip_nulls(json_build_object(
    'id', id, 'alert', alert_id, 'route', route_id, 'channel', channel_id, 'recipient', recipient, 'purpose', purpose,
    'version', alert_version, 'kind', kind, 'severity', severity, 'fallbacks', next_channels, 'insteadOf', instead_of,
    'state', state, 'note', reason, 'attempts', attempts, 'groupId', told_as, 'about', about,
    'createdMs', ${roundedMsOf('created_at')}, 'dueMs', ${roundedMsOf('wanted_at')},
    'doneMs', ${roundedMsOf('done_at')}, 'repeatedMs', ${roundedMsOf('repeated_at')})) AS delivery
  FROM deliveries WHERE alert_id = ANY($1) AND (state <> 'skipped' OR attempts > 0 OR about ?| '{isCovered,coveredBy}')
  ORDER BY alert_version, wanted_at, id`;

/** Alerts that are active, have waiting deliveries, or ended within the last day without an end notification. */
export async function findAlertIdsToReconcile(database: Pool): Promise<readonly string[]> {
  const { rows } = await database.query<{ id: string }>(
    `SELECT id FROM alerts WHERE state = 'active'
     UNION SELECT alert_id FROM deliveries WHERE state = 'waiting' AND alert_id IS NOT NULL
     UNION SELECT id FROM alerts a WHERE state <> 'active' AND updated_at > now() - interval '1 day'
       AND (SELECT NOT bool_or(kind IN ('cleared', 'cancelled')) FROM deliveries WHERE alert_id = a.id)`,
  );
  return rows.map(({ id }) => id);
}

/** Alerts with a waiting delivery from elsewhere: a resend, or one planned by an earlier release. */
export async function findAlertIdsWithUnqueuedDeliveries(database: Pool): Promise<readonly string[]> {
  const { rows } = await database.query<{ id: string }>(
    `SELECT DISTINCT alert_id AS id FROM deliveries WHERE state = 'waiting' AND queued_at IS NULL AND alert_id IS NOT NULL`,
  );
  return rows.map(({ id }) => id);
}

/** Skips the waiting deliveries of alerts that exist in neither Redis nor PostgreSQL. */
export async function skipOrphanedDeliveries(database: Pool, alertIds: readonly string[]): Promise<void> {
  if (alertIds.length === 0) return;
  await database.query(
    `UPDATE deliveries SET state = 'skipped', reason = 'the alert no longer exists', queued_at = NULL, done_at = now()
     WHERE alert_id = ANY($1) AND state = 'waiting' AND created_at < now() - interval '1 minute'`,
    [alertIds],
  );
}

export async function readDeliveryHistories(
  database: Pool,
  ids: readonly string[],
  routes: ReadonlyMap<string, StoredRoute>,
): Promise<readonly StoredDeliveryHistory[]> {
  const changes = new Map(ids.map((id): [string, AlertChange[]] => [id, []]));
  const deliveries = new Map(ids.map((id): [string, DeliveryRow[]] => [id, []]));
  const stored = await database.query<{ change: AlertChange; position: AlertChange['position'] }>(SELECT_CHANGES, [
    ids,
  ]);
  for (const { change, position } of stored.rows) changes.get(change.alert_id)?.push({ ...change, position });
  const { rows } = await database.query<{ delivery: DeliveryRow }>(SELECT_DELIVERIES, [ids]);
  for (const { delivery } of rows) deliveries.get(delivery.alert)?.push(delivery);
  return [...changes].map(([alert, all]) => toHistory(alert, all, deliveries.get(alert) ?? [], routes));
}

function toHistory(
  alert: string,
  changes: readonly AlertChange[],
  rows: readonly DeliveryRow[],
  routes: ReadonlyMap<string, StoredRoute>,
): StoredDeliveryHistory {
  const last = changes.at(-1);
  const isActive = last?.kind === 'raised' || last?.kind === 'updated';
  const steps = new Map<string, number>();
  const progress = new Map<string, RouteNotificationState>();
  const deliveries = rows.map((row) => {
    const key = JSON.stringify([row.route, row.channel, row.recipient, row.purpose, row.version]);
    steps.set(key, isStateUpdate(row) ? 0 : (steps.get(key) ?? -1) + 1);
    const delivery = toDelivery(row, steps.get(key) ?? 0, last?.status ?? 'Actual');
    const { route, version, purpose, state, dueMs } = delivery;
    if (route === null) return delivery;
    const known = progress.get(route) ?? {
      version,
      sinceMs: row.createdMs,
      reach: routes.has(route) ? (routes.get(route)?.reach ?? null) : [],
    };
    const isHeld = purpose === 'summary' && state === 'waiting';
    progress.set(
      route,
      isStateUpdate(row) && delivery.cause === undefined
        ? { ...known, grouping: { version, untilMs: isHeld ? dueMs : null } }
        : known,
    );
    return delivery;
  });
  // A route that has finished with an ended alert must not restart, for example because one message is resent.
  const isOpen = (route: string): boolean =>
    last === undefined ||
    isActive ||
    deliveries.some(
      (each) => each.route === route && each.state === 'waiting' && isStateUpdate(each) && !isResend(each),
    );
  const open = Object.fromEntries([...progress].filter(([route]) => isOpen(route)));
  return { alert, changes, isActive, deliveries, progress: { evaluated: last?.version ?? 0, routes: open } };
}

/** Rows from release 0.2.0 lack details, so defaults match its behaviour. Imported retries are due now. */
function toDelivery(row: DeliveryRow, step: number, status: Delivery['status']): Delivery {
  const { about, createdMs: _createdMs, route = null, note = null, insteadOf = null, ...columns } = row;
  const { purpose, kind, state, attempts, version } = columns;
  const reasons = { raised: 'raised', updated: 'updated', cleared: 'resolved', cancelled: 'cancelled' } as const;
  const isDelivered = state === 'delivered';
  return {
    ...columns,
    route,
    note,
    insteadOf,
    step,
    status,
    reason: purpose === 'escalation' || purpose === 'reminder' ? purpose : reasons[kind],
    lastAttempt: attempts > 0 ? { atMs: columns.doneMs ?? columns.dueMs, tookMs: 0 } : undefined,
    isCovered: note === 'another channel has told it' || undefined,
    ...about,
    sentVersion: about?.sentVersion ?? (attempts > 0 ? version : undefined),
    arrived: isDelivered ? 'yes' : about?.arrived,
  };
}
