import type { Language } from './texts.ts';
import { COMPUTED_DIGITS } from '../../../core/text/shown-numbers.ts';

export { formatDuration } from '../../../core/time/format-duration.ts';

export interface LanguageAndTimeZone {
  readonly language: Language;
  readonly timeZone: string;
}

/** Cached: creating a formatter takes longer than writing a message. */
const formatters = new Map<string, Intl.DateTimeFormat>();

function formatterOf(language: string, options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat {
  const key = JSON.stringify([language, options]);
  const known = formatters.get(key) ?? new Intl.DateTimeFormat(language, options);
  formatters.set(key, known);
  return known;
}

/** Seconds matter for earthquakes, and programs have always had them. */
export type TimePrecision = 'second' | 'minute';

/** Formats a time of day, such as `17:39:39 CST`. */
export function formatTime(
  ms: number,
  timeZone: string,
  language: Language,
  withZone = true,
  precision: TimePrecision = 'second',
): string {
  const second = precision === 'second' ? '2-digit' : undefined;
  const options = { timeZone, hour: '2-digit', minute: '2-digit', second, hourCycle: 'h23' } as const;
  const time = formatterOf(language, options).format(ms);
  return withZone ? `${time} ${timeZoneAbbreviation(ms, timeZone)}` : time;
}

/** `17:39:39 CST`, followed by the date unless it is today in that time zone. */
export function formatTimestamp(
  ms: number,
  { language, timeZone }: LanguageAndTimeZone,
  nowMs: number,
  precision?: TimePrecision,
): string {
  const dates = formatterOf(language, { timeZone, dateStyle: 'long' });
  const [time, date] = [formatTime(ms, timeZone, language, true, precision), dates.format(ms)];
  return date === dates.format(nowMs) ? time : `${time} ${{ en: 'on', es: 'del' }[language]} ${date}`;
}

/** `CST`, or the UTC offset if English has no abbreviation for the zone. */
export function timeZoneAbbreviation(ms: number, timeZone: string): string {
  const nameIn = (locale: string): string => {
    const parts = formatterOf(locale, { timeZone, timeZoneName: 'short' }).formatToParts(ms);
    return parts.find(({ type }) => type === 'timeZoneName')?.value ?? timeZone;
  };
  const name = nameIn('en-US');
  // US English has no abbreviations for European zones.
  return /^GMT[+-]/.test(name) ? nameIn('en-GB') : name;
}

const UNIT_SYMBOLS: ReadonlyMap<string, string> = new Map([
  ['m/s2', 'm/s²'],
  ['Cel', '°C'],
  ['degF', '°F'],
  ['%RH', '%'],
  // SenML's unit for a dimensionless ratio.
  ['/', ''],
]);

export const unitSymbol = (unit: string): string => UNIT_SYMBOLS.get(unit) ?? unit;

/** @param digits significant digits; the integer part is never rounded */
export function formatValue(value: number, unit: string | null, language: Language, digits: number): string {
  const maximumSignificantDigits = Math.min(21, Math.max(digits, Math.abs(value).toFixed(0).length));
  const number = value.toLocaleString(language, { maximumSignificantDigits });
  return joinNonEmpty([number, unitSymbol(unit ?? '')], ' ');
}

/** Replaces control characters, so that user text cannot inject lines or email headers. */
export const stripControlCharacters = (text: string): string => text.replace(/\p{Cc}+/gu, ' ').trim();

export const joinNonEmpty = (parts: readonly (string | undefined)[], separator: string): string =>
  parts.filter((part) => part !== undefined && part !== '').join(separator);

/** Significant digits of a 32-bit float; further digits are noise from encoding or unit conversion. */
export const READING_DIGITS = 7;
/** Significant digits that show any number exactly. */
export const ALL_DIGITS = 17;

const CONVERTED_DECIMALS = 2;

/**
 * The significant digits of a reading. One that even `READING_DIGITS` cannot show exactly, such as 33.1 °F in °C, gets two decimals,
 * and at least `COMPUTED_DIGITS`.
 * @param limit rounding keeps the value on its side of this
 */
export function digitsOfReading(value: number, limit?: number): number {
  const roundTo = (digits: number): number => Number(value.toPrecision(digits));
  const shown = roundTo(READING_DIGITS);
  if (shown === value || shown === roundTo(READING_DIGITS - 1)) return READING_DIGITS;
  const integerDigits = String(Math.trunc(Math.abs(value))).length;
  const digits = Math.min(READING_DIGITS, Math.max(COMPUTED_DIGITS, integerDigits + CONVERTED_DECIMALS));
  const keepsSide = limit === undefined || Math.sign(roundTo(digits) - limit) === Math.sign(value - limit);
  return keepsSide ? digits : READING_DIGITS;
}
