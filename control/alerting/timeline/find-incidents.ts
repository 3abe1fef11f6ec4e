/** Finds the incidents of a period. It reads little of each alert, since there can be thousands. */
import type { Pool } from 'pg';
import type { TimelineIncident, TimelineLane } from '../../../contracts/api/alert-timeline.ts';
import type { CapStatus, EndReason } from '../../../core/alerts/alert.ts';
import { byGravity, concernOf } from '../../../core/alerts/concern.ts';
import { isRuleKind } from '../../../core/detection/rules/rule-kinds.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import {
  HAS_INHERITED_ACKNOWLEDGEMENT_SQL,
  IS_GROUPED_CROSSING_SQL,
  IS_UNSETTLED_SQL,
  isEscalatedSql,
  OUTAGE_ID_SQL,
} from '../alerts/causes.ts';
import { inIncidentSql, incidentOrderSql } from '../alerts/incidents.ts';
import {
  ACKNOWLEDGES_SQL,
  alertInZoneSql,
  alertLastsUntilSql,
  alertVisibleSql,
  ENDING_SQL,
  IS_ACKNOWLEDGED_SQL,
  IS_ANSWER_SQL,
  storedEndReasonOf,
  unixMsSql,
  type StoredAlert,
} from '../alerts/stored-alert.ts';
import { OUTSIDE_ALERT_AFFECTS_ZONES_SQL } from '../alerts/warned-alert.ts';
import { toIsoTimestampOrNull } from '../alerts/wire.ts';

const MAX_INCIDENTS = 20_000;
/** Of a longer recurrence, the first alert and this many of the newest are loaded. */
const MAX_LOADED_ALERTS = 100;
/** A condition that began within the period may have raised its alert this much later. */
const MAX_HOLD_MS = DAY_MS;

export interface TimelineScope {
  readonly fromMs: number;
  readonly toMs: number;
  readonly zone: string | undefined;
  readonly status: readonly CapStatus[] | undefined;
  /** Leaves out the alerts of outages, and joins those of a recurrence. */
  readonly isByCause: boolean;
}

export interface FoundIncident extends Pick<
  TimelineIncident,
  'id' | 'headline' | 'state' | 'severity' | 'status' | 'concern' | 'outage' | 'crossings'
> {
  readonly lane: Pick<TimelineLane, 'kind' | 'id' | 'name' | 'site' | 'added_at' | 'devices_hidden' | 'outages'>;
  /** Oldest first. */
  readonly alerts: readonly string[];
  readonly startedMs: number;
  readonly endedMs: number | null;
  /** Set only for an incident about a device that ended for another reason than a recovery. */
  readonly endReason: EndReason | null;
  readonly isUnacknowledged: boolean;
  readonly isEscalated: boolean;
}

interface AlertRow
  extends
    Pick<TimelineIncident, 'id' | 'headline' | 'state' | 'severity' | 'status'>,
    Pick<StoredAlert, 'rule_kind' | 'end_reason' | 'ending'> {
  readonly incident: string;
  readonly rule_id: string;
  readonly device: string | null;
  readonly name: string | null;
  readonly site: string | null;
  readonly added_ms: number | null;
  readonly started_ms: number;
  readonly ended_ms: number | null;
  readonly is_own: boolean;
  /** Null if it has ended, and nobody acknowledged it or withdrew an acknowledgement. */
  readonly is_acknowledged: boolean | null;
  readonly is_escalated: boolean;
  readonly raising_values: Parameters<typeof concernOf>[1] | null;
  readonly recurrence: string | null;
  readonly crossings: number | null;
  readonly is_unsettled: boolean | null;
}

const IS_OWN = alertVisibleSql('$1');
/** As in the list of alerts, a zone filter excludes the public view, whose zones it could reveal. */
const IS_READABLE = `(${IS_OWN} OR ($2::text IS NULL AND ${OUTSIDE_ALERT_AFFECTS_ZONES_SQL}))`;

