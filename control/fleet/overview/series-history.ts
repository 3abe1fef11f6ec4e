import type { Pool } from 'pg';
import type { TileMetric } from '../../../contracts/api/overview.ts';
import { DAY_S } from '../../../core/time/units.ts';
import type { ViewedSeries } from '../../../platform/postgres/readings/series-query.ts';
import { addOffset, offsetAt } from '../../../core/records/calibration.ts';
import { keptRollupsSql } from '../../../platform/postgres/readings/voided-rollups.ts';

export type SeriesHistory = NonNullable<TileMetric['history']>;

/** A day has 1,440 minute rollups per series. More series than this use the hour rollups, which bounds the scan. */
const MAX_FINE_SERIES = 16;
const FINE = { unit: 'minute', stepS: 900 } as const;
const COARSE = { unit: 'hour', stepS: 3600 } as const;
const DAY = ['s.device_id', 's.metric_id', '$3::timestamptz', '$4::timestamptz'] as const;

/**
 * Loads the minimum and maximum per bucket over the last 24 hours, in the order of `series`, with one statement.
 * A bucket gets the offset in force at its start. Voided readings are left out.
 */
export async function loadDayHistories(database: Pool, series: readonly ViewedSeries<'kept' | 'corrected'>[]) {
  if (series.length === 0) return [];
  const { unit, stepS } = series.length <= MAX_FINE_SERIES ? FINE : COARSE;
  const length = DAY_S / stepS + 1;
  const fromS = Math.floor(Date.now() / 1000 / stepS) * stepS - DAY_S;
  const [from, to] = [fromS, fromS + length * stepS].map((s) => new Date(s * 1000).toISOString());
  const { rows } = await database.query<{ buckets: readonly (readonly [number, number, number])[] }>(
    `SELECT (SELECT coalesce(json_agg(json_build_array(index, low, high)), '[]') FROM (
       SELECT floor(date_part('epoch', time - $3::timestamptz) / $5) AS index, min(min) AS low, max(max) AS high
       FROM ${keptRollupsSql(unit, fromS * 1000, DAY)} r WHERE numbers > 0 GROUP BY 1) b) AS buckets
     FROM unnest($1::text[], $2::smallint[]) WITH ORDINALITY AS s (device_id, metric_id, ordinal) ORDER BY ordinal`,
    [series.map(({ device }) => device), series.map(({ metricId }) => metricId), from, to, stepS],
  );
  return rows.map(({ buckets }, at): SeriesHistory => {
    const min = Array.from({ length }, (): number | null => null);
    const max = [...min];
    for (const [index, low, high] of buckets) {
      const offset = offsetAt(series[at]?.offsets ?? [], (fromS + index * stepS) * 1000);
      [min[index], max[index]] = [addOffset(low, offset), addOffset(high, offset)];
    }
    return { from: from ?? '', step_s: stepS, min, max };
  });
}
