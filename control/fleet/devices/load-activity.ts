import type { Pool } from 'pg';
import type { DeviceActivity } from '../../../contracts/api/devices.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { DeviceStores } from './presence.ts';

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
  /** One entry per time bucket: index, minimum, maximum and mean. */
  readonly steps: readonly (readonly [number, number, number, number])[];
}

interface Source {
  readonly stepS: number;
  readonly sql: string;
  /** Number of queries to run, each covering a share of the time buckets. */
  readonly queries: number;
}

/** Selects the numeric metrics to plot for the devices in $1: the three acceleration axes, or else the first metric. */
const METRICS = `
  SELECT m.device_id, m.metric_id, m.name, m.unit FROM metrics m JOIN devices d ON d.id = m.device_id
  WHERE d.id = ANY($1) AND ${deviceVisibleSql('$2')} AND m.is_number IS NOT false
    AND (m.unit = 'm/s2' AND m.name ~ '_[xyz]$' OR m.metric_id = (
      SELECT min(f.metric_id) FROM metrics f WHERE f.device_id = m.device_id AND f.is_number IS NOT false))`;

const sqlOf = (rows: string): string => `
  SELECT m.device_id AS device, m.name AS metric, m.unit, s.steps FROM (${METRICS}) m CROSS JOIN LATERAL (
    SELECT coalesce(jsonb_agg(jsonb_build_array(step, min, max, mean) ORDER BY step), '[]') AS steps FROM (${rows}) by_step) s
  ORDER BY m.device_id, m.metric_id`;

/**
 * The last minute in one-second buckets. $3 is the start in Unix seconds, $4 the row limit per metric, and $5 and $6
 * the half-open range of buckets.
 */
const BY_SECONDS = sqlOf(`
  SELECT floor(extract(epoch FROM time) - $3::float8)::integer AS step, min(value), max(value), avg(value) AS mean FROM (
    SELECT time, value FROM readings WHERE device_id = m.device_id AND metric_id = m.metric_id AND value IS NOT NULL
      AND time >= to_timestamp($3::float8 + $5) AND time < to_timestamp($3::float8 + $6) ORDER BY time DESC LIMIT $4) scanned
  GROUP BY 1`);
/** The last hour in one-minute buckets. */
const BY_MINUTES = sqlOf(`
  SELECT ((extract(epoch FROM time) - $3::float8) / 60)::integer AS step, min, max, sum / numbers AS mean FROM readings_minute
  WHERE device_id = m.device_id AND metric_id = m.metric_id AND numbers > 0
    AND time >= to_timestamp($3::float8 + 60 * $5) AND time < to_timestamp($3::float8 + 60 * $6) LIMIT $4`);

/**
 * Returns the recent peak values of each device. Omits devices that are hidden from the actor or have no numeric
 * metric.
 */
export async function loadDeviceActivity(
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
  const source: Source =
    queries <= MAX_QUERIES ? { stepS: 1, sql: BY_SECONDS, queries } : { stepS: 60, sql: BY_MINUTES, queries: 1 };
  const { stepS } = source;
  // Exclude the current bucket: it is incomplete and would look like a gap.
  const fromS = Math.floor(Date.now() / 1000 / stepS - STEPS) * stepS;
  const rows = await loadRows(database, source, [devices, actor.zones, fromS, MAX_SCANNED_READINGS]);
  const byDevice = group(rows, ({ device }) => device);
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

/** Runs the partial queries and merges their buckets into one row per metric. */
async function loadRows(
  database: Pool,
  { sql, queries }: Source,
  values: readonly unknown[],
): Promise<readonly ActivityRow[]> {
  const metrics = new Map<string, ActivityRow>();
  for (let query = 0; query < queries; query += 1) {
    const part = [query, query + 1].map((edge) => Math.round((edge * STEPS) / queries));
    const { rows } = await database.query<ActivityRow>(sql, [...values, ...part]);
    for (const row of rows) {
      const key = JSON.stringify([row.device, row.metric]);
      metrics.set(key, { ...row, steps: [...(metrics.get(key)?.steps ?? []), ...row.steps] });
    }
  }
  return [...metrics.values()];
}

function findAxes(
  metrics: readonly ActivityRow[],
): { readonly measure: string; readonly metrics: readonly ActivityRow[] } | undefined {
  for (const [name, axes] of group(metrics, ({ metric }) => AXES.exec(metric)?.[1] ?? '')) {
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

function group<T>(items: readonly T[], keyOf: (item: T) => string): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const known = groups.get(keyOf(item));
    if (known === undefined) groups.set(keyOf(item), [item]);
    else known.push(item);
  }
  return groups;
}
