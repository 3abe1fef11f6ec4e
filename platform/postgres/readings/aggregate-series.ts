/** Aggregates that PostgreSQL computes for rows, and this code for chunks, so that neither is sent sample by sample. */
import {
  intersectRanges,
  unixMicrosecondsSql,
  querySeries,
  type Queryable,
  type SeriesFilter,
  type SeriesView,
  type TimeRange,
  type ViewedSeries,
} from './series-query.ts';
import type { WindowedSeries, WindowFilter } from './series-window.ts';
import { addOffset, offsetAt } from '../../../core/records/calibration.ts';

/** The numeric readings of one series in one time bucket. */
export interface SeriesBucket {
  /** The bucket starts at `originUs + index * widthUs`. */
  readonly index: number;
  count: number;
  sum: number;
  min: number;
  max: number;
}

export interface BucketQuery extends TimeRange, Pick<SeriesFilter, 'newest'> {
  readonly originUs: number;
  readonly widthUs: number;
  /** Bounds the work: about this many readings of each series are read from each table, and the rest are left out. */
  readonly limit?: number;
}

const SELECT_BUCKETS = `
  SELECT floor((${unixMicrosecondsSql('time')} - $12::float8) / $13::float8) AS index, count(*)::integer AS count,
    sum(value), min(value), max(value) FROM scanned GROUP BY 1`;

/** Returns the non-empty buckets of each series, in time order. A bucket gets the offset in force at its start. */
export async function readSeriesBuckets(
  database: Queryable,
  series: readonly WindowedSeries<SeriesView>[],
  { originUs, widthUs, ...filter }: BucketQuery,
): Promise<SeriesBucket[][]> {
  const numbers = { ...filter, numbersOnly: true };
  const held = series.map((each) => readPartsFromWindow(each, numbers));
  const parts = held.every((part) => part !== undefined)
    ? held
    : await querySeries<SeriesBucket>(database, series, numbers, SELECT_BUCKETS, [originUs, widthUs]);
  return parts.map(({ rows, blocks }, at) => {
    const buckets = mergeBuckets(rows);
    let bucket: SeriesBucket | undefined;
    for (const { timesUs, values } of blocks) {
      for (let sample = 0; sample < timesUs.length; sample += 1) {
        const index = Math.floor(((timesUs[sample] ?? 0) - originUs) / widthUs);
        const value = values[sample] ?? 0;
        if (bucket?.index !== index) {
          bucket = buckets.get(index) ?? { index, count: 0, sum: 0, min: value, max: value };
          buckets.set(index, bucket);
        }
        bucket.count += 1;
        bucket.sum += value;
        if (value < bucket.min) bucket.min = value;
        if (value > bucket.max) bucket.max = value;
      }
    }
    for (const each of buckets.values()) {
      const offset = offsetAt(series[at]?.offsets ?? [], (originUs + each.index * widthUs) / 1000);
      [each.min, each.max] = [addOffset(each.min, offset), addOffset(each.max, offset)];
      each.sum += offset * each.count;
    }
    return [...buckets.values()].sort((a, b) => a.index - b.index);
  });
}

/** The ranges on both sides of a void can yield the same bucket. */
function mergeBuckets(rows: readonly SeriesBucket[]): Map<number, SeriesBucket> {
  const buckets = new Map<number, SeriesBucket>();
  for (const { index, count, sum, min, max } of rows) {
    const known = buckets.get(index) ?? { count: 0, sum: 0, min, max };
    buckets.set(index, {
      index,
      count: known.count + count,
      sum: known.sum + sum,
      min: Math.min(known.min, min),
      max: Math.max(known.max, max),
    });
  }
  return buckets;
}

function readPartsFromWindow(series: WindowedSeries<SeriesView>, filter: WindowFilter) {
  const readings = series.window?.read({ ...filter, ...intersectRanges(series, filter) });
  if (readings === undefined) return undefined;
  const timesUs = readings.map(({ timeUs }) => timeUs);
  const values = readings.map(({ value }) => Number(value));
  return { rows: [], blocks: [{ timesUs, values }] };
}

export interface ReceivedReadingCounts {
  readonly readings: number;
  /** Readings that were neither late nor held, and younger than the maximum age when they arrived. */
  readonly timely: number;
}

const SELECT_ARRIVALS = `
  SELECT count(*)::integer AS readings, (count(*) FILTER (
    WHERE NOT late AND NOT held AND received_at - time < $12::float8 * interval '1 microsecond'))::integer AS timely
  FROM scanned`;

/** Counts the readings of all the series together. */
export async function countReceivedReadings(
  database: Queryable,
  series: readonly ViewedSeries[],
  range: TimeRange,
  maxAgeUs: number,
): Promise<ReceivedReadingCounts> {
  let [readings, timely] = [0, 0];
  const parts = await querySeries<ReceivedReadingCounts>(database, series, range, SELECT_ARRIVALS, [maxAgeUs]);
  for (const { rows, blocks } of parts) {
    readings += rows[0]?.readings ?? 0;
    timely += rows[0]?.timely ?? 0;
    for (const { timesUs, lateSamples, receivedUs, held } of blocks) {
      readings += timesUs.length;
      if (!held) timely += timesUs.subarray(lateSamples).filter((timeUs) => receivedUs - timeUs < maxAgeUs).length;
    }
  }
  return { readings, timely };
}
