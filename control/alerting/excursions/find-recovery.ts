import { HOUR_US, MINUTE_US } from '../../../core/time/units.ts';
import { readExtremeReading } from '../../../platform/postgres/readings/extreme-reading.ts';
import { readSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { Queryable, ViewedSeries } from '../../../platform/postgres/readings/series-query.ts';

/** Most recoveries are near, so the search widens step by step. */
const FIRST_WINDOW_US = HOUR_US;
const WINDOW_GROWTH = 4;
/** Rollups narrow the search to this span, whose readings are then read. */
const RAW_SPAN_US = 10 * MINUTE_US;
const MAX_RAW_READINGS = 10_000;

export interface RecoverySearch {
  readonly series: ViewedSeries<'calibrated'>;
  readonly isBoolean: boolean;
  /** Rises or falls steadily with a stored value, and is positive until the value has recovered. */
  readonly excessOf: (value: number) => number;
}

/** The time of the first reading in the range that shows a recovery, in Unix microseconds. */
export async function findRecoveryUs(
  database: Queryable,
  { series, isBoolean, excessOf }: RecoverySearch,
  range: { readonly fromUs: number; readonly toUs: number },
): Promise<number | undefined> {
  const findFirst = async (fromUs: number, toUs: number): Promise<number | undefined> => {
    const [readings = []] = await readSeries(database, [series], { fromUs, toUs, limit: MAX_RAW_READINGS });
    return readings.find(({ value }) => value !== null && excessOf(Number(value)) <= 0)?.timeUs;
  };
  const findAny = async (fromUs: number, toUs: number): Promise<number | undefined> => {
    const best = await readExtremeReading(database, series, { fromUs, toUs }, (value) => -excessOf(value));
    return best !== undefined && excessOf(best.value) <= 0 ? best.timeUs : undefined;
  };
  // Booleans have no extremes in the rollups.
  if (isBoolean) return await findFirst(range.fromUs, range.toUs);
  let { fromUs } = range;
  let foundUs: number | undefined;
  for (let widthUs = FIRST_WINDOW_US; foundUs === undefined; widthUs *= WINDOW_GROWTH) {
    if (fromUs >= range.toUs) return undefined;
    foundUs = await findAny(fromUs, Math.min(range.toUs, fromUs + widthUs));
    if (foundUs === undefined) fromUs += widthUs;
  }
  let toUs = foundUs;
  while (toUs - fromUs > RAW_SPAN_US) {
    const middleUs = Math.floor((fromUs + toUs) / 2);
    const earlierUs = await findAny(fromUs, middleUs);
    if (earlierUs === undefined) fromUs = middleUs;
    else toUs = earlierUs;
  }
  return (await findFirst(fromUs, toUs)) ?? toUs;
}
