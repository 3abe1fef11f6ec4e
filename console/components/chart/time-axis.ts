import { DAY_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { formatShortDate, formatTimeOfDay, type LocaleSettings } from '../../format/times.ts';
import { timeTicksOf, type TimeRange } from './chart-model.ts';

function precisionOf(stepMs: number): 'tenth' | 'second' | 'minute' {
  if (stepMs < 1000) return 'tenth';
  return stepMs < MINUTE_MS ? 'second' : 'minute';
}

/** At most about `count` round times, and how to label them. */
export function timeAxisOf(range: TimeRange, count: number, locale: LocaleSettings) {
  const offsetMs = -new Date(range[1]).getTimezoneOffset() * MINUTE_MS;
  const { stepMs, ticks } = timeTicksOf(range, Math.max(2, count), offsetMs);
  const formatTick = (ms: number): string =>
    // Noon, so that a change to or from daylight saving time within the range cannot shift the date.
    (ms + offsetMs) % DAY_MS === 0
      ? formatShortDate(ms + DAY_MS / 2, locale)
      : formatTimeOfDay(ms, locale, precisionOf(stepMs));
  return { ticks, formatTick };
}
