import type { Pool } from 'pg';
import type { Alert, Excursion, FormulaExcursion } from '../../../contracts/api/alerts.ts';
import type { ReportAction, ReportExcursion } from '../../../contracts/api/records.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { isSeverityAtLeast } from '../../../core/notifications/route-match.ts';
import { successResult } from '../../../core/result.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import type { Actor } from '../../actor.ts';
import { IS_GROUPED_CROSSING_SQL, OUTAGE_ID_SQL } from '../../alerting/alerts/causes.ts';
import { alertVisibleSql, SELECT_ALERT_SQL, type StoredAlert } from '../../alerting/alerts/stored-alert.ts';
import { outageOfAlertSql } from '../../alerting/outages/stored-outage.ts';
import { toApiAlerts } from '../../alerting/alerts/to-alert-response.ts';
import { runThrottled } from '../../alerting/backtest/database-budget.ts';
import { outlineExcursion } from '../../alerting/excursions/excursion.ts';
import { tokenNameSql } from '../../identity/tokens/token-names.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { knownUntilMs, type AlertExcursion } from './alert-excursion.ts';
import { joinExcursions, type JoinedExcursion } from './join-excursions.ts';
import { budgetOf } from './select-series.ts';

const MAX_ALERTS = 2000;
/** `toApiAlerts` measures at most this many excursions that the worker has not saved. */
const ALERTS_PER_STATEMENT = 10;

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A device's alerts about its readings, or those about the results of its formulas. They never share an excursion. */
interface AlertSelection {
  readonly device: string;
  readonly isFormula: boolean;
}

/** Lists a device's excursions that overlap the period, each as a whole, with what people did about them. */
export async function listExcursions(
  database: Pool,
  actor: Actor,
  device: string,
  period: Period,
): Promise<Outcome<ReportExcursion[]>> {
  const ofReadings = await listSelected(database, actor, { device, isFormula: false }, period);
  if (!ofReadings.ok) return ofReadings;
  const ofFormulas = await listSelected(database, actor, { device, isFormula: true }, period);
  if (!ofFormulas.ok) return ofFormulas;
  const all = [...ofReadings.value, ...ofFormulas.value];
  return successResult(all.sort((a, b) => Date.parse(a.started_at) - Date.parse(b.started_at)));
}

async function listSelected(
  database: Pool,
  actor: Actor,
  selection: AlertSelection,
  period: Period,
): Promise<Outcome<ReportExcursion[]>> {
  const { device } = selection;
  // A rule with a hold time raises its alert after the excursion has started, so look beyond the end of the period.
  let searched = { fromMs: period.fromMs, toMs: period.toMs + DAY_MS };
  const found = await findAlerts(database, actor, selection, searched);
  if (found.filter(({ is_within: isWithin }) => isWithin).length > MAX_ALERTS) {
    return fieldErrorOutcome('to', `includes more than ${MAX_ALERTS} alerts of ${device}: choose a shorter period`);
  }
  const alerts: AlertExcursion[] = [];
  const seen = new Set<string>();
  let listed: JoinedExcursion[] = [];
  let ids = found.map(({ id }) => id);
  // An excursion that reaches outside the searched span can have further alerts there.
  while (ids.length > 0) {
    for (const id of ids) seen.add(id);
    for (let first = 0; first < ids.length; first += ALERTS_PER_STATEMENT) {
      const batch = ids.slice(first, first + ALERTS_PER_STATEMENT);
      alerts.push(...(await runThrottled(budgetOf(database), () => loadExcursions(database, actor, batch))));
    }
    listed = (await joinExcursions(database, device, alerts)).filter((each) => overlaps(each, period));
    const fromMs = Math.min(searched.fromMs, ...listed.map(({ excursion }) => Date.parse(excursion.started_at)));
    const toMs = Math.max(searched.toMs, ...listed.map(({ excursion }) => knownUntilMs(excursion)));
    if (fromMs === searched.fromMs && toMs === searched.toMs) break;
    searched = { fromMs, toMs };
    const related = await findAlerts(
      database,
      actor,
      selection,
      searched,
      listed.flatMap((each) => each.alerts),
    );
    ids = related.map(({ id }) => id).filter((id) => !seen.has(id));
  }
  return successResult(listed.map(({ excursion }) => excursion));
}

