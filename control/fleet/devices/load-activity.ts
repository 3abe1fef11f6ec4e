import type { Pool } from 'pg';
import type { Activity } from '../../../contracts/api/devices.ts';
import { isSeenBy, type Actor } from '../../actor.ts';
import type { DeviceStores } from './contacts.ts';

/** Readings of all devices together that a query looks at: more would keep an embedded database for too long. */
const MOST_SCANNED = 30_000;
/** Others come in between. With more to look at minutes have to do. */
const MOST_QUERIES = 6;
const STEPS = 60;
const AXES = /^(.*)_[xyz]$/;

interface ActivityRow {
  readonly device: string;
  readonly metric: string;
  readonly unit: string | null;
  /** Of each step: its number, and the smallest, largest and mean value. */
  readonly steps: readonly (readonly [number, number, number, number])[];
}

interface Source {
  readonly stepS: number;
  readonly sql: string;
  /** Each for its part of the steps. */
  readonly queries: number;
}

/** The metrics of $1 that may have numbers: the three axes of an acceleration, or else the first one. */
const METRICS = `
  SELECT m.device_id, m.metric_id, m.name, m.unit FROM metrics m JOIN devices d ON d.id = m.device_id
  WHERE d.id = ANY($1) AND ${isSeenBy('$2')} AND m.is_number IS NOT false
    AND (m.unit = 'm/s2' AND m.name ~ '_[xyz]$' OR m.metric_id = (
      SELECT min(f.metric_id) FROM metrics f WHERE f.device_id = m.device_id AND f.is_number IS NOT false))`;

const sqlOf = (rows: string): string => `
  SELECT m.device_id AS device, m.name AS metric, m.unit, s.steps FROM (${METRICS}) m CROSS JOIN LATERAL (
    SELECT coalesce(jsonb_agg(jsonb_build_array(step, min, max, mean) ORDER BY step), '[]') AS steps FROM (${rows}) by_step) s
  ORDER BY m.device_id, m.metric_id`;

/**
 * The last minute, by seconds. $3 is its beginning in Unix seconds, $4 how many readings of a metric there may be, and $5 and $6 are the
 * steps from and before which to look.
 */
const BY_SECONDS = sqlOf(`
  SELECT floor(extract(epoch FROM time) - $3::float8)::integer AS step, min(value), max(value), avg(value) AS mean FROM (
    SELECT time, value FROM readings WHERE device_id = m.device_id AND metric_id = m.metric_id AND value IS NOT NULL
      AND time >= to_timestamp($3::float8 + $5) AND time < to_timestamp($3::float8 + $6) ORDER BY time DESC LIMIT $4) scanned
  GROUP BY 1`);
/** The last hour, by minutes. */
const BY_MINUTES = sqlOf(`
  SELECT ((extract(epoch FROM time) - $3::float8) / 60)::integer AS step, min, max, sum / numbers AS mean FROM readings_minute
  WHERE device_id = m.device_id AND metric_id = m.metric_id AND numbers > 0
    AND time >= to_timestamp($3::float8 + 60 * $5) AND time < to_timestamp($3::float8 + 60 * $6) LIMIT $4`);

/** How strong each device was lately. What an actor does not see, and what has no numbers, is left out. */
export async function loadActivity(
  { database, contacts }: DeviceStores,
  actor: Actor,
  devices: readonly string[],
): Promise<readonly Activity[]> {
  const fleet = await contacts.read();
  const perMinute = devices.reduce((sum, device) => {
    const { readings = 0, packs = 1, periodUs = 60e6 } = fleet.find(device) ?? {};
    return sum + (readings / packs) * (60e6 / Math.max(1000, periodUs));
  }, 0);
  const queries = Math.max(1, Math.ceil(perMinute / MOST_SCANNED));
  const source: Source =
    queries <= MOST_QUERIES ? { stepS: 1, sql: BY_SECONDS, queries } : { stepS: 60, sql: BY_MINUTES, queries: 1 };
  const { stepS } = source;
  // The step that is not over would look like silence.
  const fromS = Math.floor(Date.now() / 1000 / stepS - STEPS) * stepS;
  const rows = await loadRows(database, source, [devices, actor.zones, fromS, MOST_SCANNED]);
  const byDevice = group(rows, ({ device }) => device);
  return [...byDevice].flatMap(([device, metrics]) => {
    const [first] = metrics;
    if (first === undefined) return [];
    const axes = axesAmong(metrics);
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

/** Each metric once, with the steps of all queries. */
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

function axesAmong(
  metrics: readonly ActivityRow[],
): { readonly measure: string; readonly metrics: readonly ActivityRow[] } | undefined {
  for (const [name, axes] of group(metrics, ({ metric }) => AXES.exec(metric)?.[1] ?? '')) {
    if (name !== '' && axes.length === 3) return { measure: 'acceleration', metrics: axes };
  }
  return undefined;
}

/** Gravity is the mean of each axis; the peaks of the axes are taken together, as if they came at once. */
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
