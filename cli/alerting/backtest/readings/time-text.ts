/** Splits the text of a time into its parts. What they mean can depend on the whole file: see `time-reader.ts`. */
import type { DateOrder } from './options.ts';

export interface WrittenDate {
  /** The three numbers, in the order in which they are written. */
  readonly numbers: readonly [number, number, number];
  /** The orders that this way of writing allows. */
  readonly orders: readonly DateOrder[];
  /** Dates with dots, or with a month's name in the middle, begin with the day by convention. */
  readonly isUsuallyDayFirst: boolean;
}

export interface WrittenTime {
  readonly date: WrittenDate;
  /** Microseconds since midnight; NaN if the clock time is invalid. */
  readonly clockUs: number;
  /** An offset, an abbreviation or a name. */
  readonly zone: string | undefined;
}

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const MONTH_NAME = `(?:${MONTHS.join('|')})[a-z]{0,6}\\.?`;
const WEEKDAY = String.raw`(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]{0,6},?\s)?`;
const CLOCK = String.raw`(?<hour>\d\d?)[:.h](?<minute>[0-5]\d)(?:[:.](?<second>[0-5]\d)(?:[.,](?<fraction>\d+))?)?`;
const COMPACT_CLOCK = String.raw`(?<hour>\d\d)(?::?(?<minute>[0-5]\d)(?::?(?<second>[0-5]\d)(?:\.(?<fraction>\d+))?)?)?`;
const HALF_DAY = String.raw`(?:\s?(?<half>[ap])\.?\s?m\.?)?`;
const ZONE = String.raw`(?:\s?(?<zone>(?:UTC|GMT)?\s?[+-]\d\d?(?::?\d\d)?|[a-z]{1,5}|[a-z]+/[a-z_/-]+))?`;
const TIME_OF_DAY = String.raw`(?:(?:[T,\s]+|\sat\s)${CLOCK}(?:\s?(?:Uhr|hrs?|h)\b)?${HALF_DAY}${ZONE})?`;

interface DateForm {
  readonly pattern: RegExp;
  readonly orders: readonly DateOrder[];
  readonly isUsuallyDayFirst?: true;
}

const dateTime = (date: string): RegExp => new RegExp(`^${WEEKDAY}${date}${TIME_OF_DAY}$`, 'i');

/** Each pattern names the parts of its date `a`, `b` and `c`. */
const DATE_FORMS: readonly DateForm[] = [
  { pattern: dateTime(String.raw`(?<a>\d{4})[-/.](?<b>\d\d?|${MONTH_NAME})[-/.](?<c>\d\d?)`), orders: ['ymd'] },
  { pattern: dateTime(String.raw`(?<a>\d\d?)[-/](?<b>\d\d?)[-/](?<c>\d{4})`), orders: ['dmy', 'mdy'] },
  { pattern: dateTime(String.raw`(?<a>\d\d?)[-/](?<b>\d\d?)[-/](?<c>\d\d)`), orders: ['dmy', 'mdy', 'ymd'] },
  {
    pattern: dateTime(String.raw`(?<a>\d\d?)\.\s?(?<b>\d\d?)\.\s?(?<c>\d{4})`),
    orders: ['dmy', 'mdy'],
    isUsuallyDayFirst: true,
  },
  {
    pattern: dateTime(String.raw`(?<a>\d\d?)\.(?<b>\d\d?)\.(?<c>\d\d)`),
    orders: ['dmy', 'mdy', 'ymd'],
    isUsuallyDayFirst: true,
  },
  { pattern: dateTime(String.raw`(?<a>\d\d?)[-/ ](?<b>${MONTH_NAME})[-/ ](?<c>\d{4})`), orders: ['dmy'] },
  {
    pattern: dateTime(String.raw`(?<a>\d\d?)[-/ ](?<b>${MONTH_NAME})[-/ ](?<c>\d\d)`),
    orders: ['dmy', 'ymd'],
    isUsuallyDayFirst: true,
  },
  { pattern: dateTime(String.raw`(?<a>${MONTH_NAME})[-/ ](?<b>\d\d?),?[-/ ](?<c>\d{4})`), orders: ['mdy'] },
];

/** Such as 202611050810 or 20261105T081000Z. The years are limited so that no Unix time from 1975 to 2033 matches. */
const COMPACT_FORM: DateForm = {
  pattern: new RegExp(
    String.raw`^(?<a>20\d\d)(?<b>0[1-9]|1[0-2])(?<c>[0-3]\d)(?:[T_ -]?${COMPACT_CLOCK}${ZONE})?$`,
    'i',
  ),
  orders: ['ymd'],
};

const NUMBER = /^-?\d+(?:[.,]\d+)?$/;
const SPACES = /\s{2,}|[^\S ]/g;
const MAX_TIME_LENGTH = 80;
const HOURS_PER_DAY = 24;

/** Returns undefined if the text is no date. */
export function parseWrittenTime(text: string): WrittenTime | undefined {
  if (text.length > MAX_TIME_LENGTH) return undefined;
  const plain = text.replace(SPACES, ' ');
  for (const form of DATE_FORMS) {
    const time = matchForm(form, plain);
    if (time !== undefined) return time;
  }
  return undefined;
}

/** Digits alone can also be a count, so this form is tried only where that is ruled out. */
export const parseCompactTime = (text: string): WrittenTime | undefined => matchForm(COMPACT_FORM, text);

/** Returns undefined if the text is no plain number. */
export function parseTimeNumber(text: string): number | undefined {
  return NUMBER.test(text) ? Number(text.replace(',', '.')) : undefined;
}

export const formatTime = (timeUs: number): string => new Date(timeUs / 1000).toISOString().replace(/\.\d+Z$/, 'Z');

export function isTimeText(text: string): boolean {
  return NUMBER.test(text) || (parseWrittenTime(text) ?? parseCompactTime(text)) !== undefined;
}

function matchForm({ pattern, orders, isUsuallyDayFirst }: DateForm, text: string): WrittenTime | undefined {
  const parts = pattern.exec(text)?.groups;
  if (parts === undefined) return undefined;
  const numbers = [dateNumberOf(parts['a']), dateNumberOf(parts['b']), dateNumberOf(parts['c'])] as const;
  const date = { numbers, orders, isUsuallyDayFirst: isUsuallyDayFirst === true };
  return { date, clockUs: clockUsOf(parts), zone: parts['zone'] };
}

function dateNumberOf(text = ''): number {
  const number = Number(text);
  return Number.isNaN(number) ? MONTHS.indexOf(text.slice(0, 3).toLowerCase()) + 1 : number;
}

function clockUsOf({
  hour = '0',
  minute = '0',
  second = '0',
  fraction,
  half,
}: Partial<Record<string, string>>): number {
  const seconds = (hourOfDay(Number(hour), half) * 60 + Number(minute)) * 60 + Number(second);
  // Some loggers write the end of a day as 24:00.
  if (seconds > HOURS_PER_DAY * 3600) return NaN;
  return seconds * 1e6 + (fraction === undefined ? 0 : Math.round(Number(`0.${fraction}`) * 1e6));
}

function hourOfDay(hour: number, half: string | undefined): number {
  if (half === undefined) return hour;
  const isAfternoon = half.toLowerCase() === 'p';
  if (hour > 12) return isAfternoon ? hour : NaN;
  return (hour % 12) + (isAfternoon ? 12 : 0);
}
