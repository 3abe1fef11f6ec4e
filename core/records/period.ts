import { localTimeToUnixMs } from '../time/local-timestamp.ts';
import { DAY_MS } from '../time/units.ts';

const isDate = (bound: string): boolean => bound.length === '2026-01-01'.length;

/** A calendar day in a time zone. Unix milliseconds; `toMs` is exclusive. */
export interface LocalDay {
  readonly date: string;
  readonly fromMs: number;
  readonly toMs: number;
}

const nextDate = (date: string): string => new Date(Date.parse(date) + DAY_MS).toISOString().slice(0, 10);

/** Unix milliseconds of a timestamp, or of the start of a date. */
export function periodStartMs(bound: string, timeZone: string): number {
  return isDate(bound) ? localTimeToUnixMs(`${bound}T00:00`, timeZone) : Date.parse(bound);
}

/** Unix milliseconds of a timestamp, or of the end of a date. */
export function periodEndMs(bound: string, timeZone: string): number {
  if (!isDate(bound)) return Date.parse(bound);
  // The day after the year 9999 has no ISO date.
  return bound.startsWith('9999') ? Date.parse(bound) : periodStartMs(nextDate(bound), timeZone);
}

/** The days from `first` to `last` that have begun by `nowMs`. */
export function listLocalDays(first: string, last: string, timeZone: string, nowMs: number): readonly LocalDay[] {
  const days: LocalDay[] = [];
  for (let date = first, fromMs = periodStartMs(first, timeZone); date <= last && fromMs < nowMs;) {
    const toMs = periodEndMs(date, timeZone);
    days.push({ date, fromMs, toMs });
    [date, fromMs] = [nextDate(date), toMs];
  }
  return days;
}
