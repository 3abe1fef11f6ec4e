import type { Pool } from 'pg';
import { isFalseAlarmCause } from '../../../core/alerts/false-alarm.ts';
import { toPublicEarthquakeView } from '../../../core/alerts/public-view.ts';
import { earthquakeOfTransition } from '../../../core/place-warning/earthquake.ts';
import type { RaisedAlert } from '../../../core/track-record/raised-alert.ts';
import { queryEarthquakes } from './query-earthquakes.ts';

/** A reading is a peak acceleration if its rule estimates shaking, or has that unit. */
const SELECT_VOTES = `
  SELECT a.id, a.past AS "isPast", (
    WITH peaks AS MATERIALIZED (
      SELECT r->>'device' AS device, json_build_object(
        'first', (array_agg(abs((r->>'value')::float8) ORDER BY v.version))[1],
        'highest', max(abs((r->>'value')::float8))) AS peak
      FROM alert_transitions v, jsonb_array_elements(v.evidence->'readings') r
      WHERE v.alert_id = a.id AND coalesce(v.evidence->>'unit' = 'm/s2', v.evidence ? 'shaking') GROUP BY 1)
    SELECT coalesce(json_strip_nulls(json_agg(json_build_object('ms', (r->>'time_us')::float8 / 1000,
      'position', json_build_object('lat', ST_Y(p.point), 'lon', ST_X(p.point)),
      'peakMS2', (SELECT peak FROM peaks WHERE device = r->>'device')))), '[]')
    FROM jsonb_array_elements(t.evidence->'readings') r CROSS JOIN LATERAL (SELECT coalesce(
      (SELECT position FROM alert_witnesses WHERE alert_id = a.id AND device_id = r->>'device'),
      (SELECT position FROM devices WHERE id = r->>'device'), a.position)::geometry AS point) p
    WHERE p.point IS NOT NULL) AS votes
  FROM alerts a JOIN LATERAL (
    SELECT evidence FROM alert_transitions WHERE alert_id = a.id ORDER BY version LIMIT 1) t ON true
  WHERE a.id = ANY($1)`;

/** Each `earthquake` is the public view. @param condition on the alerts `a`; its parameters start at `$2` */
export async function loadRaisedAlerts(database: Pick<Pool, 'query'>, condition: string, values: readonly unknown[]) {
  const stored = await queryEarthquakes(database, condition, values);
  const ids = stored.map(({ transition }) => transition.alert_id);
  const { rows } = await database.query<Omit<RaisedAlert, 'earthquake'> & { id: string }>(SELECT_VOTES, [ids]);
  const firstVersions = new Map(rows.map((row) => [row.id, row]));
  return stored.map(({ transition, raisedMs, cause }) => {
    const earthquake = earthquakeOfTransition(toPublicEarthquakeView(transition));
    const { votes = [], isPast = false } = firstVersions.get(earthquake.id) ?? {};
    const end = earthquake.end && isFalseAlarmCause(cause) ? 'false-alarm' : earthquake.end;
    // The public alert has whole milliseconds, and must give the same warning time.
    const origin = earthquake.origin && {
      ...earthquake.origin,
      time_us: Math.floor(earthquake.origin.time_us / 1000) * 1000,
    };
    return {
      earthquake: { ...earthquake, origin, raisedMs: Math.floor(raisedMs), end },
      votes,
      isPast,
      rule: transition.rule,
    };
  });
}
