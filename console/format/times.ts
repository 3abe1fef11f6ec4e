/** Formats times in the user's locale and time zone. */
import { formatDuration } from '../../core/time/format-duration.ts';

export interface LocaleSettings {
  /** BCP 47 language tag. */
  readonly locale: string;
  /** IANA time zone name. */
  readonly timeZone: string;
}

const formats = new Map<string, Intl.DateTimeFormat>();

function getFormatter({ locale, timeZone }: LocaleSettings, options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat {
  const key = `${locale} ${timeZone} ${JSON.stringify(options)}`;
  let format = formats.get(key);
  if (format === undefined) {
    format = new Intl.DateTimeFormat(locale, { timeZone, ...options });
    formats.set(key, format);
  }
  return format;
}

const CLOCK = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' } as const;

/** Formats the time of day: `17:39:59`, or `17:39:47.9` with tenths. */
export function formatTimeOfDay(
  ms: number,
  userLocale: LocaleSettings,
  precision: 'minute' | 'second' | 'tenth' = 'second',
): string {
  return getFormatter(userLocale, {
    ...CLOCK,
    ...(precision !== 'minute' && { second: '2-digit' }),
    ...(precision === 'tenth' && { fractionalSecondDigits: 1 }),
  }).format(ms);
}

/** Formats a date as `16 Feb`, adding the year unless it is the current one. */
export function formatShortDate(ms: number, userLocale: LocaleSettings, now = ms): string {
  const year = getFormatter(userLocale, { year: 'numeric' });
  const isOther = year.format(ms) !== year.format(now);
  return getFormatter(userLocale, { day: 'numeric', month: 'short', ...(isOther && { year: 'numeric' }) }).format(ms);
}

/** Formats a date as `18 January`. */
export function formatLongDate(ms: number, userLocale: LocaleSettings): string {
  return getFormatter(userLocale, { day: 'numeric', month: 'long' }).format(ms);
}

/** Formats a month as `Jan 2027`. */
export const formatMonth = (ms: number, userLocale: LocaleSettings): string =>
  getFormatter(userLocale, { month: 'short', year: 'numeric' }).format(ms);

/** Formats a timestamp as `17:39` if it is today, otherwise as `16 Feb, 17:39`. */
export function formatDateTime(ms: number, userLocale: LocaleSettings, now: number): string {
  const clock = formatTimeOfDay(ms, userLocale, 'minute');
  const day = getFormatter(userLocale, { dateStyle: 'short' });
  return day.format(ms) === day.format(now) ? clock : `${formatShortDate(ms, userLocale, now)}, ${clock}`;
}

/** Locales that define abbreviations for their own time zones: `CST`, `CET`, `AEST`, `IST`. */
const ABBREVIATION_LOCALES = ['en-US', 'en-GB', 'en-AU', 'en-IN', 'en-ZA'];

/** The time zone's abbreviation, such as `CST`, or its offset, such as `GMT-3`, if it has none. */
export function formatTimeZone(ms: number, { locale, timeZone }: LocaleSettings): string {
  const names = [locale, ...ABBREVIATION_LOCALES].map((region) => {
    const parts = getFormatter({ locale: region, timeZone }, { timeZoneName: 'short' }).formatToParts(ms);
    return parts.find(({ type }) => type === 'timeZoneName')?.value ?? '';
  });
  return names.find((name) => /^[A-Z]{2,5}$/.test(name) && name !== 'GMT') ?? names[0] ?? timeZone;
}

/** Formats a timestamp as `2018-02-16 23:40:21 UTC`, for comparison with logs. */
export function formatUtc(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

export interface RoundedDuration {
  readonly count: number;
  readonly unit: 's' | 'min' | 'h' | 'days';
}

/**
 * Rounds a duration to the largest unit of which it has at least 1.5; 80 s stays `80 s`, but exactly 60 s is `1 min`.
 */
export function roundDuration(seconds: number): RoundedDuration {
  const s = Math.max(0, seconds);
  if (s < 90 && s !== 60) return { count: Math.floor(s), unit: 's' };
  if (s < 90 * 60) return { count: Math.round(s / 60), unit: 'min' };
  if (s < 36 * 3600) return { count: Math.round(s / 3600), unit: 'h' };
  return { count: Math.round(s / 86_400), unit: 'days' };
}

/** Like `roundDuration`, but never below the real duration, for statements such as "within 3 min". */
export function roundDurationUp(seconds: number): RoundedDuration {
  const { unit } = roundDuration(seconds);
  return { count: Math.ceil(Math.max(0, seconds) / { s: 1, min: 60, h: 3600, days: 86_400 }[unit]), unit };
}

/** Like `formatDateTime`, with seconds: `17:39:05` or `16 Feb, 17:39:05`. */
export function formatDateTimeWithSeconds(ms: number, userLocale: LocaleSettings, now: number): string {
  const day = getFormatter(userLocale, { dateStyle: 'short' });
  const clock = formatTimeOfDay(ms, userLocale);
  return day.format(ms) === day.format(now) ? clock : `${formatShortDate(ms, userLocale, now)}, ${clock}`;
}

/** `25 min 12 s`, as notifications write it. */
export const formatExactDuration = (seconds: number): string => formatDuration(Math.max(0, seconds) * 1000);

/** The value of a `datetime-local` input, in the browser's time zone. */
export const toLocalInput = (ms: number): string =>
  new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
