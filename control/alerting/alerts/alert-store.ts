import type { Pool } from 'pg';
import type { TransitionAuditContext, Transition } from '../../../contracts/alerts/alert-transition.ts';
import { auditAlertActions } from './audit-alerts.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { isLocatedAtDevice } from '../../../core/alerts/follows-device.ts';
import { queryPreparedOn } from '../../../platform/postgres/prepared-query.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

export interface StoredTransition {
  readonly cursor: string;
  readonly transition: Transition;
  /** For an operator's action, how it was requested (for the audit log). */
  readonly asked?: TransitionAuditContext;
  readonly isPast?: boolean;
}

const STATE_OF_KIND = { raised: 'active', updated: 'active', cleared: 'cleared', cancelled: 'cancelled' } as const;

/** Larger batches are not prepared: in an alert storm, the tables outgrow a cached plan before it is invalidated. */
const MAX_ALERTS_FOR_KEPT_PLAN = 8;

/**
 * Corrects what the newest transition cannot tell, and writes only the rows that change:
 * - With two workers storing at once, a later transition may have created the row, with its own time.
 * - An alert stays in every zone that it has been in.
 * - An alert that eased before its end is recorded, and found, under its highest severity.
 *
 * The arrays of ids lead to the index, since PostgreSQL expects a hundred rows of any JSON.
 */
const RECONCILE_ALERTS = `
  WITH batch AS (SELECT * FROM json_to_recordset($1) AS b (id uuid, has_raise boolean, raised_us bigint, zones text[])),
  due AS MATERIALIZED (
    SELECT id,
      CASE WHEN batch.has_raise THEN timestamptz 'epoch' + batch.raised_us * interval '1 microsecond' ELSE a.raised_at END AS raised_at,
      CASE WHEN NOT a.zones @> batch.zones THEN ARRAY(SELECT DISTINCT unnest(a.zones || batch.zones) ORDER BY 1) ELSE a.zones END AS zones,
      coalesce((SELECT t.severity FROM alert_transitions t
        WHERE t.alert_id = a.id AND a.state <> 'active' AND array_position($2::text[], t.severity) < array_position($2, a.severity)
        ORDER BY array_position($2, t.severity) LIMIT 1), a.severity) AS severity
    FROM batch JOIN alerts a USING (id) WHERE id = ANY(ARRAY(SELECT id FROM batch)))
  UPDATE alerts SET raised_at = due.raised_at, zones = due.zones, severity = due.severity FROM due
  WHERE alerts.id = due.id AND alerts.id = ANY(ARRAY(SELECT id FROM batch))
    AND (alerts.raised_at, alerts.zones, alerts.severity) IS DISTINCT FROM (due.raised_at, due.zones, due.severity)`;

/**
 * Stores batches of alert transitions and the alerts they belong to. Idempotent. Rows are written in alert id order, so
 * that concurrent workers cannot deadlock.
 */
export class AlertStore {
  readonly #database: Pool;

  constructor(database: Pool) {
    this.#database = database;
  }

  async store(transitions: readonly StoredTransition[]): Promise<void> {
    if (transitions.length === 0) return;
    const histories = groupByAlert(transitions);
    const alerts = JSON.stringify(histories.map(alertRow));
    const rows = JSON.stringify(histories.flat().map(transitionRow));
    await inTransaction(this.#database, async (client) => {
      await queryPreparedOn(
        client,
        `INSERT INTO alerts (id, rule_id, subject, version, state, severity, status, headline, position, raised_at,
                             ended_at, updated_at, acknowledged_by, acknowledged_at, acknowledged_until, zones, rule_kind, past,
                             incident_id, follows, end_reason, recurrence_id, crossing, incident_acknowledged, settles_at,
                             rule, rule_extensions)
         SELECT id, rule_id, subject, version, state, severity, status, headline,
                ST_SetSRID(ST_MakePoint(lon, lat), 4326)::geography,
                timestamptz 'epoch' + raised_us * interval '1 microsecond',
                timestamptz 'epoch' + ended_us * interval '1 microsecond',
                timestamptz 'epoch' + updated_us * interval '1 microsecond', acknowledged_by,
                timestamptz 'epoch' + acknowledged_us * interval '1 microsecond',
                timestamptz 'epoch' + acknowledged_until_us * interval '1 microsecond', zones, rule_kind, past,
                incident_id, follows, end_reason, recurrence_id, crossing, incident_acknowledged,
                timestamptz 'epoch' + settles_us * interval '1 microsecond',
                (SELECT definition FROM rules r WHERE r.id = rule_id AND r.version = rule_version),
                (SELECT extensions FROM rules r WHERE r.id = rule_id AND r.version = rule_version)
         FROM json_to_recordset($1) AS a (id uuid, rule_id text, subject text, version integer, state text, severity text,
                status text, headline text, lon float8, lat float8, raised_us bigint, ended_us bigint, updated_us bigint,
                acknowledged_by text, acknowledged_us bigint, acknowledged_until_us bigint, zones text[], rule_kind text,
                past boolean, rule_version integer, incident_id uuid, follows uuid, end_reason text,
                recurrence_id uuid, crossing integer, incident_acknowledged jsonb, settles_us bigint)
         ORDER BY id
         ON CONFLICT (id) DO UPDATE SET version = excluded.version, state = excluded.state,
           severity = excluded.severity, ended_at = excluded.ended_at, updated_at = excluded.updated_at,
           incident_id = coalesce(alerts.incident_id, excluded.incident_id),
           follows = coalesce(alerts.follows, excluded.follows), end_reason = excluded.end_reason,
           recurrence_id = excluded.recurrence_id, crossing = excluded.crossing, settles_at = excluded.settles_at,
           incident_acknowledged = excluded.incident_acknowledged,
           acknowledged_by = excluded.acknowledged_by, acknowledged_until = excluded.acknowledged_until,
           acknowledged_at = CASE WHEN alerts.acknowledged_by = excluded.acknowledged_by THEN alerts.acknowledged_at
                                  ELSE excluded.acknowledged_at END
         WHERE alerts.version < excluded.version`,
        [alerts],
      );
      const moved = histories.flatMap(movedRow);
      if (moved.length > 0) {
        await client.query(
          `UPDATE alerts SET position = ST_SetSRID(ST_MakePoint(lon, lat), 4326)::geography
           FROM json_to_recordset($1) AS a (id uuid, version integer, lon float8, lat float8)
           WHERE alerts.id = a.id AND alerts.version = a.version`,
          [JSON.stringify(moved)],
        );
      }
      const { rows: added } = await queryPreparedOn<{ cursor: string }>(
        client,
        `INSERT INTO alert_transitions (alert_id, version, cursor, kind, actor, at, decided_at, evidence, note, severity,
                                        acknowledged_by)
         SELECT alert_id, version, cursor, kind, actor, timestamptz 'epoch' + at_us * interval '1 microsecond',
                timestamptz 'epoch' + decided_us * interval '1 microsecond', evidence, note, severity, acknowledged_by
         FROM json_to_recordset($1) AS t (alert_id uuid, version integer, cursor text, kind text, actor text, at_us bigint,
                decided_us bigint, evidence jsonb, note text, severity text, acknowledged_by text)
         ORDER BY alert_id, version
         ON CONFLICT DO NOTHING RETURNING cursor::text`,
        [rows],
      );
      const values = [alerts, severitySchema.options];
      if (histories.length <= MAX_ALERTS_FOR_KEPT_PLAN) await queryPreparedOn(client, RECONCILE_ALERTS, values);
      else await client.query(RECONCILE_ALERTS, values);
      const cursors = new Set(added.map(({ cursor }) => cursor));
      await auditAlertActions(
        client,
        transitions.filter(({ cursor }) => cursors.has(cursor)),
      );
    });
  }
}

