import { readSeries, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';

/** Readings from which the reporting interval is estimated. */
const SAMPLE_SIZE = 16;
/** An interval of more than this many median intervals is a gap. */
const GAP_INTERVALS = 2.5;
/** A shorter gap before a start or a recovery does not make the duration uncertain enough to say so. */
const MIN_LONG_GAP_MS = 60_000;

/** The last reading before `atMs`, and whether readings are missing since. Undefined if the interval is unknown. */
export async function findPrecedingReading(
  database: Queryable,
  series: NamedSeries,
  atMs: number,
): Promise<{ readonly timeMs: number; readonly isBeforeGap: boolean; readonly isBeforeLongGap: boolean } | undefined> {
  const filter = { toUs: Math.round(atMs * 1000), limit: SAMPLE_SIZE, newest: true };
  const [readings = []] = await readSeries(database, [series], filter);
  const timesMs = readings.map(({ timeUs }) => timeUs / 1000);
  const intervalsMs = timesMs.slice(1).map((timeMs, index) => timeMs - (timesMs[index] ?? timeMs));
  const medianMs = intervalsMs.sort((a, b) => a - b)[intervalsMs.length >> 1];
  const timeMs = timesMs.at(-1);
  if (timeMs === undefined || medianMs === undefined) return undefined;
  const isBeforeGap = atMs - timeMs > GAP_INTERVALS * medianMs;
  return { timeMs, isBeforeGap, isBeforeLongGap: isBeforeGap && atMs - timeMs > MIN_LONG_GAP_MS };
}
