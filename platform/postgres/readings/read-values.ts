/** Reads the times and values of a series from its window, or from the database if the window does not have them. */
import { addOffset, offsetAt } from '../../../core/records/calibration.ts';
import { readLatestReadings, readSeries } from './read-series.ts';
import { intersectRanges, type Queryable } from './series-query.ts';
import type { TimedValue, WindowedSeries, WindowFilter } from './series-window.ts';

/** Like `readSeries`. */
export async function readValues(
  database: Queryable,
  series: readonly WindowedSeries[],
  filter: WindowFilter,
): Promise<TimedValue[][]> {
  const found = series.map((each) => readFromWindow(each, filter));
  return found.every((values) => values !== undefined) ? found : await readSeries(database, series, filter);
}

/** Like `readLatestReadings`. */
export async function readLatestValues(
  database: Queryable,
  series: readonly WindowedSeries[],
): Promise<(TimedValue | undefined)[]> {
  const found = series.map((each) => readFromWindow(each, { limit: 1, newest: true }));
  if (found.every((values) => values !== undefined)) return found.map(([latest]) => latest);
  return await readLatestReadings(database, series);
}

function readFromWindow(series: WindowedSeries, filter: WindowFilter): TimedValue[] | undefined {
  const raw = series.window?.read({ ...filter, ...intersectRanges(series, filter) });
  return raw?.map((reading) => calibrated(reading, series));
}

function calibrated({ timeUs, value }: TimedValue, { offsets = [] }: WindowedSeries): TimedValue {
  return { timeUs, value: typeof value === 'number' ? addOffset(value, offsetAt(offsets, timeUs / 1000)) : value };
}
