import type { Pool } from 'pg';
import type { TransitionAuditContext, Transition } from '../../../contracts/alerts/alert-transition.ts';
import { auditAlertActions } from './audit-alerts.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { isLocatedAtDevice } from '../../../core/alerts/follows-device.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

export interface StoredTransition {
  readonly cursor: string;
  readonly transition: Transition;
  /** For an operator's action, how it was requested (for the audit log). */
  readonly asked?: TransitionAuditContext;
  readonly isPast?: boolean;
}

const STATE_OF_KIND = { raised: 'active', updated: 'active', cleared: 'cleared', cancelled: 'cancelled' } as const;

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
      await client.query(
        `INSERT INTO alerts (id, rule_id, subject, version, state, severity, status, headline, position, raised_at,
                             ended_at, updated_at, acknowledged_by, acknowledged_at, acknowledged_until, zones, rule_kind, past,
                             rule, rule_extensions)
         SELECT id, rule_id, subject, version, state, severity, status, headline,
                ST_SetSRID(ST_MakePoint(lon, lat), 4326)::geography,
                timestamptz 'epoch' + raised_us * interval '1 microsecond',
                timestamptz 'epoch' + ended_us * interval '1 microsecond',
                timestamptz 'epoch' + updated_us * interval '1 microsecond', acknowledged_by,
                timestamptz 'epoch' + acknowledged_us * interval '1 microsecond',
                timestamptz 'epoch' + acknowledged_until_us * interval '1 microsecond', zones, rule_kind, past,
                (SELECT definition FROM rules r WHERE r.id = rule_id AND r.version = rule_version),
                (SELECT extensions FROM rules r WHERE r.id = rule_id AND r.version = rule_version)
         FROM json_to_recordset($1) AS a (id uuid, rule_id text, subject text, version integer, state text, severity text,
                status text, headline text, lon float8, lat float8, raised_us bigint, ended_us bigint, updated_us bigint,
                acknowledged_by text, acknowledged_us bigint, acknowledged_until_us bigint, zones text[], rule_kind text,
                past boolean, rule_version integer)
         ORDER BY id
         ON CONFLICT (id) DO UPDATE SET version = excluded.version, state = excluded.state,
           severity = excluded.severity, ended_at = excluded.ended_at, updated_at = excluded.updated_at,
           acknowledged_by = excluded.acknowledged_by, acknowledged_until = excluded.acknowledged_until,
           acknowledged_at = CASE WHEN alerts.acknowledged_by = excluded.acknowledged_by THEN alerts.acknowledged_at
                                  ELSE excluded.acknowledged_at END
         WHERE alerts.version < excluded.version`,
        [alerts],
      );
      // With two workers storing at once, a later transition may have created the alert row first.
      await client.query(
        `UPDATE alerts SET raised_at = timestamptz 'epoch' + r.at_us * interval '1 microsecond'
         FROM json_to_recordset($1) AS r (alert_id uuid, kind text, at_us bigint)
         WHERE alerts.id = r.alert_id AND r.kind = 'raised'
           AND alerts.raised_at <> timestamptz 'epoch' + r.at_us * interval '1 microsecond'`,
        [rows],
      );
      await client.query(
        `UPDATE alerts SET zones = ARRAY(SELECT DISTINCT unnest(alerts.zones || a.zones) ORDER BY 1)
         FROM json_to_recordset($1) AS a (id uuid, zones text[]) WHERE alerts.id = a.id AND NOT alerts.zones @> a.zones`,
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
      const { rows: added } = await client.query<{ cursor: string }>(
        `INSERT INTO alert_transitions (alert_id, version, cursor, kind, actor, at, decided_at, evidence, note, severity,
                                        acknowledged_by)
         SELECT alert_id, version, cursor, kind, actor, timestamptz 'epoch' + at_us * interval '1 microsecond',
                timestamptz 'epoch' + decided_us * interval '1 microsecond', evidence, note, severity, acknowledged_by
         FROM json_to_recordset($1) AS t (alert_id uuid, version integer, cursor text, kind text, actor text, at_us bigint,
                decided_us bigint, evidence jsonb, note text, severity text, acknowledged_by text)
         ORDER BY alert_id, version
         ON CONFLICT DO NOTHING RETURNING cursor`,
        [rows],
      );
      // An alert that eased before its end is recorded, and found, under its highest severity.
      await client.query(
        `UPDATE alerts SET severity = peak.severity
         FROM json_to_recordset($1) AS a (id uuid),
              LATERAL (SELECT severity FROM alert_transitions WHERE alert_id = a.id AND severity IS NOT NULL
                       ORDER BY array_position($2::text[], severity) LIMIT 1) AS peak
         WHERE alerts.id = a.id AND alerts.state <> 'active'
           AND array_position($2::text[], peak.severity) < array_position($2::text[], alerts.severity)`,
        [alerts, severitySchema.options],
      );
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