/** The transitions of one alert in version order; never empty. */
type AlertHistory = readonly [StoredTransition, ...StoredTransition[]];

function groupByAlert(transitions: readonly StoredTransition[]): readonly AlertHistory[] {
  const histories = new Map<string, [StoredTransition, ...StoredTransition[]]>();
  for (const stored of transitions) {
    const history = histories.get(stored.transition.alert_id);
    if (history === undefined) histories.set(stored.transition.alert_id, [stored]);
    else history.push(stored);
  }
  for (const history of histories.values())
    history.sort((one, other) => one.transition.version - other.transition.version);
  return [...histories.values()];
}

/** Builds the `alerts` row that reflects the newest transition. */
function alertRow(history: AlertHistory): Record<string, unknown> {
  const [{ transition: first, isPast = false }] = history;
  const last = history.at(-1)?.transition ?? first;
  const state = STATE_OF_KIND[last.kind];
  // The event time of a quorum is its origin time in every version, including the last.
  const endedUs = last.rule_kind === 'quorum' ? last.decided_us : last.at_us;
  return {
    id: last.alert_id,
    rule_id: last.rule,
    subject: last.subject,
    version: last.version,
    state,
    severity: last.severity,
    status: last.status,
    headline: first.headline,
    lon: first.position?.lon,
    lat: first.position?.lat,
    has_raise: first.kind === 'raised',
    raised_us: first.at_us,
    ended_us: state === 'active' ? null : endedUs,
    updated_us: last.decided_us,
    zones: [...new Set(history.flatMap(({ transition }) => transition.zones))].sort(),
    acknowledged_by: last.acknowledged_by,
    acknowledged_us: acknowledgedUs(history, last.acknowledged_by),
    acknowledged_until_us: last.acknowledged_until_us,
    rule_kind: last.rule_kind,
    rule_version: first.evidence.rule_version,
    past: isPast,
    incident_id: first.incident ?? last.incident,
    follows: first.follows,
    end_reason: last.end_reason,
    recurrence_id: last.recurrence,
    crossing: last.crossing,
    incident_acknowledged: last.incident_acknowledged,
    settles_us: last.settles_us,
  };
}

/** The position of the newest update, for an alert that follows its device. */
function movedRow(history: AlertHistory): readonly Record<string, unknown>[] {
  const update = history.findLast(({ transition }) => transition.kind === 'updated')?.transition;
  if (!update?.position || !isLocatedAtDevice(update.rule_kind)) return [];
  return [{ id: update.alert_id, version: history.at(-1)?.transition.version, ...update.position }];
}

/** Returns when the current acknowledgement by `by` began. */
function acknowledgedUs(history: AlertHistory, by: string | undefined): number | undefined {
  if (by === undefined) return undefined;
  const other = history.findLastIndex(({ transition }) => transition.acknowledged_by !== by);
  return history[other + 1]?.transition.decided_us;
}

function transitionRow({ cursor, transition }: StoredTransition): Record<string, unknown> {
  const { alert_id, version, kind, severity, actor, at_us, decided_us, evidence, note, acknowledged_by } = transition;
  return { alert_id, version, cursor, kind, severity, actor, at_us, decided_us, evidence, note, acknowledged_by };
}
