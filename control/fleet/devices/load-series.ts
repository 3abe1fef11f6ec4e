import type { Pool } from 'pg';
import { z } from 'zod';
import type { ReadingsResponse } from '../../../contracts/api/devices.ts';
import { successResult } from '../../../core/result.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { readSeriesBuckets } from '../../../platform/postgres/readings/aggregate-series.ts';
import { readBooleanChanges } from '../../../platform/postgres/readings/boolean-changes.ts';
import { readLatestReadings, readSeries } from '../../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz, type ViewedSeries } from '../../../platform/postgres/readings/series-query.ts';
import { rollupsSql } from '../../../platform/postgres/readings/minutes.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { encodePageCursor, decodePageCursor } from '../../cursor.ts';
import { type Outcome, fieldErrorOutcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { deviceNotFound } from './stored-device.ts';
import { addOffset, offsetAt, splitByOffset } from '../../../core/records/calibration.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { keptRollupsSql } from '../../../platform/postgres/readings/voided-rollups.ts';
import { mergedParts, withoutUnlisted, type ChartPart } from '../metrics/charted-metrics.ts';
import { mergePoints, type Point } from '../metrics/merge-points.ts';
import { displayFieldsOf, CONFIGURED_SERIES_COLUMNS, type ConfiguredSeries } from '../metrics/metric-settings.ts';

/** Aggregation of a series: raw readings, buckets of a given number of milliseconds, or the minute or hour rollups. */
type SeriesResolution = 'raw' | 'minute' | 'hour' | `step-${number}`;

/** Maximum points per page, across all metrics. */
const MAX_SERIES_POINTS = 5000;
/** Maximum raw readings per metric with `prefer_raw`. */
const MAX_PREFERRED_RAW = 3000;
/** Maximum readings scanned per metric. More would block the embedded database for too long. */
const MAX_SCANNED_READINGS = 30_000;

/** Longest time range for which raw readings are considered. Longer ranges use rollups without counting. */
const MAX_RAW_RANGE_MS = 3 * 3_600_000;
const MAX_MINUTE_RANGE_MS = 3 * 86_400_000;
const STEPS_MS = [100, 200, 500, 1000, 2000, 5000, 10_000, 30_000];

interface SeriesSize {
  readonly lengthMs: number;
  readonly metrics: number;
  /** Number of readings of each metric in the time range; empty if not counted. */
  readonly counts: readonly number[];
}

/** Returns the finest resolution that fits on one page, or the usual rollup for a long time range. */
function chooseResolution({ lengthMs, metrics, counts }: SeriesSize): SeriesResolution {
  if (lengthMs > MAX_MINUTE_RANGE_MS) return 'hour';
  if (lengthMs > MAX_RAW_RANGE_MS) return 'minute';
  if (counts.reduce((sum, count) => sum + count, 0) <= MAX_SERIES_POINTS) return 'raw';
  const stepMs = STEPS_MS.find((each) => (lengthMs / each + 1) * metrics <= MAX_SERIES_POINTS) ?? MINUTE_MS;
  return stepMs === MINUTE_MS || Math.max(...counts) > MAX_SCANNED_READINGS ? 'minute' : `step-${stepMs}`;
}

/** Bucket width in milliseconds; undefined for raw readings and rollups. */
const stepMsOf = (resolution: SeriesResolution): number | undefined =>
  resolution.startsWith('step-') ? Number(resolution.slice('step-'.length)) : undefined;

/** Invalid input falls back to `minute`. */
function parseResolution(text: string): SeriesResolution {
  if (text === 'raw' || text === 'hour') return text;
  const [, stepMs] = /^step-([1-9]\d{0,5})$/.exec(text) ?? [];
  return stepMs === undefined ? 'minute' : `step-${Number(stepMs)}`;
}

export interface SeriesQuery {
  readonly from: string;
  readonly to: string;
  /** Metric names; defaults to all numeric and boolean metrics. */
  readonly metric?: readonly string[] | undefined;
  readonly prefer_raw?: boolean | undefined;
  readonly corrected?: boolean | undefined;
  readonly after?: string | undefined;
}

interface SelectedMetric extends ChartPart, ViewedSeries {
  /** For a boolean metric, its last reading before the time range. */
  readonly boolean?: { readonly initial: number | null; readonly atUs: number };
}

interface Span {
  readonly device: string;
  readonly fromMs: number;
  readonly toMs: number;
}

type Rollup = Record<keyof Point, number>;

const MAX_RANGE_MS = 10 * 366 * 86_400_000;
const cursorSchema = z.tuple([z.string().transform(parseResolution), z.number()]);

/**
 * Loads a device's time series at the finest resolution that fits a page. One query per metric keeps each query short.
 */
export async function loadSeries(
  { database }: DatabaseStore,
  actor: Actor,
  device: string,
  { from, to, metric: names, after, prefer_raw: prefersRaw = false, corrected }: SeriesQuery,
): Promise<Outcome<ReadingsResponse>> {
  const span = { device, fromMs: Date.parse(from), toMs: Date.parse(to) };
  if (!(span.fromMs < span.toMs)) return fieldErrorOutcome('to', 'must be later than from');
  if (span.toMs - span.fromMs > MAX_RANGE_MS) return fieldErrorOutcome('from', 'is more than ten years before to');
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const metrics = await findMetrics(database, actor, span, names, corrected === true);
  if (metrics === undefined) return deviceNotFound(device);

  const resumeAt = cursor.value;
  const resolution = resumeAt?.[0] ?? (await selectRetainedResolution(database, span, metrics, prefersRaw));
  const pointsPerMetric = Math.max(1, Math.floor(MAX_SERIES_POINTS / Math.max(1, metrics.length)));
  const rest = { ...span, fromMs: resumeAt?.[1] ?? span.fromMs };
  const found: Point[][] = [];
  let nextMs = Infinity;
  for (const metric of metrics) {
    const own = { ...rest, toMs: Math.min(rest.toMs, metric.untilMs ?? Infinity) };
    if (own.toMs <= own.fromMs) {
      found.push([]);
      continue;
    }
    const { points, truncatedAtMs = Infinity } =
      metric.boolean === undefined || resolution === 'raw'
        ? {
            points: await loadPoints(database, own, metric, resolution, pointsPerMetric + 2),
            truncatedAtMs: undefined,
          }
        : await loadBooleanChanges(database, own, metric);
    // A boolean can end a page within a bucket, which that page then has already returned.
    const fresh = resumeAt === undefined ? points : points.filter((point) => point.at_ms >= rest.fromMs - 0.001);
    found.push([...fresh]);
    // All metrics share one cursor: the earliest time at which any of them overflows the page.
    nextMs = Math.min(nextMs, truncatedAtMs, fresh[pointsPerMetric]?.at_ms ?? Infinity);
  }
  return successResult({
    from,
    to,
    resolution: resolution === 'raw' || resolution === 'minute' || resolution === 'hour' ? resolution : 'step',
    step_s: stepSeconds(resolution),
    series: metrics.flatMap((metric) => {
      if (metric.chartId !== metric.metricId) return [];
      const { name, unit, offsets } = metric;
      const parts = metrics.filter(({ chartId }) => chartId === metric.chartId);
      const points = mergePoints(parts.map((part) => found[metrics.indexOf(part)] ?? [])).filter(
        (point) => point.at_ms < nextMs,
      );
      const [boolean] = parts.flatMap((part) => part.boolean ?? []).sort((a, b) => b.atUs - a.atUs);
      return {
        metric: name,
        ...displayFieldsOf(metric),
        unit,
        at_ms: points.map((point) => point.at_ms - span.fromMs),
        min: points.map(({ min }) => min),
        max: points.map(({ max }) => max),
        mean: points.map(({ mean }) => mean),
        ...(offsets && { offsets: [...offsets] }),
        ...(boolean && { boolean: { initial: boolean.initial } }),
      };
    }),
    next: Number.isFinite(nextMs) ? encodePageCursor([resolution, nextMs]) : null,
  });
}

/**
 * The requested metrics and, if `isCorrected`, then those merged into them. Returns undefined if the device is missing or
 * hidden. String metrics are included only if requested by name.
 */
async function findMetrics(
  database: Pool,
  actor: Actor,
  { device, fromMs }: Span,
  names: readonly string[] | undefined,
  isCorrected: boolean,
): Promise<readonly SelectedMetric[] | undefined> {
  const { rows } = await database.query<{ metrics: readonly ConfiguredSeries[] }>(
    `SELECT (SELECT coalesce(jsonb_agg(s ORDER BY s."metricId"), '[]') FROM (
               SELECT ${CONFIGURED_SERIES_COLUMNS} FROM metrics m WHERE m.device_id = d.id) s) AS metrics
     FROM devices d WHERE d.id = $1 AND ${deviceVisibleSql('$2')}`,
    [device, actor.zones],
  );
  const all = rows[0]?.metrics;
  if (all === undefined) return undefined;
  const listed = isCorrected && names === undefined ? await withoutUnlisted(database, all) : all;
  const charts = listed.filter(({ name }) => names?.includes(name) ?? true);
  const own = charts.map((each): ChartPart => ({ ...each, chartId: each.metricId }));
  const parts = isCorrected ? [...own, ...mergedParts(all, charts)] : own;
  const metrics = await loadSeriesAs(database, parts, isCorrected ? 'corrected' : 'stored');
  const others = metrics.filter(({ isNumber }) => !isNumber);
  const newest = await readLatestReadings(database, others);
  const earlier = await readLatestReadings(
    database,
    others.map((each) => ({ ...each, toUs: Math.round(Math.min(fromMs, each.untilMs ?? Infinity) * 1000) })),
    { toUs: Math.round(fromMs * 1000) },
  );
  return metrics.flatMap((metric) => {
    const index = others.indexOf(metric);
    if (typeof newest[index]?.value !== 'boolean') return metric.isNumber || names !== undefined ? metric : [];
    const { value, timeUs: atUs = 0 } = earlier[index] ?? {};
    return { ...metric, boolean: { initial: typeof value === 'boolean' ? Number(value) : null, atUs } };
  });
}

/** Minute rollups can expire before readings and hourly rollups do, though not within a day. */
async function selectRetainedResolution(
  database: Pool,
  span: Span,
  metrics: readonly SelectedMetric[],
  prefersRaw: boolean,
): Promise<SeriesResolution> {
  const resolution = await selectResolution(database, span, metrics, prefersRaw);
  if (resolution !== 'minute' || span.fromMs > Date.now() - 86_400_000) return resolution;
  const hours = [span.fromMs, span.toMs + 60 * MINUTE_MS].map((atMs) => startOfRollup('hour', atMs));
  const expired = await database.query(
    `SELECT FROM (SELECT metric_id, time FROM readings_hour
                  WHERE device_id = $1 AND metric_id = ANY($2) AND time >= $3 AND time < $4 ORDER BY time LIMIT 1) h
     WHERE NOT EXISTS (SELECT FROM ${rollupsSql('minute', span.fromMs - 60 * MINUTE_MS, ['$1', 'h.metric_id', '$3', '$4'])} r
                       WHERE time < h.time + interval '1 hour')`,
    [span.device, metrics.map(({ metricId }) => metricId), ...hours],
  );
  if (expired.rowCount === 0) return resolution;
  return (await selectResolution(database, span, metrics, true)) === 'raw' ? 'raw' : 'hour';
}

async function selectResolution(
  database: Pool,
  { device, fromMs, toMs }: Span,
  metrics: readonly SelectedMetric[],
  prefersRaw: boolean,
): Promise<SeriesResolution> {
  const lengthMs = toMs - fromMs;
  const size = { lengthMs, metrics: metrics.length, counts: [] };
  const isLong = lengthMs > MAX_RAW_RANGE_MS;
  if (isLong && !prefersRaw) return chooseResolution(size);
  const [rollup, widthS] = isLong ? (['hour', 3600] as const) : (['minute', 60] as const);
  // A bucket at either end counts by its share of the range, or a few seconds of a waveform would never be raw.
  const { rows } = await database.query<{ id: number; count: number; first_ms: number | null }>(
    `SELECT m.id, coalesce(sum(r.readings * (least($4::float8, r.start_s + ${widthS}) - greatest($3::float8, r.start_s)) / ${widthS}), 0)::float8 AS count,
       min(r.start_s) * 1000 AS first_ms
     FROM unnest($2::smallint[]) AS m (id) LEFT JOIN LATERAL (
       SELECT readings, extract(epoch FROM time)::float8 AS start_s
       FROM ${rollupsSql(rollup, fromMs, ['$1', 'm.id', '$5', 'to_timestamp($4::float8)'])} r) r ON true
     GROUP BY m.id`,
    [device, metrics.map(({ metricId }) => metricId), fromMs / 1000, toMs / 1000, startOfRollup(rollup, fromMs)],
  );
  const counts = rows.map(({ count }) => count);
  const usual = chooseResolution({ ...size, counts });
  if (!prefersRaw && (usual === 'minute' || fromMs > Date.now() - 86_400_000)) return usual;
  // Rollups can be retained longer than readings.
  const firstBuckets = rows.flatMap(({ id, first_ms: firstMs }) =>
    firstMs === null ? [] : { device, metricId: id, fromUs: firstMs * 1000, toUs: firstMs * 1000 + widthS * 1e6 },
  );
  if ((await readLatestReadings(database, await loadSeriesAs(database, firstBuckets, 'stored'))).includes(undefined))
    return lengthMs > MAX_MINUTE_RANGE_MS ? 'hour' : 'minute';
  return prefersRaw && Math.max(...counts) <= MAX_PREFERRED_RAW ? 'raw' : usual;
}

function startOfRollup(rollup: 'minute' | 'hour', atMs: number): string {
  const widthMs = rollup === 'hour' ? 60 * MINUTE_MS : MINUTE_MS;
  return formatTimestamptz(Math.floor(atMs / widthMs) * widthMs * 1000);
}

const toPoint = (timeUs: number, value: number): Point => ({
  at_ms: timeUs / 1000,
  min: value,
  max: value,
  mean: value,
});

async function loadBooleanChanges(database: Pool, { fromMs, toMs }: Span, metric: ViewedSeries) {
  const series = { ...metric, fromUs: Math.round(fromMs * 1000), toUs: Math.round(toMs * 1000) };
  const { changes, truncatedAtUs } = await readBooleanChanges(database, series, MAX_SCANNED_READINGS);
  return {
    points: changes.map(({ timeUs, value }) => toPoint(timeUs, Number(value))),
    truncatedAtMs: truncatedAtUs === undefined ? undefined : truncatedAtUs / 1000,
  };
}

async function loadPoints(
  database: Pool,
  { device, fromMs, toMs }: Span,
  metric: SelectedMetric,
  resolution: SeriesResolution,
  limit: number,
): Promise<readonly Point[]> {
  if (resolution === 'minute' || resolution === 'hour')
    return await loadRollups(database, { device, fromMs, toMs }, metric, resolution, limit);
  const series = [{ ...metric, fromUs: Math.round(fromMs * 1000), toUs: Math.round(toMs * 1000) }];
  const stepMs = stepMsOf(resolution);
  if (stepMs === undefined) {
    const [readings = []] = await readSeries(database, series, { limit, numbersOnly: metric.boolean === undefined });
    return readings.map(({ timeUs, value }) => toPoint(timeUs, Number(value) || 0));
  }
  const query = { originUs: 0, widthUs: stepMs * 1000, limit: MAX_SCANNED_READINGS };
  const [buckets = []] = await readSeriesBuckets(database, series, query);
  return buckets
    .slice(0, limit)
    .map(({ index, min, max, sum, count }) => ({ at_ms: index * stepMs, min, max, mean: sum / count, numbers: count }));
}

async function loadRollups(
  database: Pool,
  { device, fromMs, toMs }: Span,
  series: ViewedSeries,
  rollup: 'minute' | 'hour',
  limit: number,
): Promise<readonly Rollup[]> {
  const { metricId, offsets = [] } = series;
  const sourceSql = series.voids === undefined ? rollupsSql : keptRollupsSql;
  const { rows } = await database.query<Rollup>(
    `SELECT (extract(epoch FROM time) * 1000)::float8 AS at_ms, min, max, sum / numbers AS mean, numbers::float8
     FROM ${sourceSql(rollup, fromMs, ['$1', '$2', '$3', 'to_timestamp($4::float8)'])} r
     WHERE numbers > 0 ORDER BY time LIMIT $5`,
    [device, metricId, startOfRollup(rollup, fromMs), toMs / 1000, limit],
  );
  for (const row of offsets.length === 0 ? [] : rows) {
    // An hour in which the offset changes is summed up from its minutes, for as long as those are retained.
    const hour = { device, fromMs: row.at_ms, toMs: row.at_ms + 60 * MINUTE_MS };
    const isMixed = rollup === 'hour' && splitByOffset(offsets, hour.fromMs, hour.toMs).length > 1;
    const minutes = isMixed ? await loadRollups(database, hour, series, 'minute', 60) : [];
    const offset = offsetAt(offsets, row.at_ms);
    for (const field of ['min', 'max', 'mean'] as const) row[field] = addOffset(row[field], offset);
    if (minutes.length === 0) continue;
    [row.min, row.max] = [Math.min(...minutes.map(({ min }) => min)), Math.max(...minutes.map(({ max }) => max))];
    row.mean = minutes.reduce((sum, { mean, numbers }) => sum + mean * numbers, 0) / row.numbers;
  }
  return rows;
}

/** Seconds covered by one point; null for raw readings. */
function stepSeconds(resolution: SeriesResolution): number | null {
  if (resolution === 'raw') return null;
  if (resolution === 'hour') return 3600;
  return (stepMsOf(resolution) ?? 60_000) / 1000;
}
