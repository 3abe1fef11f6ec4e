import { DAY_MS, HOUR_MS } from './units.ts';

/** Splits time ranges into local hours, days or months of a time zone. Times are Unix milliseconds. */

const QUARTER_MS = 900_000;
const WEEK_MS = 7 * 24 * HOUR_MS;
/** Lower bound on the length of a local day, with a margin. */
const MIN_DAY_MS = 22 * HOUR_MS;
/** Every month has this day and the next, so a change of the clocks on the way cannot lead past its end. */
const LAST_SAFE_DATE = 27;

export type TimeBucketSize = 'hour' | 'day';
type CalendarUnit = TimeBucketSize | 'month';

/** Hourly buckets for ranges up to a week (plus an hour for a DST change), daily buckets beyond that. */
export const bucketSizeForRange = (fromMs: number, toMs: number): TimeBucketSize =>
  toMs - fromMs <= WEEK_MS + HOUR_MS ? 'hour' : 'day';

/** Returns undefined for an unknown time zone. */
export function createZonedCalendar(name: string): ZonedCalendar | undefined {
  try {
    return new ZonedCalendar(name);
  } catch {
    return undefined;
  }
}

export class ZonedCalendar {
  readonly #format: Intl.DateTimeFormat;

  constructor(timeZone: string) {
    this.#format = new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  }

  /**
   * Returns the start of each local hour, day or month in the range, beginning with `fromMs`. Days have 23 to 25 hours, and a
   * repeated hour counts twice. Assumes UTC offsets are multiples of 15 minutes, which holds everywhere since 1972.
   */
  bucketStarts(fromMs: number, toMs: number, length: CalendarUnit): readonly number[] {
    const steps = [fromMs];
    for (let ms = this.next(fromMs, length); ms < toMs; ms = this.next(ms, length)) steps.push(ms);
    return steps;
  }

  /** The start of the local hour, day or month after the one that contains `ms`. */
  next(ms: number, length: CalendarUnit): number {
    if (length === 'month') return this.#nextMonth(ms);
    let next = Math.floor(ms / QUARTER_MS) * QUARTER_MS + QUARTER_MS;
    if (length === 'hour') {
      while (this.#clock(next).slice(-2) !== '00') next += QUARTER_MS;
      return next;
    }
    const day = this.#day(ms);
    // Skip most of the day instead of testing every quarter hour.
    if (this.#day(next + MIN_DAY_MS) === day) next += MIN_DAY_MS;
    while (this.#day(next) === day) next += QUARTER_MS;
    return next;
  }

  #nextMonth(ms: number): number {
    const date = Number(this.#day(ms).slice(-2));
    let next = ms + Math.max(0, LAST_SAFE_DATE - date) * DAY_MS;
    do next = this.next(next, 'day');
    while (!this.#day(next).endsWith('-01'));
    return next;
  }

  /** Formats as `2026-12-18 17:05`. */
  #clock(ms: number): string {
    return this.#format.format(ms);
  }

  #day(ms: number): string {
    return this.#clock(ms).slice(0, 10);
  }
}
