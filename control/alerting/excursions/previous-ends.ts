import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { VOID_CUTOFF_SQL } from '../../fleet/voids/list-voids.ts';
import { unixMsSql } from '../alerts/stored-alert.ts';
import type { ExcursionOutline, ExcursionSource } from './excursion.ts';

const SELECT_PREVIOUS_ENDS = `
  SELECT ${unixMsSql('greatest(own.ended_at, other.ended_at, deleted.ended_at)')} AS ended_ms
  FROM unnest($1::text[], $2::text[], $3::float8[], $4::float8[], $5::text[])
    WITH ORDINALITY AS s (rule_id, subject, before_s, started_s, metric, place)
  LEFT JOIN LATERAL (SELECT ended_at FROM alerts
    WHERE rule_id = s.rule_id AND subject = s.subject AND state <> 'cancelled' AND raised_at < to_timestamp(s.before_s)
    ORDER BY raised_at DESC LIMIT 1) own ON true
  LEFT JOIN LATERAL (SELECT ended_at FROM alerts a JOIN alert_transitions t ON t.alert_id = a.id AND t.version = 1
    WHERE a.rule_id <> s.rule_id AND a.subject = s.subject AND state = 'cleared' AND status = 'Actual' AND rule_kind = 'threshold'
      AND ended_at < to_timestamp(s.started_s) AND t.evidence->'readings'->-1->>'metric' = s.metric
    ORDER BY ended_at DESC LIMIT 1) other ON true
  CROSS JOIN LATERAL (SELECT max(${VOID_CUTOFF_SQL}) AS ended_at FROM reading_voids v JOIN metrics m USING (device_id, metric_id)
    WHERE v.device_id = s.subject AND m.name = s.metric AND v.recorded_at < to_timestamp(s.before_s)
      AND ${VOID_CUTOFF_SQL} <= to_timestamp(s.started_s)) deleted
  ORDER BY place`;

/**
 * An excursion cannot start before the previous alert of its rule and device was resolved, nor before one of another rule
 * that was resolved earlier than this alert's hold time: the limits were different then. Cancelling is no recovery.
 * Nor does it reach back into readings that had been deleted when the alert was raised.
 */
export async function findPreviousEndsMs(
  database: Queryable,
  excursions: readonly { readonly alert: ExcursionSource; readonly outline: ExcursionOutline }[],
): Promise<number[]> {
  if (excursions.length === 0) return [];
  const { rows } = await database.query<{ ended_ms: number | null }>(SELECT_PREVIOUS_ENDS, [
    excursions.map(({ alert }) => alert.rule_id),
    excursions.map(({ alert }) => alert.subject),
    excursions.map(({ alert }) => (alert.began_ms - 1) / 1000),
    excursions.map(({ outline }) => outline.startedMs / 1000),
    excursions.map(({ outline }) => outline.metric),
  ]);
  return rows.map(({ ended_ms: endedMs }) => endedMs ?? -Infinity);
}
