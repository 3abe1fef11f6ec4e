import { MINUTE_US } from '../../../core/time/units.ts';
import type { SeriesReading } from './read-series.ts';
import { intersectRanges, type SeriesFilter, type SeriesView, type ViewedSeries } from './series-query.ts';

export type TimedValue = Pick<SeriesReading, 'timeUs' | 'value'>;

/** The lowest and highest raw value of the minute that starts at `timeUs`. */
export interface MinuteExtremes {
  readonly timeUs: number;
  readonly min: number;
  readonly max: number;
}

export interface WindowedSeries<View extends SeriesView = 'calibrated'> extends ViewedSeries<View> {
  /** With this, `readValues`, `readSeriesBuckets` and `readExtremeReading` need no statement for what it covers. */
  readonly window?: SeriesWindow | undefined;
}

export type WindowFilter = Omit<SeriesFilter, 'arrival' | 'excludeLate'>;

/** All raw readings of one series in a time range, in memory. It answers only what it can answer like the database. */
export class SeriesWindow {
  readonly #readings: readonly TimedValue[];
  readonly #covered: { readonly fromUs: number; readonly toUs: number };

  /** @param readings in ascending time order */
  constructor(readings: readonly TimedValue[], covered: { readonly fromUs: number; readonly toUs: number }) {
    this.#readings = readings;
    this.#covered = covered;
  }

  /** Undefined if readings outside the window could be part of the result. */
  read(filter: WindowFilter): TimedValue[] | undefined {
    const { limit = Infinity, newest = false, numbersOnly = false } = filter;
    const { fromUs, toUs } = intersectRanges(filter, {});
    const matching = this.#readings.filter(
      ({ timeUs, value }) => timeUs >= fromUs && timeUs < toUs && (!numbersOnly || typeof value === 'number'),
    );
    const hasStart = fromUs >= this.#covered.fromUs;
    const hasEnd = toUs <= this.#covered.toUs;
    const isFull = matching.length >= limit;
    if (newest)
      return hasEnd && (hasStart || isFull) ? matching.slice(Math.max(0, matching.length - limit)) : undefined;
    return hasStart && (hasEnd || isFull) ? matching.slice(0, limit) : undefined;
  }

  /** The extremes that the rollups have for the minutes that overlap the range; undefined if the window cannot tell. */
  readMinutes(range: { readonly fromUs: number; readonly toUs: number }): MinuteExtremes[] | undefined {
    // Retention deletes the oldest readings first, and their rollups later.
    if ((this.#readings[0]?.timeUs ?? Infinity) > range.fromUs) return undefined;
    const readings = this.read({
      fromUs: Math.floor(range.fromUs / MINUTE_US) * MINUTE_US,
      toUs: Math.ceil(range.toUs / MINUTE_US) * MINUTE_US,
      numbersOnly: true,
    });
    if (readings === undefined) return undefined;
    const minutes = new Map<number, MinuteExtremes>();
    for (const reading of readings) {
      const timeUs = Math.floor(reading.timeUs / MINUTE_US) * MINUTE_US;
      const value = Number(reading.value);
      const { min, max } = minutes.get(timeUs) ?? { min: value, max: value };
      minutes.set(timeUs, { timeUs, min: Math.min(min, value), max: Math.max(max, value) });
    }
    return [...minutes.values()];
  }
}