const overlaps = ({ excursion, alerts }: JoinedExcursion, { fromMs, toMs }: Period): boolean =>
  Date.parse(excursion.started_at) < toMs &&
  (knownUntilMs(excursion) >= fromMs || alerts.some(({ endedMs }) => endedMs >= fromMs));

/**
 * Finds the alerts within a span, and each rule's nearest one on either side, whose excursion may reach into it.
 * @param relatedTo limits those within the span to the rules and metrics of these alerts
 */
async function findAlerts(
  database: Pool,
  actor: Actor,
  { device, isFormula }: AlertSelection,
  { fromMs, toMs }: Period,
  relatedTo?: readonly AlertExcursion[],
) {
  const { rows } = await database.query<{ id: string; is_within: boolean }>(
    `WITH own AS (
       SELECT a.id, a.rule_id, a.raised_at, a.ended_at, a.raised_at >= to_timestamp($4::float8) AS is_later,
         coalesce(a.ended_at < to_timestamp($3::float8), false) AS is_earlier
       FROM alerts a WHERE a.subject = $2 AND a.rule_kind IS DISTINCT FROM 'quorum'
         AND (a.rule_kind IS NOT DISTINCT FROM 'formula') = $7 AND ${alertVisibleSql('$1')})
     (SELECT id, true AS is_within FROM own WHERE NOT is_earlier AND NOT is_later
        AND ($5::text[] IS NULL OR rule_id = ANY($5) OR (SELECT evidence->'readings'->-1->>'metric'
          FROM alert_transitions WHERE alert_id = own.id AND version = 1) = ANY($6::text[]))
      ORDER BY raised_at LIMIT ${MAX_ALERTS + 1})
     UNION (SELECT DISTINCT ON (rule_id) id, false FROM own WHERE is_earlier ORDER BY rule_id, raised_at DESC)
     UNION (SELECT DISTINCT ON (rule_id) id, false FROM own WHERE is_later ORDER BY rule_id, raised_at)`,
    [
      actor.zones,
      device,
      fromMs / 1000,
      toMs / 1000,
      relatedTo?.map(({ rule }) => rule) ?? null,
      relatedTo?.map(({ excursion }) => excursion.metric) ?? null,
      isFormula,
    ],
  );
  return rows;
}

async function loadExcursions(database: Pool, actor: Actor, ids: readonly string[]): Promise<AlertExcursion[]> {
  const { rows } = await database.query<StoredAlert>(`${SELECT_ALERT_SQL} WHERE a.id = ANY($2)`, [actor.zones, ids]);
  const actions = await loadActions(database, ids);
  const { rows: levels } = await database.query<{ alert_id: string; severity: Severity }>(
    'SELECT DISTINCT alert_id, severity FROM alert_transitions WHERE alert_id = ANY($1) AND severity IS NOT NULL',
    [ids],
  );
  const { rows: groups } = await database.query<{ id: string; group_id: string | null }>(
    `SELECT a.id, coalesce(${OUTAGE_ID_SQL},
       (SELECT later.recurrence_id FROM alerts later WHERE ${IS_GROUPED_CROSSING_SQL} LIMIT 1)) AS group_id
     FROM alerts a WHERE a.id = ANY($1)`,
    [ids],
  );
  const outlines = new Map(rows.map((row) => [row.id, outlineExcursion(row)]));
  return (await toApiAlerts(database, actor, rows)).map((alert) => {
    const { id, headline, status, state, formula } = alert;
    const outline = outlines.get(id);
    const excursion = formula ? toResultExcursion(formula) : (alert.excursion ?? outlineUnknownKind(alert));
    const isFormula = alert.rule.kind === 'formula';
    // The highest severity: an alert's own is its last one, which falls as the value recovers.
    const severity = levels
      .filter((level) => level.alert_id === id)
      .reduce(
        (highest, level) => (isSeverityAtLeast(highest, level.severity) ? highest : level.severity),
        alert.severity,
      );
    const group = groups.find((each) => each.id === id)?.group_id;
    const listed = {
      alert: id,
      headline,
      severity,
      status,
      state,
      ...excursion,
      cancelled_at: state === 'cancelled' ? alert.ended_at : null,
      unmonitored: alert.unmonitored === true,
      ...(alert.end_reason && { end_reason: alert.end_reason }),
      ...(isFormula && outline?.raise.since_us === undefined && { not_in_digest: true as const }),
      ...(group && { group }),
      ...(alert.past && { past: alert.past }),
      actions: actions
        .filter((action) => action.alert_id === id)
        .map(({ kind, at, by, name, text }) => ({ kind, at: at.toISOString(), by, name, text })),
    };
    return {
      rule: alert.rule.id,
      beganMs: Date.parse(alert.began_at),
      endedMs: alert.ended_at === null ? Infinity : Date.parse(alert.ended_at),
      continues: alert.continues,
      follows: isFormula ? alert.follows : undefined,
      recoveryThreshold: outline?.recoveryThreshold,
      excursion: listed,
    };
  });
}

