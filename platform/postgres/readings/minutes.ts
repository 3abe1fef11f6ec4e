/** A series' minute rollups are its rows in `readings_minute`, plus the packed samples that those do not count. */
import { decodeChunkValues } from '../../../core/telemetry/chunk/chunk.ts';
import { decodePackedTiming } from '../../../core/telemetry/chunk/packed-readings.ts';
import { MAX_ROLLUP_ABS_VALUE } from './merge-rollups.ts';
import {
  formatTimestamptz,
  nextMidnightUs,
  SERIES_DATA,
  unixMicrosecondsSql,
  type Queryable,
  type ViewedSeries,
} from './series-query.ts';

/** A day keeps its stored minutes for this long after its end, so queries for the last day can read the table alone. */
export const MINUTES_STORED_MS = 25 * 3_600_000;
const CLOCK_MARGIN_MS = 1_800_000;

export type Unit = 'minute' | 'hour';
/** SQL for a device, a metric id, and a range whose end is exclusive. */
export type Selection = readonly [string, string, string, string];

const mayBeDropped = (unit: Unit, fromMs: number): boolean =>
  unit === 'minute' && fromMs < Date.now() - MINUTES_STORED_MS + CLOCK_MARGIN_MS;

const storedSql = (unit: Unit, [device, metricId, from, to]: Selection): string =>
  `(SELECT * FROM readings_${unit} WHERE device_id = ${device} AND metric_id = ${metricId} AND time >= ${from} AND time < ${to})`;

/** SQL for a FROM item with the rollups of one series, in a range that starts no earlier than `fromMs`. */
export const rollupsSql = (unit: Unit, fromMs: number, selection: Selection): string =>
  mayBeDropped(unit, fromMs) ? `minutes_between(${selection.join(', ')})` : storedSql(unit, selection);

/** `start` is in Unix minutes. */
type Rollup = [start: number, numbers: number, sum: number | null, min: number, max: number];
/** An extreme is null if it equals the sum, which halves the time for single readings. */
type StoredColumns = Record<'starts' | 'counts' | 'sums' | 'lows' | 'highs', (number | null)[] | null>;
type PackedRow = Record<'firstUs' | 'stepMs' | 'samples', number> & Record<'data' | 'timing', string>;

const PACKED_ROWS = `(SELECT json_agg(p) FROM (
  SELECT ${unixMicrosecondsSql('first_at')} AS "firstUs", step_ms AS "stepMs", samples, encode(timing, 'base64') AS timing,
    encode(${SERIES_DATA}, 'base64') AS data
  FROM minuteless_rows, LATERAL (SELECT 8 * metric_index AS header) h
  WHERE device_id = $1 AND metric_id = $2 AND last_at >= $3 AND last_at < $6) p)`;

/** The first rollups with numbers that begin in a range. Decodes packed rows here, which is several times faster than SQL. */
export async function readRollups(
  database: Queryable,
  { device, metricId }: ViewedSeries<'stored'>,
  unit: Unit,
  [fromMs, toMs]: readonly [number, number],
  limit: number,
): Promise<Rollup[]> {
  const hasPacked = mayBeDropped(unit, fromMs);
  const { rows } = await database.query<StoredColumns & { packed?: PackedRow[] | null }>(
    `SELECT json_agg((date_part('epoch', time) / 60)::integer) AS starts, json_agg(numbers) AS counts, json_agg(sum) AS sums,
       json_agg(nullif(min, sum)) AS lows, json_agg(nullif(max, sum)) AS highs ${hasPacked ? `, ${PACKED_ROWS} AS packed` : ''}
     FROM (SELECT * FROM ${storedSql(unit, ['$1', '$2', '$3', '$4'])} r WHERE numbers > 0 ORDER BY time LIMIT $5) r`,
    [device, metricId, ...[fromMs * 1000, toMs * 1000].map(formatTimestamptz), limit].concat(
      hasPacked ? formatTimestamptz(nextMidnightUs(toMs * 1000)) : [],
    ),
  );
  const { starts, counts, sums, lows, highs, packed } = rows[0] ?? {};
  const stored = (starts ?? []).map(
    (start, at) => [start, counts?.[at], sums?.[at], lows?.[at] ?? sums?.[at], highs?.[at] ?? sums?.[at]] as Rollup,
  );
  if (!packed) return stored;
  const samples = packed.flatMap((row) => {
    const values = decodeChunkValues({ ...row, data: Buffer.from(row.data, 'base64') }, 0);
    const { timesUs } = decodePackedTiming({ ...row, timing: Buffer.from(row.timing, 'base64') });
    return Array.from(values, (value, at): Rollup => [
      (timesUs[at] ?? 0) / 60e6,
      1,
      Math.abs(value) < MAX_ROLLUP_ABS_VALUE ? value : null,
      value,
      value,
    ]);
  });
  // In the order of `minute_parts`, which decides how sums are rounded.
  const byStart = (a: Rollup, b: Rollup): number => a[0] - b[0];
  for (const sample of samples.sort(byStart)) sample[0] = Math.floor(sample[0]);
  const minutes: Rollup[] = [];
  for (const part of samples.concat(stored).sort(byStart)) {
    const [[start, numbers, sum, min, max], last] = [part, minutes.at(-1)];
    if (last?.[0] === start)
      last.splice(
        1,
        4,
        last[1] + numbers,
        sum === null ? last[2] : (last[2] ?? 0) + sum,
        Math.min(last[3], min),
        Math.max(last[4], max),
      );
    else if (start * 60_000 >= fromMs && start * 60_000 < toMs) minutes.push(part);
  }
  return minutes.slice(0, limit);
}
