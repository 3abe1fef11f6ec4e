import { successResult, failureResult, type Result } from '../../../core/result.ts';
import type { CsvNumberParser } from '../../../core/text/decimal-comma.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';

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

const TIME_EXAMPLE = '2026-11-22T10:00:00Z';

/** Parses ISO 8601 with an offset, or Unix time in s, ms, µs or ns. Returns Unix microseconds or an error message. */
function parseTimestamp(input: string | number): Result<number, string> {
  if (typeof input === 'number' || NUMBER.test(input)) return parseUnixTime(Number(input));
  const [, date, minute, second = '00', fraction = '', offset] = ISO.exec(input) ?? [];
  if (date === undefined || minute === undefined)
    return failureResult(`is not a timestamp: write it as ${TIME_EXAMPLE}`);
  if (offset === undefined) return failureResult(`has no time zone: add Z for UTC, or its offset, such as +01:00`);
  const ms = Date.parse(`${date}T${minute}:${second}${isoOffset(offset)}`);
  // Date.parse rolls 30 February over to 2 March instead of rejecting it.
  if (Number.isNaN(ms) || !new Date(`${date}T00:00:00Z`).toISOString().startsWith(date)) {
    return failureResult('is not a valid date and time');
  }
  return successResult(ms * 1000 + Math.round(Number(`0.${fraction}0`) * 1e6));
}

function parseUnixTime(count: number): Result<number, string> {
  const unit = SUBSECOND_UNITS.find(({ from }) => Math.abs(count) >= from);
  const us = Math.round(unit === undefined ? count * 1e6 : count / unit.perUs);
  return Math.abs(us) < MAX_UNIX_S * 1e6 ? successResult(us) : failureResult('is not a Unix time before 2100');
}

function isoOffset(text: string): string {
  const [, sign, hours, minutes = '00'] = /^([+-])(\d{2}):?(\d{2})?$/.exec(text) ?? [];
  return sign === undefined || hours === undefined ? 'Z' : `${sign}${hours}:${minutes}`;
}

export const READING_FIELDS = ['device', 'metric', 'time', 'value', 'unit', 'lat', 'lon'] as const;
type FieldName = (typeof READING_FIELDS)[number];

/** Common spellings of a missing value in exported data. */
const MISSING_VALUE = /^(|null|nan|na|n\/a|none)$/i;

/** Typed accessors for the fields of one reading. An invalid field throws with its name, value and the reason. */
export class ReadingFieldParser {
  readonly #values: ReadonlyMap<string, unknown>;
  readonly #errorPrefix: string;
  readonly #comma: CsvNumberParser;

  constructor(values: ReadonlyMap<string, unknown>, errorPrefix: string, comma: CsvNumberParser) {
    this.#values = values;
    this.#errorPrefix = errorPrefix;
    this.#comma = comma;
    const unknown = [...values.keys()].find((name) => !isReadingField(name));
    if (unknown !== undefined) {
      this.#fail(`"${unknown}" is not a field of a reading: expected ${READING_FIELDS.join(', ')}`);
    }
  }

  /** Whether the field is absent or has no value. */
  isEmpty(name: FieldName): boolean {
    const value = this.#values.get(name);
    return value === undefined || value === null || (typeof value === 'string' && MISSING_VALUE.test(value.trim()));
  }

  /** Whether the field is present but has no value. */
  isGap(name: FieldName): boolean {
    return this.#values.has(name) && this.isEmpty(name);
  }

  text(name: FieldName): string {
    const value = this.#values.get(name);
    if (typeof value === 'string' && value.trim() !== '') return value.trim();
    return this.reject(name, 'is not a string');
  }

  timeUs(): number {
    const value = this.#values.get('time');
    const time = typeof value === 'string' || typeof value === 'number' ? parseTimestamp(value) : undefined;
    if (time?.ok === true) return time.value;
    return this.reject('time', time?.error ?? 'is not a timestamp');
  }

  /** Booleans are read as 1 and 0, as in rule evaluation. */
  number(name: FieldName): number {
    const value = this.#values.get(name);
    if (typeof value === 'number' || typeof value === 'boolean') return Number(value);
    const text = trimmedText(value);
    if (/^(true|false)$/i.test(text)) return Number(text.toLowerCase() === 'true');
    const number = this.#comma.parse(text);
    if (number?.ok === true) return number.value;
    return this.reject(name, number?.error ?? 'is not a number; rules compare only numbers');
  }

  degrees(name: 'lat' | 'lon'): number {
    const degrees = this.number(name);
    return Math.abs(degrees) <= (name === 'lat' ? 90 : 180)
      ? degrees
      : this.reject(name, 'is out of range for a coordinate in degrees');
  }

  reject(name: FieldName, reason: string): never {
    const value = this.#values.get(name);
    return this.#fail(value === undefined ? `"${name}" is missing` : `"${name}" ${JSON.stringify(value)} ${reason}`);
  }

  #fail(problem: string): never {
    throw new CommandFailure(`${this.#errorPrefix}\n  ${problem}`);
  }
}

export function isReadingField(name: string): name is FieldName {
  return READING_FIELDS.some((known) => known === name);
}

export function trimmedText(value: unknown): string {
  return typeof value === 'string' ? value.trim() : '';
}
