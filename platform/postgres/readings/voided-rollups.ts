/** Rollups without their voided minutes. The SQL functions are in sql/functions. */
import { widenPeriod, type Period } from '../../../core/records/voids.ts';
import { HOUR_US } from '../../../core/time/units.ts';
import { rollupsSql, type Selection, type Unit } from './minutes.ts';
import { formatTimestamptz, type Queryable, type SeriesKey } from './series-query.ts';

const COLUMNS = 'time, numbers, sum, min, max';

/** Like `rollupsSql`, less what voids cover. It has no column `readings`. */
export function keptRollupsSql(unit: Unit, fromMs: number, selection: Selection): string {
  const [device, metricId] = selection;
  const stored = `SELECT ${COLUMNS} FROM ${rollupsSql(unit, fromMs, selection)} stored`;
  const voids = `reading_voids WHERE device_id = ${device} AND metric_id = ${metricId}`;
  if (unit === 'minute') {
    return `(${stored} WHERE (time <@ (SELECT range_agg(tstzrange(from_at, to_at)) FROM ${voids})) IS NOT true)`;
  }
  return `(${stored} WHERE NOT EXISTS (SELECT FROM ${voids})
    UNION ALL SELECT ${COLUMNS} FROM kept_hours(${selection.join(', ')}) WHERE EXISTS (SELECT FROM ${voids}))`;
}

/** The hours in which a void starts or ends, and whose remainder is not stored or out of date. */
const REFRESH_HOURS = `
  INSERT INTO voided_hours (device_id, metric_id, time, stored_readings, numbers, sum, min, max)
  SELECT $1::text, $2::smallint, due.time, due.readings, kept.numbers, kept.sum, kept.min, kept.max
  FROM (SELECT h.time, h.readings FROM readings_hour h
        LEFT JOIN voided_hours known USING (device_id, metric_id, time)
        WHERE h.device_id = $1 AND h.metric_id = $2 AND h.readings IS DISTINCT FROM known.stored_readings AND h.time IN (
          SELECT date_bin('1 hour', edge, 'epoch') FROM reading_voids v, unnest(ARRAY[v.from_at, v.to_at]) AS edge
          WHERE v.device_id = $1 AND v.metric_id = $2 AND edge <> date_bin('1 hour', edge, 'epoch')) OFFSET 0) due
  CROSS JOIN LATERAL kept_hours($1, $2, due.time, due.time + interval '1 hour') kept
  ON CONFLICT (device_id, metric_id, time) DO UPDATE
  SET (stored_readings, numbers, sum, min, max) = (excluded.stored_readings, excluded.numbers, excluded.sum, excluded.min, excluded.max)`;

/** Call it in the transaction that adds or removes the void of `changed`. */
export async function refreshVoidedHours(
  client: Queryable,
  { device, metricId }: SeriesKey,
  changed: Period,
): Promise<void> {
  const { fromUs, toUs } = widenPeriod(changed, HOUR_US);
  await client.query('DELETE FROM voided_hours WHERE device_id = $1 AND metric_id = $2 AND time >= $3 AND time < $4', [
    device,
    metricId,
    formatTimestamptz(fromUs),
    formatTimestamptz(toUs),
  ]);
  await client.query(REFRESH_HOURS, [device, metricId]);
}
