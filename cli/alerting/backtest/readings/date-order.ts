import { DAY_MS } from '../../../../core/time/units.ts';
import { DATE_ORDERS, type DateOrder } from './options.ts';
import type { WrittenDate } from './time-text.ts';

/** Two-digit years below this are in the 2000s, as in POSIX. */
const CENTURY_PIVOT = 69;
/** If the day is misread as the year, consecutive days appear at least this far apart. */
const STRETCHED_MS = 300 * DAY_MS;

/** Midnight of the date as if it were in UTC; NaN if there is no such date. */
export function midnightMsOf({ numbers }: WrittenDate, order: DateOrder): number {
  const year = numbers[order.indexOf('y')] ?? NaN;
  const month = numbers[order.indexOf('m')] ?? NaN;
  const day = numbers[order.indexOf('d')] ?? NaN;
  const ms = Date.UTC(fullYearOf(year), month - 1, day);
  return new Date(ms).getUTCMonth() === month - 1 ? ms : NaN;
}

function fullYearOf(year: number): number {
  if (year >= 100) return year;
  return year + (year < CENTURY_PIVOT ? 2000 : 1900);
}

/** The result of parsing a file's dates in one day, month and year order. */
interface Fit {
  readonly order: DateOrder;
  /** The number of dates before the first invalid one. */
  validDates: number;
  earliestMs: number;
  latestMs: number;
}

/** Finds the order of day, month and year from all dates of a file that allow several. */
export class DateOrderSurvey {
  readonly #fits: readonly Fit[] = DATE_ORDERS.map((order) => ({
    order,
    validDates: 0,
    earliestMs: Infinity,
    latestMs: -Infinity,
  }));
  #dates = 0;
  #isUsuallyDayFirst = true;

  add(date: WrittenDate): void {
    if (date.orders.length === 1) return;
    for (const fit of this.#fits) {
      if (fit.validDates < this.#dates || !date.orders.includes(fit.order)) continue;
      const ms = midnightMsOf(date, fit.order);
      if (Number.isNaN(ms)) continue;
      fit.validDates += 1;
      fit.earliestMs = Math.min(fit.earliestMs, ms);
      fit.latestMs = Math.max(fit.latestMs, ms);
    }
    this.#dates += 1;
    this.#isUsuallyDayFirst &&= date.isUsuallyDayFirst;
  }

  /** The orders that remain possible. If none fits all dates, the one that gets furthest, so that the error is there. */
  possibleOrders(): readonly DateOrder[] {
    const most = Math.max(...this.#fits.map(({ validDates }) => validDates));
    const valid = this.#fits.filter(({ validDates }) => validDates === most);
    const orders = valid.filter((fit) => !valid.some((other) => isStretched(fit, other))).map(({ order }) => order);
    if (most < this.#dates) return orders.slice(0, 1);
    return this.#isUsuallyDayFirst && orders.includes('dmy') ? ['dmy'] : orders;
  }
}

/** Compares only the year's position. Day against month stays open: monthly readings look like consecutive days. */
function isStretched(fit: Fit, other: Fit): boolean {
  if ((fit.order === 'ymd') === (other.order === 'ymd')) return false;
  return fit.latestMs - fit.earliestMs > other.latestMs - other.earliestMs + STRETCHED_MS;
}
