import type { Pool } from 'pg';
import type { Alert, Excursion } from '../../../contracts/api/alerts.ts';
import type { ReportAction, ReportExcursion } from '../../../contracts/api/records.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { isSeverityAtLeast } from '../../../core/notifications/route-match.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql, SELECT_ALERT_SQL, type StoredAlert } from '../../alerting/alerts/stored-alert.ts';
import { toApiAlerts } from '../../alerting/alerts/to-alert-response.ts';
import { runThrottled } from '../../alerting/backtest/database-budget.ts';
import { tokenNameSql } from '../../identity/tokens/token-names.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { joinRestored, type AlertExcursion } from './join-restored.ts';
import { budgetOf } from './select-series.ts';

const MAX_EXCURSIONS = 2000;
/** `toApiAlerts` measures at most this many excursions that the worker has not saved. */
const ALERTS_PER_STATEMENT = 10;

/** Lists a device's alerts that overlap the period, with the values of the alerts API and what people did about them. */
export async function listExcursions(
  database: Pool,
  actor: Actor,
  device: string,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): Promise<Outcome<ReportExcursion[]>> {
  // A rule with a hold time raises its alert after the excursion has started, so look beyond the end of the period.
  const { rows: candidates } = await database.query<{ id: string }>(
    `SELECT a.id FROM alerts a WHERE a.subject = $2 AND a.rule_kind IS DISTINCT FROM 'quorum' AND ${alertVisibleSql('$1')}
       AND a.raised_at < $4::timestamptz + interval '1 day' AND (a.ended_at IS NULL OR a.ended_at >= $3)
     LIMIT ${MAX_EXCURSIONS + 1}`,
    [actor.zones, device, new Date(fromMs).toISOString(), new Date(toMs).toISOString()],
  );
  if (candidates.length > MAX_EXCURSIONS) {
    return fieldErrorOutcome('to', `includes more than ${MAX_EXCURSIONS} alerts of ${device}: choose a shorter period`);
  }
  const excursions: AlertExcursion[] = [];
  for (let first = 0; first < candidates.length; first += ALERTS_PER_STATEMENT) {
    const ids = candidates.slice(first, first + ALERTS_PER_STATEMENT).map(({ id }) => id);
    excursions.push(...(await runThrottled(budgetOf(database), () => loadExcursions(database, actor, ids))));
  }
  return successResult(
    (await joinRestored(database, device, excursions))
      .filter(({ started_at: startedAt }) => Date.parse(startedAt) < toMs)
      .sort((a, b) => Date.parse(a.started_at) - Date.parse(b.started_at)),
  );
}

async function loadExcursions(database: Pool, actor: Actor, ids: readonly string[]): Promise<AlertExcursion[]> {
  const { rows } = await database.query<StoredAlert>(`${SELECT_ALERT_SQL} WHERE a.id = ANY($2)`, [actor.zones, ids]);
  const actions = await loadActions(database, ids);
  const { rows: levels } = await database.query<{ alert_id: string; severity: Severity }>(
    'SELECT DISTINCT alert_id, severity FROM alert_transitions WHERE alert_id = ANY($1) AND severity IS NOT NULL',
    [ids],
  );
  return (await toApiAlerts(database, actor, rows)).map((alert) => {
    const { id, headline, status, state, excursion = outlineUnknownKind(alert) } = alert;
    // The highest severity: an alert's own is its last one, which falls as the value recovers.
    const severity = levels
      .filter((level) => level.alert_id === id)
      .reduce(
        (highest, level) => (isSeverityAtLeast(highest, level.severity) ? highest : level.severity),
        alert.severity,
      );
    const listed = {
      alert: id,
      headline,
      severity,
      status,
      state,
      ...excursion,
      cancelled_at: state === 'cancelled' ? alert.ended_at : null,
      unmonitored: alert.unmonitored === true,
      ...(alert.past && { past: alert.past }),
      actions: actions
        .filter((action) => action.alert_id === id)
        .map(({ kind, at, by, name, text }) => ({ kind, at: at.toISOString(), by, name, text })),
    };
    return { rule: alert.rule.id, beganMs: Date.parse(alert.began_at), continues: alert.continues, excursion: listed };
  });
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
       UNION ALL SELECT alert_id, written_at, author, text, 'comment' FROM alert_comments WHERE alert_id = ANY($1)
       UNION ALL SELECT id, cause_at, cause_by, cause, 'cause' FROM alerts WHERE id = ANY($1) AND cause IS NOT NULL) done
     ORDER BY at`,
    [ids],
  );
  return rows;
}
