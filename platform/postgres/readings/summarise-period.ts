import { addOffset, splitByOffset } from '../../../core/records/calibration.ts';
import { keptPeriods, type Period } from '../../../core/records/voids.ts';
import { HOUR_US } from '../../../core/time/units.ts';
import { rollupsSql, type Unit } from './minutes.ts';
import { formatTimestamptz, type Queryable, type ViewedSeries } from './series-query.ts';

interface PeriodSummary {
  readonly readings: number;
  readonly min: number | null;
  readonly max: number | null;
}

/** Counts the readings in a period of whole minutes, and finds their extremes, from the rollups. */
export async function summarisePeriod(database: Queryable, series: ViewedSeries, period: Period) {
  const parts = keptPeriods(period, series.voids).flatMap(({ fromUs, toUs }) =>
    splitByOffset(series.offsets ?? [], fromUs / 1000, toUs / 1000),
  );
  let readings = 0;
  const extremes: number[] = [];
  for (const { fromMs, toMs, offset } of parts) {
    for (const [unit, fromUs, toUs] of splitIntoUnits(fromMs * 1000, toMs * 1000)) {
      const { rows } = await database.query<PeriodSummary>(
        `SELECT coalesce(sum(readings), 0)::float8 AS readings, min(min), max(max)
         FROM ${rollupsSql(unit, fromUs / 1000, ['$1', '$2', '$3', '$4'])} r`,
        [series.device, series.metricId, formatTimestamptz(fromUs), formatTimestamptz(toUs)],
      );
      const { readings: count = 0, min = null, max = null } = rows[0] ?? {};
      readings += count;
      if (min !== null && max !== null) extremes.push(addOffset(min, offset), addOffset(max, offset));
    }
  }
  if (extremes.length === 0) return { readings, min: null, max: null };
  return { readings, min: Math.min(...extremes), max: Math.max(...extremes) };
}

/** The whole hours of a range, and the minutes before and after them. */
function splitIntoUnits(fromUs: number, toUs: number): (readonly [Unit, number, number])[] {
  const firstHourUs = Math.min(Math.ceil(fromUs / HOUR_US) * HOUR_US, toUs);
  const lastHourUs = Math.max(Math.floor(toUs / HOUR_US) * HOUR_US, firstHourUs);
  const parts = [
    ['minute', fromUs, firstHourUs],
    ['hour', firstHourUs, lastHourUs],
    ['minute', lastHourUs, toUs],
  ] as const;
  return parts.filter(([, startUs, endUs]) => startUs < endUs);
}
