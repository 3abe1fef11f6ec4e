import { HOUR_US } from '../../../core/time/units.ts';
import type { NamedSeries } from './read-series.ts';
import { formatTimestamptz, type Queryable } from './series-query.ts';
import { SeriesWindow, type WindowedSeries } from './series-window.ts';

/** An alert's evidence shows 60 readings before it. The rest allows for jitter. */
const READINGS_BEFORE = 72;
/** At one reading a second, this reaches the end of the minute in which an excursion of 100 s ends. */
const READINGS_AFTER = 160;
/** Readings and their rollups are both kept for at least a day. The bound also leaves older partitions out of the plan. */
const MAX_AGE_US = 23 * HOUR_US;

/** Some metrics of a device, around a time in Unix microseconds. */
export interface WindowRequest {
  readonly device: string;
  readonly names: readonly string[];
  readonly atUs: number;
}

interface SeriesWithWindow extends NamedSeries, Pick<WindowedSeries, 'window'> {
  /** Null if the metric's type is unknown. */
  readonly isNumber: boolean | null;
}

export type LoadedSeries = SeriesWithWindow & WindowedSeries;

interface WindowRow extends Pick<SeriesWithWindow, 'device' | 'metricId' | 'name' | 'unit' | 'isNumber'> {
  readonly request: number;
  readonly has_samples: boolean;
  /** Unix seconds. The arrays are null without readings. */
  readonly times: number[] | null;
  readonly numbers: (number | null)[] | null;
  readonly others: (string | boolean | null)[] | null;
}

const selectSide = (condition: string, order: string, limit: number): string => `(
  SELECT time, value, value_string, value_bool FROM readings
  WHERE device_id = m.device_id AND metric_id = m.metric_id AND time >= $5 AND ${condition} AND NOT s.has_samples
  ORDER BY time ${order} LIMIT ${limit})`;

const SELECT_WINDOWS = `
  SELECT w.request, m.device_id AS device, m.metric_id AS "metricId", m.name, m.unit, m.is_number AS "isNumber", s.*, r.*
  FROM unnest($1::integer[], $2::text[], $3::text[], $4::timestamptz[]) AS w (request, device_id, name, at)
  CROSS JOIN LATERAL (SELECT * FROM metrics WHERE device_id = w.device_id AND name = w.name OFFSET 0) m
  CROSS JOIN LATERAL (
    SELECT EXISTS (SELECT FROM chunk_ranges WHERE device_id = m.device_id AND metric_id = m.metric_id OFFSET 0)
      OR EXISTS (SELECT FROM packed_ranges WHERE device_id = m.device_id AND metric_id = m.metric_id AND to_at > $5 OFFSET 0)
      AS has_samples OFFSET 0) s
  CROSS JOIN LATERAL (
    SELECT json_agg(date_part('epoch', time)) AS times, json_agg(value) AS numbers,
      json_agg(coalesce(to_json(value_string), to_json(value_bool))) AS others
    FROM (${selectSide('time < w.at', 'DESC', READINGS_BEFORE)} UNION ALL ${selectSide('time >= w.at', 'ASC', READINGS_AFTER)}) near) r`;

/**
 * Returns the series of each request in the order of `listSeries`, with one statement. Each has a window on its nearest
 * readings, unless some of those may be in chunks or packed.
 */
export async function loadWindows(
  database: Queryable,
  requests: readonly WindowRequest[],
): Promise<SeriesWithWindow[][]> {
  const series = requests.map((): SeriesWithWindow[] => []);
  const wanted = requests.flatMap(({ device, names, atUs }, request) =>
    [...new Set(names)].map((name) => ({ request, device, name, atUs })),
  );
  if (wanted.length === 0) return series;
  const oldestUs = Date.now() * 1000 - MAX_AGE_US;
  const { rows } = await database.query<WindowRow>(SELECT_WINDOWS, [
    wanted.map(({ request }) => request),
    wanted.map(({ device }) => device),
    wanted.map(({ name }) => name),
    wanted.map(({ atUs }) => formatTimestamptz(atUs)),
    formatTimestamptz(oldestUs),
  ]);
  for (const row of rows.sort((a, b) => a.metricId - b.metricId)) {
    const { request, device, metricId, name, unit, isNumber } = row;
    const window = row.has_samples ? undefined : toWindow(row, requests[request]?.atUs ?? 0, oldestUs);
    series[request]?.push({ device, metricId, name, unit, isNumber, window });
  }
  return series;
}

function toWindow({ times, numbers, others }: WindowRow, atUs: number, oldestUs: number): SeriesWindow {
  const readings = (times ?? [])
    .map((timeS, index) => ({ timeUs: Math.round(timeS * 1e6), value: numbers?.[index] ?? others?.[index] ?? null }))
    .sort((a, b) => a.timeUs - b.timeUs);
  const before = readings.filter(({ timeUs }) => timeUs < atUs);
  const after = readings.slice(before.length);
  // A side that has not reached its limit has all readings.
  return new SeriesWindow(readings, {
    fromUs: before.at(-READINGS_BEFORE)?.timeUs ?? oldestUs,
    toUs: (after[READINGS_AFTER - 1]?.timeUs ?? Infinity) + 1,
  });
}
