import type { Pool } from 'pg';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { NON_SEISMIC_CATEGORIES, P_WAVE_SPEED_RANGE } from '../../../core/alerts/is-earthquake.ts';
import { ALERT_RULE_SQL } from '../../alerting/rules/rule-extensions.ts';

interface Row extends Omit<Transition, 'note'> {
  readonly note: string | null;
  readonly definition: unknown;
  readonly raised_ms: number;
  readonly cause: string | null;
}

/** The last transition of each earthquake, with its last origin or estimate. The conditions are those of `isEarthquake`. */
const SELECT_EARTHQUAKES = `
  SELECT a.id AS alert_id, a.rule_id AS rule, 'quorum' AS rule_kind, a.subject, a.version, a.severity, a.status, a.headline,
    last.kind, last.actor, last.note, a.cause,
    CASE WHEN a.position IS NOT NULL THEN json_build_object('lat', ST_Y(a.position::geometry), 'lon', ST_X(a.position::geometry)) END AS position,
    coalesce(a.zones, '{}') AS zones, located.evidence, used.definition,
    (SELECT extract(epoch FROM min(t.decided_at))::float8 * 1000 FROM alert_transitions t WHERE t.alert_id = a.id) AS raised_ms,
    extract(epoch FROM last.at)::float8 * 1000000 AS at_us, extract(epoch FROM last.decided_at)::float8 * 1000000 AS decided_us
  FROM alerts a
  JOIN alert_transitions last ON last.alert_id = a.id AND last.version = a.version
  JOIN LATERAL (
    SELECT t.evidence FROM alert_transitions t WHERE t.alert_id = a.id AND t.evidence ?| '{origin,shaking}'
    ORDER BY t.version DESC LIMIT 1) located ON true
  LEFT JOIN rules r ON r.id = a.rule_id AND r.version = (located.evidence->>'rule_version')::integer
  CROSS JOIN LATERAL (SELECT ${ALERT_RULE_SQL} AS definition) used
  WHERE coalesce(a.rule_kind, 'quorum') = 'quorum' AND (used.definition IS NULL OR (
    (used.definition#>>'{wave,fast_m_s}')::float8 BETWEEN ${P_WAVE_SPEED_RANGE.min} AND ${P_WAVE_SPEED_RANGE.max}
    AND coalesce(used.definition#>>'{cap,category}', '') <> ALL($1)))`;

/** @param tail a condition on the alerts `a`. Its parameters start at `$2`. */
export async function queryEarthquakes(database: Pick<Pool, 'query'>, tail: string, values: readonly unknown[]) {
  const { rows } = await database.query<Row>(`${SELECT_EARTHQUAKES} AND ${tail}`, [NON_SEISMIC_CATEGORIES, ...values]);
  return rows.map(({ note, definition, raised_ms: raisedMs, cause, ...transition }) => {
    return { transition: { ...transition, note: note ?? undefined }, definition, raisedMs, cause };
  });
}
