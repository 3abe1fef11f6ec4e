import { accept, reject, type Result } from '../../../core/result.ts';

const ISO = /^(\d{4}-\d{2}-\d{2})[T ](\d{2}:\d{2})(?::(\d{2})(?:[.,](\d{1,9}))?)? ?(Z|UTC|[+-]\d{2}(?::?\d{2})?)?$/i;
const NUMBER = /^-?\d+(?:\.\d+)?$/;
/** From here on a number of Unix seconds would be a year that nobody measures in, and it counts something shorter. */
const SHORTER = [
  { from: 1e17, perUs: 1000 },
  { from: 1e14, perUs: 1 },
  { from: 1e11, perUs: 1e-3 },
] as const;
const LAST_SECOND = Date.UTC(2100, 0) / 1000;

export const TIME_EXAMPLE = '2026-11-22T10:00:00Z';

/** A time as programs write it, in Unix microseconds: ISO 8601 with its offset, or Unix time in seconds or something shorter. Or what is wrong. */
export function parseMoment(input: string | number): Result<number, string> {
  if (typeof input === 'number' || NUMBER.test(input)) return parseUnixTime(Number(input));
  const [, date, minute, second = '00', fraction = '', offset] = ISO.exec(input) ?? [];
  if (date === undefined || minute === undefined) return reject(`is no time: write it as ${TIME_EXAMPLE}`);
  if (offset === undefined) return reject(`has no time zone: add Z for UTC, or its offset, such as +01:00`);
  const ms = Date.parse(`${date}T${minute}:${second}${isoOffset(offset)}`);
  // Date.parse takes 30 February for 2 March.
  if (Number.isNaN(ms) || !new Date(`${date}T00:00:00Z`).toISOString().startsWith(date)) {
    return reject('is no date of the calendar, or no time of the day');
  }
  return accept(ms * 1000 + Math.round(Number(`0.${fraction}0`) * 1e6));
}

function parseUnixTime(count: number): Result<number, string> {
  const shorter = SHORTER.find(({ from }) => Math.abs(count) >= from);
  const us = Math.round(shorter === undefined ? count * 1e6 : count / shorter.perUs);
  return Math.abs(us) < LAST_SECOND * 1e6 ? accept(us) : reject('is no Unix time of this century');
}

function isoOffset(text: string): string {
  const [, sign, hours, minutes = '00'] = /^([+-])(\d{2}):?(\d{2})?$/.exec(text) ?? [];
  return sign === undefined || hours === undefined ? 'Z' : `${sign}${hours}:${minutes}`;
}
