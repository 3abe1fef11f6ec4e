import type { Pool } from 'pg';
import { z } from 'zod';
import type { Readings } from '../../../contracts/api/devices.ts';
import { accept } from '../../../core/result.ts';
import { isSeenBy, type Actor } from '../../actor.ts';
import { formatPlace, parsePlace } from '../../cursor.ts';
import { refuse, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import {
  chooseResolution,
  LONGEST_RAW_MS,
  MOST_POINTS,
  MOST_SCANNED,
  parseResolution,
  stepMsOf,
  type Resolution,
} from './choose-resolution.ts';
import { noSuchDevice } from './stored-device.ts';

export interface SeriesChoice {
  readonly from: string;
  readonly to: string;
  /** All numbers unless told. */
  readonly metric?: readonly string[] | undefined;
  readonly after?: string | undefined;
}

interface ChosenMetric {
  readonly id: number;
  readonly name: string;
  readonly unit: string | null;
}

interface Span {
  readonly device: string;
  readonly fromMs: number;
  readonly toMs: number;
}

interface Point {
  readonly at_ms: number;
  readonly min: number | null;
  readonly max: number | null;
  readonly mean: number | null;
}

const LONGEST_MS = 10 * 366 * 86_400_000;
const placeSchema = z.tuple([z.string().transform(parseResolution), z.number()]);

/** What a device has measured, for plots: as fine as fits. Each metric is a query of its own, so that none takes long. */
export async function loadSeries(
  { database }: DatabaseStore,
  actor: Actor,
  device: string,
  { from, to, metric: names, after }: SeriesChoice,
): Promise<Outcome<Readings>> {
  const span = { device, fromMs: Date.parse(from), toMs: Date.parse(to) };
  if (!(span.fromMs < span.toMs)) return refuseMember('to', 'must be later than from');
  if (span.toMs - span.fromMs > LONGEST_MS) return refuseMember('from', 'is more than ten years before to');
  const place = parsePlace(placeSchema, after);
  if (!place.ok) return place;
  const metrics = await findMetrics(database, actor, device, names);
  if (metrics === undefined) return noSuchDevice(device);

  const begun = place.value;
  const resolution = begun?.[0] ?? (await choose(database, span, metrics));
  const most = Math.max(1, Math.floor(MOST_POINTS / Math.max(1, metrics.length)));
  const rest = { ...span, fromMs: begun?.[1] ?? span.fromMs };
  const found: Point[][] = [];
  for (const { id } of metrics) found.push([...(await loadPoints(database, rest, id, resolution, most + 1))]);
  // The next page begins for all of them where the first one has no more room.
  const nextMs = Math.min(...found.map((points) => points[most]?.at_ms ?? Infinity));
  return accept({
    from,
    to,
    resolution: resolution === 'raw' || resolution === 'minute' || resolution === 'hour' ? resolution : 'step',
    step_s: lengthS(resolution),
    series: metrics.map(({ name, unit }, index) => {
      const points = (found[index] ?? []).filter((point) => point.at_ms < nextMs);
      return {
        metric: name,
        unit,
        at_ms: points.map((point) => point.at_ms - span.fromMs),
        min: points.map(({ min }) => min),
        max: points.map(({ max }) => max),
        mean: points.map(({ mean }) => mean),
      };
    }),
    next: Number.isFinite(nextMs) ? formatPlace([resolution, nextMs]) : null,
  });
}

const refuseMember = (member: string, detail: string) =>
  refuse('schema-invalid', `${member} ${detail}`, [{ pointer: `/${member}`, detail }]);

/** Undefined when the actor sees no such device. Those that never had a number are left out unless they are named. */
async function findMetrics(
  database: Pool,
  actor: Actor,
  device: string,
  names: readonly string[] | undefined,
): Promise<readonly ChosenMetric[] | undefined> {
  const { rows } = await database.query<{ metrics: readonly ChosenMetric[] }>(
    `SELECT (SELECT coalesce(jsonb_agg(jsonb_build_object('id', m.metric_id, 'name', m.name, 'unit', m.unit) ORDER BY m.metric_id), '[]')
             FROM metrics m WHERE m.device_id = d.id AND (m.name = ANY($3) OR ($3::text[] IS NULL AND m.is_number IS NOT false))) AS metrics
     FROM devices d WHERE d.id = $1 AND ${isSeenBy('$2')}`,
    [device, actor.zones, names ?? null],
  );
  return rows[0]?.metrics;
}

async function choose(database: Pool, span: Span, metrics: readonly ChosenMetric[]): Promise<Resolution> {
  const { device, fromMs, toMs } = span;
  const lengthMs = toMs - fromMs;
  const asked = { lengthMs, metrics: metrics.length, counts: [] };
  if (lengthMs > LONGEST_RAW_MS) return chooseResolution(asked);
  const { rows } = await database.query<{ count: number }>(
    `SELECT coalesce(sum(r.readings), 0)::float8 AS count
     FROM unnest($2::smallint[]) AS m (id) LEFT JOIN readings_minute r ON r.device_id = $1 AND r.metric_id = m.id
       AND r.time >= date_trunc('minute', to_timestamp($3::float8)) AND r.time < to_timestamp($4::float8)
     GROUP BY m.id`,
    [device, metrics.map(({ id }) => id), fromMs / 1000, toMs / 1000],
  );
  return chooseResolution({ ...asked, counts: rows.map(({ count }) => count) });
}

const RANGE = `device_id = $1 AND metric_id = $2 AND time >= to_timestamp($3::float8) AND time < to_timestamp($4::float8)`;
const AT = (column: string): string => `(extract(epoch FROM ${column}) * 1000)::float8 AS at_ms`;

const RAW = `SELECT ${AT('time')}, value AS min, value AS max, value AS mean FROM readings
  WHERE ${RANGE} AND value IS NOT NULL ORDER BY time LIMIT $5`;
const ROLLED_UP = (
  table: string,
): string => `SELECT ${AT('time')}, min, max, sum / nullif(numbers, 0) AS mean FROM ${table}
  WHERE ${RANGE} AND numbers > 0 ORDER BY time LIMIT $5`;
const STEPS = `SELECT ${AT('step')}, min(value), max(value), avg(value) AS mean FROM (
    SELECT date_bin($6::float8 * interval '1 millisecond', time, timestamptz 'epoch') AS step, value FROM readings
    WHERE ${RANGE} AND value IS NOT NULL ORDER BY time LIMIT ${MOST_SCANNED}) scanned
  GROUP BY step ORDER BY step LIMIT $5`;

const SQL: ReadonlyMap<Resolution, string> = new Map([
  ['raw', RAW],
  ['minute', ROLLED_UP('readings_minute')],
  ['hour', ROLLED_UP('readings_hour')],
]);

async function loadPoints(
  database: Pool,
  { device, fromMs, toMs }: Span,
  metric: number,
  resolution: Resolution,
  limit: number,
): Promise<readonly Point[]> {
  const stepMs = stepMsOf(resolution);
  const values = [device, metric, fromMs / 1000, toMs / 1000, limit, ...(stepMs === undefined ? [] : [stepMs])];
  return (await database.query<Point>(SQL.get(resolution) ?? STEPS, values)).rows;
}

/** Of a point; null for a single reading. */
function lengthS(resolution: Resolution): number | null {
  if (resolution === 'raw') return null;
  if (resolution === 'hour') return 3600;
  return (stepMsOf(resolution) ?? 60_000) / 1000;
}
