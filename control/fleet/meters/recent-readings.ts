import { thinSamples, toMeterSamples, type RecentReadings } from '../../../core/records/meter-total.ts';
import { DAY_MS, DAY_US, MINUTE_US } from '../../../core/time/units.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { keptRollupsSql } from '../../../platform/postgres/readings/voided-rollups.ts';

/** Bounds the time that this adds to a projection of the registry. */
const MAX_METERS = 200;
const SELECTION = ['m.device_id', 'm.metric_id', '$2::timestamptz', '$3::timestamptz'] as const;

/** Quarter hours, and minutes for the last hour, which an hourly limit needs. */
const binSql = (time: string): string =>
  `date_bin(CASE WHEN ${time} < date_bin('15 min', $3::timestamptz - interval '1 hour', 'epoch') THEN interval '15 min' ELSE '1 min' END, ${time}, 'epoch')`;

/** Leaves out calibrated meters, whose rules see other values, and a bin in which the meter was changed. */
const selectBins = (fromMs: number): string => `
  SELECT m.device_id AS device, m.name AS metric, (
    SELECT coalesce(json_agg(ARRAY[date_part('epoch', first) * 1e6, date_part('epoch', last) * 1e6, min, max] ORDER BY bin), '[]')
    FROM (SELECT ${binSql('time')} AS bin, min(time) AS first, max(time) AS last, min(min), max(max)
          FROM ${keptRollupsSql('minute', fromMs, SELECTION)} r WHERE numbers > 0 GROUP BY 1) b
    WHERE bin NOT IN (SELECT ${binSql('at')} FROM counter_restarts WHERE (device_id, metric_id) = (m.device_id, m.metric_id))) AS bins
  FROM metrics m WHERE m.device_id = ANY($1) AND m.name = ANY($4)
    AND NOT EXISTS (SELECT FROM calibrations WHERE (device_id, metric_id) = (m.device_id, m.metric_id))
  LIMIT ${MAX_METERS}`;

type Bin = [firstMinuteUs: number, lastMinuteUs: number, min: number, max: number];

/** The last day of the values that limits on consumption may watch, for a limit that has not counted it itself. */
export async function loadRecentReadings(database: Queryable, devices: readonly string[]) {
  const limited = await database.query<{ metric: string }>(
    `SELECT DISTINCT stored_definition->'scope'->'metrics'->>0 AS metric FROM current_rules WHERE stored_definition ? 'per'`,
  );
  if (limited.rows.length === 0) return [];
  const nowMs = Date.now();
  const { rows } = await database.query<{ device: string; metric: string; bins: Bin[] }>(selectBins(nowMs - DAY_MS), [
    devices,
    new Date(nowMs - DAY_MS),
    new Date(nowMs),
    limited.rows.map(({ metric }) => metric),
  ]);
  return rows.map(({ device, metric, bins }): RecentReadings & { readonly device: string } => {
    const ends = bins.map(([, lastUs, , max]) => ({
      timeUs: Math.min(lastUs + MINUTE_US - 1, nowMs * 1000),
      value: max,
    }));
    const [startUs = 0, , min = 0, max = 0] = bins[0] ?? [];
    // A much lower minimum may be a dropout.
    const start = min > max / 2 ? [{ timeUs: startUs, value: min }] : [];
    const samples = thinSamples(toMeterSamples([...start, ...ends]).samples, DAY_US);
    return { device, metric, readings: samples.map(([timeUs, value]) => [timeUs, value]) };
  });
}