/** What detection recorded, or the worker measured. A hidden device's excursion stays hidden. */
const STARTED_MS = `least(${unixMsSql('a.raised_at')}, CASE WHEN d.id IS NOT NULL THEN least(
  (a.excursion->>'started_ms')::float8,
  (SELECT (t.evidence->>'since_us')::float8 / 1000 FROM alert_transitions t WHERE t.alert_id = a.id AND t.version = 1)) END)`;

const ENDED_MS = `CASE WHEN a.state = 'active' THEN NULL WHEN a.rule_kind = 'quorum' THEN ${unixMsSql('a.updated_at')}
  ELSE coalesce(
    CASE WHEN d.id IS NOT NULL AND a.state = 'cleared' AND (a.excursion->>'version')::int = a.version
      THEN (a.excursion->>'ended_ms')::float8 END,
    ${unixMsSql('a.ended_at')}) END`;

/** A higher severity clears the alert's acknowledgement. For an ended alert, the last answer still counts, as in its story. */
const IS_ACKNOWLEDGED = `CASE WHEN a.state = 'active' OR a.acknowledged_by IS NOT NULL THEN ${IS_ACKNOWLEDGED_SQL} ELSE (
  SELECT ${ACKNOWLEDGES_SQL} FROM alert_transitions t
  WHERE t.alert_id = a.id AND ${IS_ANSWER_SQL} ORDER BY t.version DESC LIMIT 1) END`;

const RAISING_VALUES = `(SELECT json_agg(json_build_object('metric', reading.metric, 'unit', m.unit))
  FROM alert_transitions t CROSS JOIN jsonb_to_recordset(t.evidence->'readings') AS reading (metric text)
  LEFT JOIN metrics m ON m.device_id = a.subject AND m.name = reading.metric WHERE t.alert_id = a.id AND t.version = 1)`;

/** `scopeParams` supplies $1 to $5. */
export const IS_IN_SCOPE_SQL = `${alertLastsUntilSql('$4')} AND a.raised_at < $5 AND ${IS_READABLE}
  AND ($2::text IS NULL OR ${alertInZoneSql('$2')}) AND ($3::text[] IS NULL OR a.status = ANY($3))`;

export function scopeParams({ zones }: Actor, { fromMs, toMs, zone, status }: TimelineScope): unknown[] {
  return [zones, zone ?? null, status ?? null, new Date(fromMs), new Date(toMs + MAX_HOLD_MS)];
}

const IS_LISTED = `(NOT $6 OR ${OUTAGE_ID_SQL} IS NULL)`;

/** The public view of an earthquake is not grouped, and does not say who responded. */
const SELECT_ALERTS = `
  WITH found AS MATERIALIZED (
    SELECT coalesce(a.incident_id, a.id) AS id FROM alerts a
    WHERE ${IS_IN_SCOPE_SQL} AND ${IS_LISTED}
    GROUP BY 1 ORDER BY bool_or(a.state = 'active') DESC, max(a.raised_at) DESC LIMIT ${MAX_INCIDENTS + 1})
  SELECT CASE WHEN ${IS_OWN} THEN found.id ELSE a.id END AS incident,
    a.id, a.headline, a.state, a.severity, a.status, a.rule_id, d.id AS device, d.name, d.site,
    ${unixMsSql('d.created_at')} AS added_ms, ${STARTED_MS} AS started_ms, ${ENDED_MS} AS ended_ms,
    coalesce(a.rule_kind, 'unknown') AS rule_kind, a.end_reason,
    CASE WHEN a.state = 'cancelled' AND a.end_reason IS NULL THEN ${ENDING_SQL} END AS ending,
    ${IS_OWN} AS is_own, ${IS_OWN} AND ${isEscalatedSql('e.id = a.id')} AS is_escalated,
    CASE WHEN $6 AND ${HAS_INHERITED_ACKNOWLEDGEMENT_SQL} THEN true ELSE ${IS_ACKNOWLEDGED} END AS is_acknowledged,
    CASE WHEN d.id IS NOT NULL AND a.rule_kind <> 'absence' THEN ${RAISING_VALUES} END AS raising_values,
    newest.*, $6 AND ${IS_UNSETTLED_SQL} AS is_unsettled
  FROM found
  -- As plain joins, these compare every pair of rows while the statistics are missing: 56 s for 10,000 incidents.
  CROSS JOIN LATERAL (SELECT * FROM alerts a WHERE ${inIncidentSql('found.id')} OFFSET 0) a
  LEFT JOIN LATERAL (SELECT * FROM devices d
    WHERE d.id = a.subject AND a.rule_kind IS DISTINCT FROM 'quorum' AND ${deviceVisibleSql('$1')} OFFSET 0) d ON true
  LEFT JOIN LATERAL (SELECT later.recurrence_id AS recurrence, later.crossing AS crossings FROM alerts later
    WHERE $6 AND ${IS_GROUPED_CROSSING_SQL} ORDER BY later.crossing DESC LIMIT 1) newest ON true
  WHERE ${IS_READABLE} AND ${IS_LISTED} ORDER BY ${incidentOrderSql('a')}`;

