import { MINUTE_US } from '../../../core/time/units.ts';
import { rollupsSql } from './minutes.ts';
import { readSeries } from './read-series.ts';
import { formatTimestamptz, unixMicrosecondsSql, type Queryable, type SeriesKey } from './series-query.ts';
import { addOffset, splitByOffset } from '../../../core/records/calibration.ts';

interface ExtremeReading {
  readonly timeUs: number;
  readonly value: number;
}

/** Three minutes at each end of the scale, because the first and the last minute may lie partly outside the range. */
const extremeMinutes = (fromMs: number): string => `
  WITH minutes AS (
    SELECT ${unixMicrosecondsSql('time')} AS time_us, min, max
    FROM ${rollupsSql('minute', fromMs, ['$1', '$2', '$3', '$4'])} r WHERE numbers > 0)
  (SELECT time_us, max AS value FROM minutes ORDER BY max DESC, time_us LIMIT 3)
  UNION ALL (SELECT time_us, min FROM minutes ORDER BY min, time_us LIMIT 3)`;

/**
 * Finds the first of the readings with the highest score. Minute rollups narrow the search, so a long range reads no
 * more samples than a short one.
 *
 * @param score must be highest at the minimum or at the maximum of any set of values
 */
export async function readExtremeReading(
  database: Queryable,
  { device, metricId, offsets }: SeriesKey,
  { fromUs, toUs }: { readonly fromUs: number; readonly toUs: number },
  score: (value: number) => number,
): Promise<ExtremeReading | undefined> {
  const rows: { time_us: number; value: number }[] = [];
  for (const part of splitByOffset(offsets ?? [], fromUs / 1000, toUs / 1000)) {
    const found = await database.query<{ time_us: number; value: number }>(extremeMinutes(part.fromMs), [
      ...[device, metricId],
      ...[Math.floor(part.fromMs / 60_000) * MINUTE_US, Math.round(part.toMs * 1000)].map(formatTimestamptz),
    ]);
    rows.push(...found.rows.map((row) => ({ ...row, value: addOffset(row.value, part.offset) })));
  }
  let best: ExtremeReading | undefined;
  for (const minute of rows.sort((a, b) => score(b.value) - score(a.value) || a.time_us - b.time_us)) {
    if (best !== undefined && score(minute.value) <= score(best.value)) break;
    const series = { device, metricId, offsets, fromUs: minute.time_us, toUs: minute.time_us + MINUTE_US };
    const [readings = []] = await readSeries(database, [series], { fromUs, toUs, numbersOnly: true });
    // The rollup still has the value after retention has deleted the readings.
    const isWhole = series.fromUs >= fromUs && series.toUs <= toUs;
    const candidates = readings.length === 0 && isWhole ? [{ timeUs: minute.time_us, value: minute.value }] : readings;
    for (const { timeUs, value } of candidates) {
      if (best === undefined || score(Number(value)) > score(best.value)) best = { timeUs, value: Number(value) };
    }
  }
  return best;
}
