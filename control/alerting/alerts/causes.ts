/** Groups stored alerts by outage and by recurrence. Every SQL fragment is about the alert `a`, and `$1` is the actor's zones. */
import type { AlertOutage } from '../../../contracts/api/alert-causes.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { FIRST_GROUPED_CROSSING } from '../../../core/alerts/recurrence.ts';
import type { MuteWindow } from '../../../core/detection/rules/active-hours.ts';
import type { Actor } from '../../actor.ts';
import { tokenNameSql } from '../../identity/tokens/token-names.ts';
import type { DatabaseStore } from '../../stores.ts';
import { loadOutages } from '../outages/list-outages.ts';
import { outageOfAlertSql } from '../outages/stored-outage.ts';
import { mutedUntilField } from '../rules/muted-until.ts';
import { alertVisibleSql, IS_ACKNOWLEDGED_SQL, unixMsSql } from './stored-alert.ts';
import { optionalTokenName, toIsoTimestamp, toIsoTimestampOrNull } from './wire.ts';

const MAX_NAMED_DEVICES = 10;

/** Skips the subquery for the alerts that cannot be in an outage. */
export const OUTAGE_ID_SQL = `CASE WHEN a.rule_kind = 'absence' THEN ${outageOfAlertSql()} END`;

/** Selects the alert that stands for each outage among those that are found: the gravest, and of equals the oldest active one. */
export const outageLeadersSql = (isFound: string): string => `
  SELECT DISTINCT ON (o.id) a.id, a.state, a.severity, a.status, a.headline, o.id AS outage_id
  FROM (SELECT a.*, ${outageOfAlertSql()} AS outage_id FROM alerts a WHERE a.rule_kind = 'absence' AND ${isFound} OFFSET 0) a
  JOIN outages o ON o.id = a.outage_id
  ORDER BY o.id, a.state <> 'active', a.status <> 'Actual', array_position('{${severitySchema.options.join()}}', a.severity),
    CASE WHEN a.state = 'active' THEN a.raised_at END, a.raised_at DESC, a.id`;

/** As `acknowledgementOf` decides it, for the outage `o`. */
export const IS_OUTAGE_ACKNOWLEDGED_SQL = `NOT EXISTS (
  SELECT FROM outage_devices m WHERE m.outage_id = o.id AND ($1::text[] IS NULL OR m.zones && $1) AND NOT EXISTS (
    SELECT FROM jsonb_to_recordset(o.acknowledgements) AS given (zones text[]) WHERE given.zones IS NULL OR given.zones && m.zones))`;

/** SQL condition: the alert is the newest crossing of a recurrence that has not settled, nor given way to a new alarm. */
export const IS_UNSETTLED_SQL = `(a.settles_at > now() AND a.crossing >= ${FIRST_GROUPED_CROSSING} AND NOT EXISTS (
  SELECT FROM alerts next WHERE next.rule_id = a.rule_id AND next.subject = a.subject AND next.raised_at > a.raised_at))`;

const INHERITED_UNTIL_MS = `(a.incident_acknowledged->>'until_us')::float8 / 1000`;

/** SQL condition: the crossing has its recurrence's acknowledgement. That cannot expire once the recurrence is over. */
export const HAS_INHERITED_ACKNOWLEDGEMENT_SQL = `(a.incident_acknowledged IS NOT NULL AND (${INHERITED_UNTIL_MS} >
  ${unixMsSql(`CASE WHEN a.state = 'active' OR a.settles_at > now() THEN now() ELSE a.updated_at END`)}) IS NOT FALSE)`;

export const IS_CAUSE_ACKNOWLEDGED_SQL = `(${IS_ACKNOWLEDGED_SQL} OR ${HAS_INHERITED_ACKNOWLEDGEMENT_SQL})`;

/** SQL condition: the alert `later` is a crossing of the alert's recurrence, from the first grouped one on. */
export const IS_GROUPED_CROSSING_SQL = `later.recurrence_id = coalesce(a.recurrence_id, a.id)
  AND later.crossing >= ${FIRST_GROUPED_CROSSING}`;

/**
 * SQL condition: an escalation was delivered for one of some alerts. One is recorded as soon as it is planned.
 * @param isChosen SQL condition on the alert `e`
 */
export const isEscalatedSql = (
  isChosen: string,
): string => `EXISTS (SELECT FROM deliveries m JOIN alerts e ON e.id = m.alert_id
  WHERE m.purpose = 'escalation' AND m.state = 'delivered' AND ${isChosen})`;

export const isOutageEscalatedSql = (id: string): string =>
  isEscalatedSql(
    `e.subject IN (SELECT device_id FROM outage_devices WHERE outage_id = ${id}) AND ${outageOfAlertSql('e')} = ${id}`,
  );

