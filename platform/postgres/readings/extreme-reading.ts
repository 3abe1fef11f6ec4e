import { MINUTE_US } from '../../../core/time/units.ts';
import { rollupsSql } from './minutes.ts';
import { readValues } from './read-values.ts';
import { formatTimestamptz, unixMicrosecondsSql, type Queryable } from './series-query.ts';
import type { WindowedSeries } from './series-window.ts';
import { addOffset, splitByOffset } from '../../../core/records/calibration.ts';

interface ExtremeReading {
  readonly timeUs: number;
  readonly value: number;
}

/** Minutes at each end of the scale. The first and the last minute may lie partly outside the range. */
const CANDIDATES = 3;

const extremeMinutes = (fromMs: number): string => `
  WITH minutes AS (
    SELECT ${unixMicrosecondsSql('time')} AS "timeUs", min, max
    FROM ${rollupsSql('minute', fromMs, ['$1', '$2', '$3', '$4'])} r WHERE numbers > 0)
  (SELECT "timeUs", max AS value FROM minutes ORDER BY max DESC, "timeUs" LIMIT ${CANDIDATES})
  UNION ALL (SELECT "timeUs", min FROM minutes ORDER BY min, "timeUs" LIMIT ${CANDIDATES})`;

/** The minutes with the highest and the lowest raw values, among those that overlap the range. */
async function readCandidates(
  database: Queryable,
  { device, metricId, window }: WindowedSeries,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): Promise<ExtremeReading[]> {
  const toUs = Math.round(toMs * 1000);
  const minutes = window?.readMinutes({ fromUs: Math.round(fromMs * 1000), toUs });
  if (minutes === undefined) {
    const bounds = [Math.floor(fromMs / 60_000) * MINUTE_US, toUs].map(formatTimestamptz);
    return (await database.query<ExtremeReading>(extremeMinutes(fromMs), [device, metricId, ...bounds])).rows;
  }
  const highs = minutes.map(({ timeUs, max }) => ({ timeUs, value: max })).sort((a, b) => b.value - a.value);
  const lows = minutes.map(({ timeUs, min }) => ({ timeUs, value: min })).sort((a, b) => a.value - b.value);
  return [...highs.slice(0, CANDIDATES), ...lows.slice(0, CANDIDATES)];
}

/**
 * Finds the first of the readings with the highest score. Minute rollups narrow the search, so a long range reads no
 * more samples than a short one.
 *
 * @param score must be highest at the minimum or at the maximum of any set of values
 */
export async function readExtremeReading(
  database: Queryable,
  key: WindowedSeries,
  { fromUs, toUs }: { readonly fromUs: number; readonly toUs: number },
  score: (value: number) => number,
): Promise<ExtremeReading | undefined> {
  const minutes: ExtremeReading[] = [];
  for (const part of splitByOffset(key.offsets ?? [], fromUs / 1000, toUs / 1000)) {
    const found = await readCandidates(database, key, part);
    minutes.push(...found.map(({ timeUs, value }) => ({ timeUs, value: addOffset(value, part.offset) })));
  }
  let best: ExtremeReading | undefined;
  for (const minute of minutes.sort((a, b) => score(b.value) - score(a.value) || a.timeUs - b.timeUs)) {
    if (best !== undefined && score(minute.value) <= score(best.value)) break;
    const series = { ...key, fromUs: minute.timeUs, toUs: minute.timeUs + MINUTE_US };
    const [readings = []] = await readValues(database, [series], { fromUs, toUs, numbersOnly: true });
    // The rollup still has the value after retention has deleted the readings.
    const isWhole = series.fromUs >= fromUs && series.toUs <= toUs;
    const candidates = readings.length === 0 && isWhole ? [minute] : readings;
    for (const { timeUs, value } of candidates) {
      if (best === undefined || score(Number(value)) > score(best.value)) best = { timeUs, value: Number(value) };
    }
  }
  return best;
}
