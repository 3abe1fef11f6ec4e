import type { Pool } from 'pg';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { EndReason, Evidence } from '../../../core/alerts/alert.ts';
import { endReasonOf } from '../../../core/alerts/end-cause.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, type OperationError } from '../../outcome.ts';
import { ALERT_RULE_SQL } from '../rules/rule-extensions.ts';
import { tokenNameSql } from '../../identity/tokens/token-names.ts';

/** What stored readings add to an alert. It is saved in `alerts.excursion`, and so outlives the readings. */
export interface MeasuredExcursion {
  /** The version of the alert that was measured. */
  readonly version: number;
  readonly started_ms: number;
  /** The last reading before the start, if a gap in the readings separates them. */
  readonly started_after_ms?: number | undefined;
  readonly ended_ms: number | null;
  /** The last reading before the recovery, if a gap in the readings separates them. */
  readonly ended_after_ms?: number | undefined;
  readonly is_boolean: boolean;
  readonly peak: { readonly metric: string; readonly value: number; readonly at_ms: number } | null;
}

/** An alert row from PostgreSQL. Times are Unix milliseconds. */
export interface StoredAlert extends Pick<Alert, 'id' | 'version' | 'state' | 'severity' | 'status' | 'headline'> {
  readonly past?: boolean | undefined;
  readonly rule_id: string;
  readonly rule_kind: string;
  /** The rule definition when the alert was raised, possibly from another release; null if it is no longer known. */
  readonly rule: unknown;
  readonly subject: string;
  readonly lat: number | null;
  readonly lon: number | null;
  /** The position is that of a device in another zone, rounded to 0.1°. */
  readonly is_coarse: boolean;
  /** The alert is in none of the actor's zones. */
  readonly is_outside?: boolean;
  readonly zones: readonly NamedRef[];
  readonly began_ms: number;
  /** Start time in microseconds, used as the pagination key. */
  readonly began_us: string;
  readonly raised_ms: number;
  readonly updated_ms: number;
  readonly ended_ms: number | null;
  readonly acknowledged_by: string | null;
  readonly acknowledged_ms: number | null;
  readonly until_ms: number | null;
  readonly cause: string | null;
  readonly cause_by: string | null;
  /** Names of the API tokens in `acknowledged_by` and `cause_by`. */
  readonly acknowledged_token?: string | null;
  readonly cause_token?: string | null;
  readonly cause_ms: number | null;
  /**
   * Progress of saving the waveforms: `due` (none yet), `begun` (pre-event part) or `kept` (complete). Null for alerts
   * that predate this feature.
   */
  readonly copied: 'due' | 'begun' | 'kept' | null;
  readonly delay: { readonly devices: readonly string[]; readonly s: number } | null;
  /** Evidence of the latest transition that has readings. */
  readonly evidence: Evidence;
  /** Evidence of the transition that raised a single-device alert. */
  readonly raise_evidence?: Evidence | null | undefined;
  readonly excursion?: MeasuredExcursion | null | undefined;
  /** The worker will not measure the excursion again. */
  readonly is_excursion_final?: boolean;
  /** The incident's first alert, and why this one ended. Null if an earlier release stored the row. */
  readonly incident_id?: string | null | undefined;
  readonly end_reason?: EndReason | null | undefined;
  /** The incident's previous alert. */
  readonly follows?: string | null | undefined;
  /** The transition that ended the alert, without `readings`, `shaking` and `warning_history`. */
  readonly ending?: {
    readonly actor: string;
    readonly note: string | null;
    readonly evidence: Omit<Evidence, 'readings'>;
  } | null;
  /** Id of the alert that took this one over. */
  readonly replaced_by?: string | null;
}

/** Null while the alert is active, and if its end is hidden from the reader. */
export function storedEndReasonOf(alert: Pick<StoredAlert, 'state' | 'rule_kind' | 'end_reason' | 'ending'>) {
  const { state, rule_kind: ruleKind, end_reason: recorded, ending } = alert;
  if (state === 'active') return null;
  return ending
    ? endReasonOf({ ...ending, kind: state, rule_kind: ruleKind, end_reason: recorded })
    : (recorded ?? null);
}

