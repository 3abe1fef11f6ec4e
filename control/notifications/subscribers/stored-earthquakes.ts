import type { Pool } from 'pg';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import { NON_SEISMIC_CATEGORIES, SEISMIC_SPEED } from '../../../core/alerts/earthquake.ts';
import { RULE_OF_ALERT } from '../../alerting/rules/rule-extensions.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { listNamedPlaces } from '../../alerting/places/named-places.ts';
import { toPublicAlert } from './public-alert.ts';

interface Row extends Omit<Transition, 'note'> {
  readonly note: string | null;
  readonly definition: unknown;
}

/** The last transition of each earthquake, with its last origin or estimate. The conditions are those of `isEarthquake`. */
const SELECT_EARTHQUAKES = `
  SELECT a.id AS alert_id, a.rule_id AS rule, 'quorum' AS rule_kind, a.subject, a.version, a.severity, a.status, a.headline,
    last.kind, last.actor, last.note,
    CASE WHEN a.position IS NOT NULL THEN json_build_object('lat', ST_Y(a.position::geometry), 'lon', ST_X(a.position::geometry)) END AS position,
    coalesce(a.zones, '{}') AS zones, located.evidence, used.definition,
    extract(epoch FROM last.at)::float8 * 1000000 AS at_us, extract(epoch FROM last.decided_at)::float8 * 1000000 AS decided_us
  FROM alerts a
  JOIN alert_transitions last ON last.alert_id = a.id AND last.version = a.version
  JOIN LATERAL (
    SELECT t.evidence FROM alert_transitions t WHERE t.alert_id = a.id AND t.evidence ?| '{origin,shaking}'
    ORDER BY t.version DESC LIMIT 1) located ON true
  LEFT JOIN rules r ON r.id = a.rule_id AND r.version = (located.evidence->>'rule_version')::integer
  CROSS JOIN LATERAL (SELECT ${RULE_OF_ALERT} AS definition) used
  WHERE coalesce(a.rule_kind, 'quorum') = 'quorum' AND (used.definition IS NULL OR (
    (used.definition#>>'{wave,fast_m_s}')::float8 BETWEEN ${SEISMIC_SPEED.min} AND ${SEISMIC_SPEED.max}
    AND coalesce(used.definition#>>'{cap,category}', '') <> ALL($1)))`;

/** Actual earthquakes: active ones first, then the newest. */
export async function listEarthquakes(database: Pool, since: Date, limit: number): Promise<readonly PublicAlert[]> {
  const { rows } = await database.query<Row>(
    `${SELECT_EARTHQUAKES} AND a.status = 'Actual' AND a.raised_at >= $2
     ORDER BY a.state = 'active' DESC, a.raised_at DESC LIMIT $3`,
    [NON_SEISMIC_CATEGORIES, since, limit],
  );
  const named = await listNamedPlaces(database, SYSTEM_ACTOR);
  return rows.map(({ note, definition, ...transition }) =>
    toPublicAlert({ ...transition, note: note ?? undefined }, definition, named),
  );
}
