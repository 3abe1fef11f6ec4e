import { DAY_MS } from '../../../core/time/units.ts';
import { createUtcOffsetLookup } from '../../../core/time/utc-offset.ts';

export const DATE_TIME =
  /^(\d+)[-/.](\d\d?)[-/.](\d+)(?:[T,\s]+(\d\d?):([0-5]\d)(?::([0-5]\d)(?:[.,](\d+))?)?\s?(?:([ap])\.?\s?m\.?)?\s?(Z|UTC|[+-]\d\d(?::?\d\d)?)?)?$/i;
export const NUMBER = /^-?\d+(?:[.,]\d+)?$/;
export const OFFSET = /(?:^|UTC|GMT) ?([+-])(\d\d?):?(\d\d)?\b|^Z$|(?:UTC|GMT)(?!\W*\d)/i;

/** Returns a function from one of a file's times to Unix microseconds, or to the reason why it is invalid. */
export function createTimeParser(all: readonly string[], notes: Set<string>, zone = '', dateOrder = '') {
  const has = (pattern: RegExp): boolean => all.some((text) => pattern.test(text));
  const order =
    dateOrder || (has(/^(1[3-9]|[23]\d)[-/]|^\d\d?\.\d+\./) ? 'dmy' : has(/^\d\d?\D(1[3-9]|[23]\d)\D/) && 'mdy');
  // Spreadsheets count the days since 1899.
  const hasDayNumbers = !has(/^(?![3-6]\d{4}\b)-?\d+([.,]\d+)?$/);
  const region = zone && !OFFSET.test(zone) ? zone : 'UTC';
  const [earlier, later] = [createUtcOffsetLookup(region), createUtcOffsetLookup(region)];
  const previousMs = new Map<string, number>();
  const sign = wallMs(all[0]) > wallMs(all.at(-1)) ? -1 : 1;

  function wallMs(text = ''): number {
    const [, ...parts] = DATE_TIME.exec(text) ?? [];
    if (parts.length === 0) return Math.round((Number(text.replace(',', '.')) - 25_569) * 86_400) * 1000;
    const fields = /^\d{4}/.test(text) ? 'ymd' : order || 'dmy';
    const [year = 0, month = 0, day] = ['y', 'm', 'd'].map((field) => Number(parts[fields.indexOf(field)]));
    const [hour = 0, minute = 0, second = 0] = parts.slice(3).map((part) => Number(part) || 0);
    const ms = Date.UTC(year < 100 ? year + 2000 : year, month - 1, day);
    const hours = parts[7] ? (hour % 12) + (/p/i.test(parts[7]) ? 12 : 0) : hour;
    return new Date(ms).getUTCMonth() === month - 1 && hour < 25
      ? ms + ((hours * 60 + minute) * 60 + second) * 1000
      : NaN;
  }

  function localToUtcMs(ms: number, series: string): number | undefined {
    const dayMs = ms - (ms % DAY_MS);
    const both = [ms - earlier(dayMs - DAY_MS), ms - later(dayMs + 2 * DAY_MS)];
    if (both[0] === both[1]) return both[0];
    const [first, second] = both.filter((each) => each + later(each) === ms).sort((a, b) => (a - b) * sign);
    if (first === undefined || second === undefined) return first;
    notes.add('the repeated hour at the end of summer time is read in the order of the rows');
    const isSecond = (first - (previousMs.get(series) ?? NaN)) * sign <= 0;
    return previousMs.set(series, isSecond ? second : first).get(series);
  }

  return (text: string, series: string): number | string => {
    const parts = DATE_TIME.exec(text);
    if (!parts && !NUMBER.test(text)) return 'is not a timestamp: write it as 2026-11-22T10:00:00Z';
    if (!parts && !hasDayNumbers) return parseUnixTime(Number(text.replace(',', '.')));
    const ms = wallMs(text);
    const isShort = /^\d\d?\D/.test(text);
    if (isShort && !order) return 'is ambiguous: add --date-order dmy or mdy';
    if (Number.isNaN(ms)) return 'is not a valid date and time';
    const own = parts?.[9];
    if (!own && !zone)
      return parts
        ? 'has no time zone: add Z for UTC, or use --time-zone'
        : "is a spreadsheet's date and has no time zone: use --time-zone";
    const [offset, plus, hours = 0, minutes = 0] = OFFSET.exec(own ?? zone) ?? [];
    if (!own || isShort)
      notes.add(`times are read as ${parts ? (isShort ? order : 'ymd') : 'day numbers'} in ${offset ?? zone}`);
    const utcMs = offset
      ? ms - (Number(hours) * 60 + Number(minutes)) * (plus === '-' ? -6e4 : 6e4)
      : localToUtcMs(ms, series);
    if (utcMs === undefined) return `does not exist in ${zone}: use an offset, such as --time-zone UTC+01:00`;
    return utcMs * 1000 + Math.round(Number(`0.${parts?.[7] ?? 0}`) * 1e6);
  };
}

/** Infers nanoseconds, microseconds, milliseconds or seconds from the magnitude. */
function parseUnixTime(count: number): number | string {
  const size = Math.abs(count);
  const us = Math.round(size >= 1e17 ? count / 1000 : count * (size >= 1e14 ? 1 : size >= 1e11 ? 1000 : 1e6));
  return Math.abs(us) < Date.UTC(2100, 0) * 1000 ? us : 'is not a Unix time before 2100';
}