/**
 * SQL expression for the id of the alert that a raise took over, for releases before 0.7.0, which record only its rule.
 * Each argument is an SQL expression.
 */
export const takenOverAlertSql = (subject: string, rule: string, raisedAt: string): string => `(
  SELECT old.id FROM alerts old WHERE old.subject = ${subject} AND old.rule_id = ${rule} AND NOT old.past
    AND old.raised_at < ${raisedAt} - interval '1 ms' ORDER BY old.raised_at DESC LIMIT 1)`;

/** SQL expression that converts a timestamp to Unix milliseconds. */
export const unixMsSql = (column: string): string => `extract(epoch FROM ${column})::float8 * 1000`;

/** SQL expression for an alert's zones, derived from its position if none were stored. */
const ZONES = `coalesce(a.zones, ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, a.position::geometry)))`;

/** SQL condition: the alert `a` is in the given zone. */
export const alertInZoneSql = (parameter: string): string => `${parameter} = ANY(${ZONES})`;

/**
 * SQL condition: the alert `a` is visible to the actor.
 * @param parameter placeholder of the actor's zones, such as `$1`
 */
export const alertVisibleSql = (parameter: string): string =>
  `(${parameter}::text[] IS NULL OR ${ZONES} && ${parameter}::text[])`;

/**
 * SQL condition: the alert `a` had not ended before this time.
 * @param parameter placeholder of a timestamp
 */
export const alertLastsUntilSql = (parameter: string): string => `(a.state = 'active' OR a.ended_at >= ${parameter})`;

/** SQL condition: the alert `a` has an acknowledgement that has not expired. */
export const IS_ACKNOWLEDGED_SQL = `(a.acknowledged_by IS NOT NULL
  AND (a.state <> 'active' OR a.acknowledged_until IS NULL OR a.acknowledged_until > now()))`;

/** SQL condition: in the transition `t`, an operator acknowledges the alert or withdraws an acknowledgement. */
export const IS_ANSWER_SQL = `t.kind = 'updated' AND t.actor LIKE 'operator:%'`;
/** SQL condition: the transition `t` acknowledges the alert. */
export const ACKNOWLEDGES_SQL = `${IS_ANSWER_SQL} AND (t.severity IS NULL OR t.acknowledged_by IS NOT NULL)`;

/**
 * Positions that may be those of a device outside the actor's zones: a quorum alert without an estimated epicentre is at
 * its first triggered station, and a single-device alert follows its device.
 */
const IS_COARSE = `(($1::text[] IS NOT NULL AND a.rule_kind <> 'geofence' AND first.evidence->'origin' IS NULL AND NOT EXISTS (
  SELECT FROM (SELECT a.position, (SELECT site FROM devices WHERE id = a.subject) AS site) located
  WHERE ${deviceVisibleSql('$1', 'located')})) IS TRUE)`;

const coordinate = (axis: 'ST_X' | 'ST_Y'): string =>
  `CASE WHEN ${IS_COARSE} THEN round(${axis}(a.position::geometry)::numeric, 1)::float8 ELSE ${axis}(a.position::geometry) END`;

/** Earlier releases store a quorum's origin time as its end. */
const ENDED_AT = `CASE WHEN a.ended_at IS NOT NULL AND coalesce(a.rule_kind, r.kind) = 'quorum' THEN a.updated_at ELSE a.ended_at END`;

/** SQL expression for the `ending` of the alert `a`, which must have ended. */
export const ENDING_SQL = `(
  SELECT json_build_object('actor', t.actor, 'note', t.note, 'evidence', t.evidence - '{shaking,warning_history,readings}'::text[])
  FROM alert_transitions t WHERE t.alert_id = a.id AND t.version = a.version)`;