export const withFewDevices = ({ devices, ...outage }: AlertOutage): AlertOutage => ({
  ...outage,
  devices: devices.filter(({ state }) => state !== 'back').slice(0, MAX_NAMED_DEVICES),
});

interface CauseRow {
  readonly id: string;
  readonly outage: string | null;
  readonly mutes: readonly MuteWindow[] | null;
  readonly is_escalated: boolean;
  readonly recurrence: string | null;
  readonly crossings: number;
  readonly last_id: string;
  readonly last_ended_ms: number | null;
  readonly first_ms: number | null;
  readonly settles_ms: number | null;
  readonly acknowledged: { readonly by: string; readonly at_us?: number; readonly until_us?: number } | null;
  readonly token: string | null;
}

const SELECT_CAUSES = `
  SELECT a.id, member.outage, newest.*,
    (SELECT stored_definition->'mutes' FROM current_rules WHERE id = a.rule_id) AS mutes,
    CASE WHEN member.outage IS NOT NULL THEN ${isOutageEscalatedSql('member.outage')}
      ELSE ${isEscalatedSql('(e.id IN (a.id, a.follows) OR e.recurrence_id = newest.recurrence)')} END AS is_escalated
  FROM alerts a CROSS JOIN LATERAL (SELECT ${OUTAGE_ID_SQL} AS outage OFFSET 0) member
  LEFT JOIN LATERAL (
    SELECT a.recurrence_id AS recurrence, a.crossing AS crossings, ${tokenNameSql(`a.incident_acknowledged->>'by'`)} AS token,
      a.id AS last_id, CASE WHEN a.state <> 'active' THEN ${unixMsSql('a.ended_at')} END AS last_ended_ms,
      (SELECT ${unixMsSql('min(raised_at)')} FROM alerts WHERE a.recurrence_id IN (id, recurrence_id)) AS first_ms,
      CASE WHEN ${IS_UNSETTLED_SQL} THEN ${unixMsSql('a.settles_at')} END AS settles_ms,
      CASE WHEN ${HAS_INHERITED_ACKNOWLEDGEMENT_SQL} THEN a.incident_acknowledged END AS acknowledged
    FROM (SELECT * FROM alerts later WHERE ${IS_GROUPED_CROSSING_SQL} ORDER BY later.crossing DESC LIMIT 1) a) newest ON true
  WHERE a.id = ANY($2) AND ${alertVisibleSql('$1')}`;

/** Adds to each alert its outage or recurrence, and whether it is muted or has escalated. */
export async function withCauses<T extends Alert>(
  stores: DatabaseStore,
  actor: Actor,
  alerts: readonly T[],
): Promise<T[]> {
  if (alerts.length === 0) return [];
  const { rows } = await stores.database.query<CauseRow>(SELECT_CAUSES, [actor.zones, alerts.map(({ id }) => id)]);
  const outageIds = rows.flatMap(({ outage }) => outage ?? []);
  const outages = outageIds.length === 0 ? [] : await loadOutages(stores, actor, 'o.id = ANY($2)', [outageIds]);
  return alerts.map((alert) => {
    const row = rows.find(({ id }) => id === alert.id);
    if (row === undefined) return alert;
    const outage = outages.find(({ id }) => id === row.outage);
    return {
      ...alert,
      ...mutedUntilField(row.mutes ?? [], alert.device?.id),
      ...(row.is_escalated && { escalated: true }),
      ...(outage && { outage: withFewDevices(outage) }),
      ...toRecurrenceFields(row, Date.parse(alert.began_at)),
    };
  });
}

function toRecurrenceFields(row: CauseRow, beganMs: number): Partial<Alert> {
  const { recurrence, crossings, settles_ms: settlesMs, acknowledged } = row;
  if (recurrence === null) return {};
  return {
    recurrence,
    crossings,
    first_crossing_at: toIsoTimestamp(row.first_ms ?? beganMs),
    last_crossing: { id: row.last_id, ended_at: toIsoTimestampOrNull(row.last_ended_ms) },
    ...(settlesMs !== null && { settles_at: toIsoTimestamp(settlesMs) }),
    ...(acknowledged && {
      incident_acknowledged: {
        by: acknowledged.by,
        ...optionalTokenName(row.token),
        at: toIsoTimestamp(acknowledged.at_us === undefined ? beganMs : acknowledged.at_us / 1000),
        until: toIsoTimestampOrNull(acknowledged.until_us === undefined ? null : acknowledged.until_us / 1000),
      },
    }),
  };
}