export async function findIncidents(database: Pool, actor: Actor, scope: TimelineScope) {
  const { fromMs, toMs, isByCause } = scope;
  const { rows } = await database.query<AlertRow>(SELECT_ALERTS, [...scopeParams(actor, scope), isByCause]);
  const recurrences = new Map(
    rows.filter((row) => row.recurrence !== null).map((row) => [row.incident, row.recurrence]),
  );
  const found = [...Map.groupBy(rows, ({ incident }) => recurrences.get(incident) ?? incident).values()].flatMap(
    toIncident,
  );
  return {
    incidents: found.filter(({ startedMs, endedMs }) => startedMs < toMs && (endedMs ?? Infinity) >= fromMs),
    isTruncated: new Set(rows.map(({ incident }) => incident)).size > MAX_INCIDENTS,
  };
}

function toIncident(alerts: readonly AlertRow[]): FoundIncident | [] {
  const first = alerts[0];
  const newest = alerts.at(-1);
  if (first === undefined || newest === undefined) return [];
  const { headline, status, device, name, site } = newest;
  const state = newest.is_unsettled === true ? 'active' : newest.state;
  const endedMs = state === 'active' ? null : newest.ended_ms;
  const crossings = alerts.findLast((alert) => alert.crossings !== null)?.crossings ?? undefined;
  const startedMs = Math.min(...alerts.map((alert) => alert.started_ms));
  const worst = alerts.reduce((a, b) => (byGravity(b, a) < 0 ? b : a));
  const isDeviceHidden = device === null && isRuleKind(newest.rule_kind) && newest.rule_kind !== 'quorum';
  const endReason = device !== null || isDeviceHidden ? storedEndReasonOf(newest) : null;
  // The newest crossing has the acknowledgement of a recurrence.
  const answered = crossings === undefined ? alerts.findLast((alert) => alert.is_acknowledged !== null) : newest;
  return {
    id: first.id,
    headline,
    state,
    status,
    severity: worst.severity,
    concern: concernOf(newest.rule_kind, newest.raising_values ?? []),
    crossings,
    lane:
      device === null
        ? {
            kind: 'rule',
            id: newest.rule_id,
            name: headline,
            site: null,
            added_at: null,
            ...(isDeviceHidden && { devices_hidden: true }),
          }
        : { kind: 'device', id: device, name: name ?? device, site, added_at: toIsoTimestampOrNull(newest.added_ms) },
    alerts: [first, ...alerts.slice(1).slice(-MAX_LOADED_ALERTS)].map(({ id }) => id),
    startedMs,
    endedMs: endedMs === null ? null : Math.max(startedMs, endedMs),
    endReason: endReason === 'recovered' ? null : endReason,
    isUnacknowledged: newest.is_own && answered?.is_acknowledged !== true,
    isEscalated: alerts.some((alert) => alert.is_escalated),
  };
}
