import { accept, reject, type Result } from '../../../core/result.ts';

const ISO = /^(\d{4}-\d{2}-\d{2})[T ](\d{2}:\d{2})(?::(\d{2})(?:[.,](\d{1,9}))?)? ?(Z|UTC|[+-]\d{2}(?::?\d{2})?)?$/i;
const NUMBER = /^-?\d+(?:\.\d+)?$/;
/**
 * Infers the unit of a Unix time from its magnitude: values this large are nanoseconds, microseconds or milliseconds.
 */
const SUBSECOND_UNITS = [
  { from: 1e17, perUs: 1000 },
  { from: 1e14, perUs: 1 },
  { from: 1e11, perUs: 1e-3 },
] as const;
const MAX_UNIX_S = Date.UTC(2100, 0) / 1000;

export const TIME_EXAMPLE = '2026-11-22T10:00:00Z';

/** Parses ISO 8601 with an offset, or Unix time in s, ms, µs or ns. Returns Unix microseconds or an error message. */
export function parseTimestamp(input: string | number): Result<number, string> {
  if (typeof input === 'number' || NUMBER.test(input)) return parseUnixTime(Number(input));
  const [, date, minute, second = '00', fraction = '', offset] = ISO.exec(input) ?? [];
  if (date === undefined || minute === undefined) return reject(`is not a timestamp: write it as ${TIME_EXAMPLE}`);
  if (offset === undefined) return reject(`has no time zone: add Z for UTC, or its offset, such as +01:00`);
  const ms = Date.parse(`${date}T${minute}:${second}${isoOffset(offset)}`);
  // Date.parse rolls 30 February over to 2 March instead of rejecting it.
  if (Number.isNaN(ms) || !new Date(`${date}T00:00:00Z`).toISOString().startsWith(date)) {
    return reject('is not a valid date and time');
  }
  return accept(ms * 1000 + Math.round(Number(`0.${fraction}0`) * 1e6));
}

function parseUnixTime(count: number): Result<number, string> {
  const unit = SUBSECOND_UNITS.find(({ from }) => Math.abs(count) >= from);
  const us = Math.round(unit === undefined ? count * 1e6 : count / unit.perUs);
  return Math.abs(us) < MAX_UNIX_S * 1e6 ? accept(us) : reject('is not a Unix time before 2100');
}

function isoOffset(text: string): string {
  const [, sign, hours, minutes = '00'] = /^([+-])(\d{2}):?(\d{2})?$/.exec(text) ?? [];
  return sign === undefined || hours === undefined ? 'Z' : `${sign}${hours}:${minutes}`;
}