/** Selects `StoredAlert` rows. $1 is the actor's zones; other zones are omitted. */
export const SELECT_ALERT_SQL = `
  SELECT a.id, a.version, a.state, a.severity, a.status, a.headline, a.rule_id, a.subject, a.past,
    coalesce(a.rule_kind, r.kind, 'unknown') AS rule_kind, ${ALERT_RULE_SQL} AS rule,
    ${coordinate('ST_Y')} AS lat, ${coordinate('ST_X')} AS lon, ${IS_COARSE} AS is_coarse,
    NOT ${alertVisibleSql('$1')} AS is_outside,
    (SELECT coalesce(json_agg(json_build_object('id', z.id, 'name', z.name) ORDER BY z.id), '[]') FROM zones z
     WHERE z.id = ANY(${ZONES}) AND ($1::text[] IS NULL OR z.id = ANY($1))) AS zones,
    ${unixMsSql('a.raised_at')} AS began_ms, (extract(epoch FROM a.raised_at) * 1000000)::bigint::text AS began_us,
    ${unixMsSql('coalesce(first.decided_at, a.raised_at)')} AS raised_ms,
    ${unixMsSql('a.updated_at')} AS updated_ms, ${unixMsSql(ENDED_AT)} AS ended_ms,
    CASE WHEN ${IS_ACKNOWLEDGED_SQL} THEN a.acknowledged_by END AS acknowledged_by,
    ${unixMsSql('a.acknowledged_at')} AS acknowledged_ms, ${unixMsSql('a.acknowledged_until')} AS until_ms,
    ${tokenNameSql('a.acknowledged_by')} AS acknowledged_token, ${tokenNameSql('a.cause_by')} AS cause_token,
    a.cause, a.cause_by, ${unixMsSql('a.cause_at')} AS cause_ms, a.evidence AS copied, a.delay, newest.evidence,
    CASE WHEN coalesce(a.rule_kind, r.kind) <> 'quorum' THEN first.evidence END AS raise_evidence,
    a.excursion, a.excursion_due_at IS NULL AS is_excursion_final,
    a.incident_id, a.end_reason,
    coalesce(a.follows::text, first.evidence->'continues'->>'alert', CASE WHEN first.evidence ? 'replaces' THEN
      ${takenOverAlertSql('a.subject', `first.evidence->>'replaces'`, 'a.raised_at')}::text END) AS follows,
    CASE WHEN a.state <> 'active' THEN ${ENDING_SQL} END AS ending,
    CASE WHEN a.state = 'cancelled' THEN
      (SELECT n.id FROM alert_transitions t JOIN alerts n ON n.subject = a.subject AND n.rule_id = t.evidence->>'replaced_by'
       WHERE t.alert_id = a.id AND t.version = a.version AND NOT n.past
         AND (n.follows = a.id OR n.raised_at <= greatest(t.at, t.decided_at))
       ORDER BY n.follows IS DISTINCT FROM a.id, n.raised_at DESC LIMIT 1) END AS replaced_by
  FROM alerts a
  LEFT JOIN alert_transitions first ON first.alert_id = a.id AND first.version = 1
  JOIN LATERAL (
    SELECT t.evidence FROM alert_transitions t WHERE t.alert_id = a.id
    ORDER BY jsonb_array_length(t.evidence->'readings') > 0 DESC, t.version DESC LIMIT 1) newest ON true
  LEFT JOIN rules r ON r.id = a.rule_id AND r.version = (newest.evidence->>'rule_version')::integer`;

export const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/**
 * Returns undefined if the alert is missing or hidden from the actor.
 * @param isVisible SQL condition; `$1` is the actor's zones
 */
export async function findStoredAlert(
  database: Pool,
  { zones }: Pick<Actor, 'zones'>,
  id: string,
  isVisible = alertVisibleSql('$1'),
): Promise<StoredAlert | undefined> {
  if (!UUID.test(id)) return undefined;
  const { rows } = await database.query<StoredAlert>(`${SELECT_ALERT_SQL} WHERE a.id = $2 AND ${isVisible}`, [
    zones,
    id,
  ]);
  return rows[0];
}

export const alertNotFound = (id: string): { readonly ok: false; readonly error: OperationError } =>
  errorOutcome('not-found', `no alert has the id ${id}`);

/** The actor's name as stored on alerts and comments: a username, or `token:<id>`. */
export const authorNameOf = ({ name }: Pick<Actor, 'name'>): string => name.replace(/^operator:/, '');
