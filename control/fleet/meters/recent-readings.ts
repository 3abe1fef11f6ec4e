import { thinSamples, toMeterSamples, type RecentReadings } from '../../../core/records/meter-total.ts';
import { DAY_MS, DAY_US, MINUTE_US } from '../../../core/time/units.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { keptRollupsSql } from '../../../platform/postgres/readings/voided-rollups.ts';

/** Bounds the time that this adds to a projection of the registry. */
const MAX_METERS = 200;
const SELECTION = ['m.device_id', 'm.metric_id', '$2::timestamptz', '$3::timestamptz'] as const;

/** Leaves out calibrated meters, whose rules see other values, and a minute in which the meter was changed. */
const selectMinutes = (fromMs: number): string => `
  SELECT m.device_id AS device, m.name AS metric, (
    SELECT coalesce(json_agg(ARRAY[date_part('epoch', time) * 1e6, min, max] ORDER BY time), '[]')
    FROM ${keptRollupsSql('minute', fromMs, SELECTION)} r WHERE numbers > 0 AND NOT EXISTS (
      SELECT FROM counter_restarts WHERE (device_id, metric_id) = (m.device_id, m.metric_id) AND date_trunc('minute', at) = r.time)) AS minutes
  FROM metrics m WHERE m.device_id = ANY($1) AND m.name = ANY($4)
    AND NOT EXISTS (SELECT FROM calibrations WHERE (device_id, metric_id) = (m.device_id, m.metric_id))
  LIMIT ${MAX_METERS}`;

/** The last day of the values that limits on consumption may watch, for a limit that has not counted it itself. */
export async function loadRecentReadings(database: Queryable, devices: readonly string[]) {
  const limited = await database.query<{ metric: string }>(
    `SELECT DISTINCT stored_definition->'scope'->'metrics'->>0 AS metric FROM current_rules WHERE stored_definition ? 'per'`,
  );
  if (limited.rows.length === 0) return [];
  const nowMs = Date.now();
  const { rows } = await database.query<{ device: string; metric: string; minutes: [number, number, number][] }>(
    selectMinutes(nowMs - DAY_MS),
    [devices, new Date(nowMs - DAY_MS), new Date(nowMs), limited.rows.map(({ metric }) => metric)],
  );
  return rows.map(({ device, metric, minutes }): RecentReadings & { readonly device: string } => {
    const ends = minutes.map(([startUs, , max]) => ({
      timeUs: Math.min(startUs + MINUTE_US - 1, nowMs * 1000),
      value: max,
    }));
    const [startUs = 0, min = 0, max = 0] = minutes[0] ?? [];
    // A much lower minimum may be a dropout.
    const start = min > max / 2 ? [{ timeUs: startUs, value: min }] : [];
    const samples = thinSamples(toMeterSamples([...start, ...ends]).samples, DAY_US);
    return { device, metric, readings: samples.map(([timeUs, value]) => [timeUs, value]) };
  });
}
