import { readSeries, type SeriesReading } from './read-series.ts';
import { intersectRanges, type Queryable, type SeriesFilter, type ViewedSeries } from './series-query.ts';
import { keptPeriods } from '../../../core/records/voids.ts';

/** Readings held in memory, and the most that one statement reads, unless there are too many series for that. */
const DEFAULT_BUFFER_READINGS = 20_000;
const MIN_PAGE_READINGS = 16;

export interface StreamedReading<Series extends ViewedSeries> extends SeriesReading {
  readonly series: Series;
}

export interface ReadingStreamOptions extends Omit<SeriesFilter, 'limit' | 'newest'> {
  readonly bufferReadings?: number;
}

interface Cursor<Series> {
  readonly series: Series;
  buffer: readonly SeriesReading[];
  /** Everything before this time has been read; Infinity once the series is exhausted. */
  readToUs: number;
  pageLength: number;
}

/**
 * Streams the readings of any number of series in batches, in time order, and for equal times in the order of `series`.
 * Memory use does not depend on the time range. No transaction stays open, so a slow consumer blocks nothing, and a
 * reading that is stored meanwhile may or may not be included.
 */
export async function* streamReadings<Series extends ViewedSeries>(
  database: Queryable,
  series: readonly Series[],
  { bufferReadings = DEFAULT_BUFFER_READINGS, ...filter }: ReadingStreamOptions = {},
): AsyncGenerator<StreamedReading<Series>[]> {
  let cursors = series.map((each): Cursor<Series> => {
    return { series: each, buffer: [], readToUs: each.fromUs ?? -Infinity, pageLength: 0 };
  });
  while (cursors.length > 0) {
    await refill(database, cursors, filter, bufferReadings);
    const completeToUs = cursors.reduce((min, { readToUs }) => Math.min(min, readToUs), Infinity);
    const batch: StreamedReading<Series>[] = [];
    for (const cursor of cursors) {
      let taken = 0;
      for (const { timeUs, value, sum, receivedUs, late, held } of cursor.buffer) {
        if (timeUs >= completeToUs) break;
        batch.push({ series: cursor.series, timeUs, value, sum, receivedUs, late, held });
        taken += 1;
      }
      if (taken > 0) cursor.buffer = cursor.buffer.slice(taken);
    }
    cursors = cursors.filter(({ buffer, readToUs }) => buffer.length > 0 || readToUs !== Infinity);
    if (batch.length > 0) yield batch.sort((a, b) => a.timeUs - b.timeUs);
  }
}

/** Reads the next page of every series whose buffer is at least half consumed. They share half of the free space. */
async function refill<Series extends ViewedSeries>(
  database: Queryable,
  cursors: readonly Cursor<Series>[],
  filter: SeriesFilter,
  bufferReadings: number,
): Promise<void> {
  const low = cursors.filter(({ buffer, readToUs, pageLength }) => {
    return readToUs !== Infinity && buffer.length <= pageLength / 2;
  });
  const free = cursors.reduce((rest, { buffer }) => rest - buffer.length, bufferReadings);
  const limit = Math.max(MIN_PAGE_READINGS, Math.floor(free / 2 / Math.max(1, low.length)));
  // A page ends at the next void, because every range beyond it would be read up to the limit too.
  const ahead = low.map(({ series, readToUs }) =>
    keptPeriods(intersectRanges({ ...series, fromUs: readToUs }, filter), series.voids),
  );
  const keys = low.map(({ series, readToUs }, index) => ({ ...series, fromUs: readToUs, ...ahead[index]?.[0] }));
  const pages = await readSeries(database, keys, { ...filter, limit });
  for (const [index, cursor] of low.entries()) {
    const page = pages[index] ?? [];
    cursor.buffer = cursor.buffer.concat(page);
    const lastOfFull = page[limit - 1];
    cursor.readToUs = lastOfFull === undefined ? (ahead[index]?.[1]?.fromUs ?? Infinity) : lastOfFull.timeUs + 1;
    cursor.pageLength = limit;
  }
}
