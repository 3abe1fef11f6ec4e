import { DAY_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { formatMonth, formatShortDate, formatTimeOfDay, type LocaleSettings } from '../../format/times.ts';
import { timeTicksOf, type TimeRange } from './chart-model.ts';

const MONTH_MS = 30 * DAY_MS;
const MONTH_STEPS = [1, 2, 3, 4, 6, 12, 24];
const LONGEST_MONTH_STEP = 60;

/** At most about `count` starts of months, in the browser's time zone. */
function monthTicksOf([fromMs, toMs]: TimeRange, count: number): number[] {
  const step = MONTH_STEPS.find((each) => (toMs - fromMs) / (each * MONTH_MS) <= count) ?? LONGEST_MONTH_STEP;
  const startOf = (month: number): number => new Date(new Date(fromMs).getFullYear(), month).getTime();
  const ticks: number[] = [];
  for (let month = 0; startOf(month) <= toMs; month += step) ticks.push(startOf(month));
  return ticks.filter((ms) => ms >= fromMs);
}

function precisionOf(stepMs: number): 'tenth' | 'second' | 'minute' {
  if (stepMs < 1000) return 'tenth';
  return stepMs < MINUTE_MS ? 'second' : 'minute';
}

/** At most about `count` round times, and how to label them. */
export function timeAxisOf(range: TimeRange, count: number, locale: LocaleSettings) {
  const offsetMs = -new Date(range[1]).getTimezoneOffset() * MINUTE_MS;
  const { stepMs, ticks } = timeTicksOf(range, Math.max(2, count), offsetMs);
  if (stepMs >= MONTH_MS)
    return { ticks: monthTicksOf(range, Math.max(2, count)), formatTick: (ms: number) => formatMonth(ms, locale) };
  const formatTick = (ms: number): string =>
    // Noon, so that a change to or from daylight saving time within the range cannot shift the date.
    (ms + offsetMs) % DAY_MS === 0
      ? formatShortDate(ms + DAY_MS / 2, locale)
      : formatTimeOfDay(ms, locale, precisionOf(stepMs));
  return { ticks, formatTick };
}
