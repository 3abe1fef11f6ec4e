import { DAY_MS, HOUR_MS } from '../../core/time/units.ts';

export const TIME_RANGES = ['day', 'week', 'month', 'year'] as const;
export type TimeRange = (typeof TIME_RANGES)[number];

const DAYS: Readonly<Record<TimeRange, number>> = { day: 1, week: 7, month: 30, year: 365 };

/**
 * Start of a period that ends now: the last 24 clock hours, or whole local days (23 to 25 hours each) including today.
 */
export function startOfRange(length: TimeRange, nowMs: number, timeZone: string): number {
  if (length === 'day') return Math.floor((nowMs - 23 * HOUR_MS) / HOUR_MS) * HOUR_MS;
  return localMidnightMs(Date.parse(toLocalDate(nowMs, timeZone)) - (DAYS[length] - 1) * DAY_MS, timeZone);
}

/** The ISO date (`2018-02-16`) of a timestamp in a time zone. */
export function toLocalDate(ms: number, timeZone: string): string {
  const parts = new Intl.DateTimeFormat('en-US', { timeZone, year: 'numeric', month: '2-digit', day: '2-digit' });
  const of = new Map(parts.formatToParts(ms).map(({ type, value }) => [type, value]));
  return `${of.get('year')}-${of.get('month')}-${of.get('day')}`;
}

const EVENING_HOUR = 18;

/** Yesterday at 18:00 in the browser's time zone. */
export function lastEveningMs(nowMs: number): number {
  const today = new Date(nowMs);
  return new Date(today.getFullYear(), today.getMonth(), today.getDate() - 1, EVENING_HOUR).getTime();
}

/**
 * Start of a date in a time zone, in Unix milliseconds.
 * @param dateMs midnight UTC of that date
 */
export function localMidnightMs(dateMs: number, timeZone: string): number {
  // The UTC offset may differ at local midnight (daylight saving time), so look it up again there.
  const first = dateMs - offsetMs(dateMs, timeZone);
  return dateMs - offsetMs(first, timeZone);
}

/** The time zone's UTC offset at a timestamp. */
function offsetMs(ms: number, timeZone: string): number {
  const parts = new Intl.DateTimeFormat('en-US', {
    timeZone,
    hourCycle: 'h23',
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
    second: 'numeric',
  }).formatToParts(ms);
  const of = (type: string): number => Number(parts.find((part) => part.type === type)?.value);
  const localMs = Date.UTC(of('year'), of('month') - 1, of('day'), of('hour'), of('minute'), of('second'));
  return localMs - Math.floor(ms / 1000) * 1000;
}

/** The browser's time zones, with UTC and the chosen one, which it may not list. */
export const listTimeZones = (chosen: string): string[] =>
  [...new Set([chosen, 'UTC', ...Intl.supportedValuesOf('timeZone')])].sort();
