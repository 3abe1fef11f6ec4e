import type { Pool } from 'pg';
import type { DeviceActivity } from '../../../contracts/api/devices.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { readSeriesBuckets } from '../../../platform/postgres/readings/aggregate-series.ts';
import type { NamedSeries, SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import type { DeviceStores } from './presence.ts';
import { keptRollupsSql } from '../../../platform/postgres/readings/voided-rollups.ts';
import { loadSeriesAs } from '../readings/series-views.ts';

/** Maximum readings scanned per query, across all devices. More would block the embedded database for too long. */
const MAX_SCANNED_READINGS = 30_000;
/**
 * The scan is split so that other queries can run in between. If it needs more parts than this, minute rollups are
 * used.
 */
const MAX_QUERIES = 6;
const STEPS = 60;
const AXES = /^(.*)_[xyz]$/;

interface ActivityRow {
  readonly device: string;
  readonly metric: string;
  readonly unit: string | null;
  readonly steps: readonly Step[];
}

/** One time bucket. */
type Step = readonly [index: number, min: number, max: number, mean: number];

/** Selects the numeric metrics to plot for the devices in $1: the three acceleration axes, or else the first metric. */
const METRICS = `
  SELECT m.device_id AS device, m.metric_id AS "metricId", m.name, m.unit FROM metrics m JOIN devices d ON d.id = m.device_id
  WHERE d.id = ANY($1) AND ${deviceVisibleSql('$2')} AND m.is_number IS NOT false
    AND (m.unit = 'm/s2' AND m.name ~ '_[xyz]$' OR m.metric_id = (
      SELECT f.metric_id FROM metrics f WHERE f.device_id = m.device_id AND f.is_number IS NOT false
      ORDER BY f.hidden OR f.merged_into IS NOT NULL, f.metric_id LIMIT 1))
  ORDER BY m.device_id, m.metric_id`;

const LAST_HOUR = [
  's.device_id',
  's.metric_id',
  'to_timestamp($3::float8)',
  `to_timestamp($3::float8 + ${60 * STEPS})`,
] as const;

/** An hour of minute rollups from $3 (Unix seconds), for each series. */
const BY_MINUTES = `
  SELECT (
    SELECT coalesce(jsonb_agg(jsonb_build_array(
      ((extract(epoch FROM time) - $3::float8) / 60)::integer, min, max, sum / numbers) ORDER BY time), '[]')
    FROM ${keptRollupsSql('minute', Infinity, LAST_HOUR)} r WHERE numbers > 0) AS steps
  FROM unnest($1::text[], $2::smallint[]) WITH ORDINALITY AS s (device_id, metric_id, ordinal) ORDER BY ordinal`;

/**
 * Returns the recent peak values of each device. Omits devices that are hidden from the actor or have no numeric
 * metric.
 */
export async function loadRecentDevicePeaks(
  { database, contacts }: DeviceStores,
  actor: Actor,
  devices: readonly string[],
): Promise<readonly DeviceActivity[]> {
  const fleet = await contacts.read();
  const perMinute = devices.reduce((sum, device) => {
    const { readings = 0, packs = 1, periodUs = 60e6 } = fleet.find(device) ?? {};
    return sum + (readings / packs) * (60e6 / Math.max(1000, periodUs));
  }, 0);
  const queries = Math.max(1, Math.ceil(perMinute / MAX_SCANNED_READINGS));
  const stepS = queries <= MAX_QUERIES ? 1 : 60;
  // Exclude the current bucket: it is incomplete and would look like a gap.
  const fromS = Math.floor(Date.now() / 1000 / stepS - STEPS) * stepS;
  const { rows: series } = await database.query<NamedSeries>(METRICS, [devices, actor.zones]);
  const steps = await (stepS === 1
    ? loadSeconds(database, await loadSeriesAs(database, series, 'kept'), fromS, queries)
    : loadMinutes(database, series, fromS));
  const rows = series.map(({ device, name, unit }, index) => ({
    device,
    metric: name,
    unit,
    steps: steps[index] ?? [],
  }));
  const byDevice = Map.groupBy(rows, ({ device }) => device);
  return [...byDevice].flatMap(([device, metrics]) => {
    const [first] = metrics;
    if (first === undefined) return [];
    const axes = findAxes(metrics);
    const measured = axes === undefined ? [first] : axes.metrics;
    return {
      device,
      measure: axes?.measure ?? first.metric,
      unit: measured[0]?.unit ?? null,
      from: new Date(fromS * 1000).toISOString(),
      step_s: stepS,
      peaks: peaksOf(measured, axes !== undefined),
    };
  });
}

/** Loads a minute of one-second buckets for each series, split over several queries. */
async function loadSeconds(
  database: Pool,
  series: readonly SeriesAs<'kept'>[],
  fromS: number,
  queries: number,
): Promise<readonly (readonly Step[])[]> {
  const steps = series.map((): Step[] => []);
  const edgeUs = (query: number): number => (fromS + Math.round((query * STEPS) / queries)) * 1e6;
  for (let query = 0; query < queries; query += 1) {
    const parts = await readSeriesBuckets(database, series, {
      fromUs: edgeUs(query),
      toUs: edgeUs(query + 1),
      originUs: fromS * 1e6,
      widthUs: 1e6,
      limit: MAX_SCANNED_READINGS,
      newest: true,
    });
    for (const [at, buckets] of parts.entries()) {
      steps[at]?.push(...buckets.map(({ index, min, max, sum, count }): Step => [index, min, max, sum / count]));
    }
  }
  return steps;
}

async function loadMinutes(
  database: Pool,
  series: readonly NamedSeries[],
  fromS: number,
): Promise<readonly (readonly Step[])[]> {
  const keys = [series.map(({ device }) => device), series.map(({ metricId }) => metricId)];
  const { rows } = await database.query<{ steps: readonly Step[] }>(BY_MINUTES, [...keys, fromS]);
  return rows.map(({ steps }) => steps);
}

function findAxes(
  metrics: readonly ActivityRow[],
): { readonly measure: string; readonly metrics: readonly ActivityRow[] } | undefined {
  for (const [name, axes] of Map.groupBy(metrics, ({ metric }) => AXES.exec(metric)?.[1] ?? '')) {
    if (name !== '' && axes.length === 3) return { measure: 'acceleration', metrics: axes };
  }
  return undefined;
}

/** Subtracts each axis's mean (gravity) and combines the per-axis peaks as if they were simultaneous. */
function peaksOf(metrics: readonly ActivityRow[], isVector: boolean): (number | null)[] {
  const peaks = Array.from({ length: STEPS }, (): number | null => null);
  for (const { steps } of metrics) {
    const mean = steps.reduce((sum, [, , , each]) => sum + each, 0) / Math.max(1, steps.length);
    for (const [step, min, max] of steps) {
      const before = peaks[step];
      if (before === undefined) continue;
      peaks[step] = isVector ? Math.hypot(before ?? 0, Math.max(max - mean, mean - min)) : max;
    }
  }
  return peaks;
}