function toResultExcursion({ raised, latest: _latest, ...period }: FormulaExcursion) {
  const { text, unit, value } = raised;
  const measure = typeof value === 'boolean' ? ('boolean' as const) : ('score' as const);
  return { ...period, measure, metric: null, unit: null, value: Number(value), formula: { text, unit } };
}

/** An alert of an earlier release whose rule was deleted has no known kind, but still belongs in the report. */
function outlineUnknownKind({ began_at: startedAt, ended_at: endedAt }: Alert): Excursion {
  return {
    measure: 'value',
    metric: null,
    unit: null,
    condition: null,
    threshold: null,
    value: null,
    peak: null,
    started_at: startedAt,
    ended_at: endedAt,
    duration_s: endedAt === null ? null : (Date.parse(endedAt) - Date.parse(startedAt)) / 1000,
  };
}

interface ActionRow extends Omit<ReportAction, 'at'> {
  readonly alert_id: string;
  readonly at: Date;
}

/** Reads the history, because an alert's row holds only an acknowledgement that is still valid. */
async function loadActions(database: Pool, ids: readonly string[]): Promise<readonly ActionRow[]> {
  const { rows } = await database.query<ActionRow>(
    `SELECT done.*, coalesce(${tokenNameSql('done.by')}, (SELECT name FROM accounts WHERE handle = done.by)) AS name FROM (
       SELECT alert_id, decided_at AS at, substring(actor FROM '^operator:(.*)') AS by, note AS text,
         CASE WHEN kind = 'cancelled' THEN 'cancelled'
              WHEN severity IS NULL OR acknowledged_by IS NOT NULL THEN 'acknowledged' ELSE 'released' END AS kind
       FROM alert_transitions WHERE alert_id = ANY($1) AND actor LIKE 'operator:%'
       UNION ALL SELECT a.id, to_timestamp(given."atMs" / 1000), given.by, given.note, 'acknowledged'
       FROM alerts a JOIN outages o ON o.id = ${outageOfAlertSql()},
         jsonb_to_recordset(o.acknowledgements) AS given (by text, "atMs" float8, zones text[], note text)
       WHERE a.id = ANY($1) AND (given.zones IS NULL OR given.zones && a.zones)
       UNION ALL SELECT a.id, coalesce(to_timestamp(given.at_us / 1e6), a.raised_at), given.by, NULL, 'acknowledged'
       FROM alerts a, jsonb_to_record(a.incident_acknowledged) AS given (by text, at_us float8)
       WHERE a.id = ANY($1) AND given.by IS NOT NULL
         AND NOT EXISTS (SELECT FROM alert_transitions WHERE alert_id = a.id AND actor = 'operator:' || given.by)
       UNION ALL SELECT alert_id, written_at, author, text, 'comment' FROM alert_comments WHERE alert_id = ANY($1)
       UNION ALL SELECT id, cause_at, cause_by, cause, 'cause' FROM alerts WHERE id = ANY($1) AND cause IS NOT NULL) done
     ORDER BY at`,
    [ids],
  );
  return rows;
}
