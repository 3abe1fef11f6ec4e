import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { TableNumberParser } from '../../../core/text/decimal-comma.ts';
import { parseTimestamp } from './parse-timestamp.ts';

export const READING_FIELDS = ['device', 'metric', 'time', 'value', 'unit', 'lat', 'lon'] as const;
type FieldName = (typeof READING_FIELDS)[number];

/** Common spellings of a missing value in exported data. */
const MISSING_VALUE = /^(|null|nan|na|n\/a|none)$/i;

/** Typed accessors for the fields of one reading. An invalid field throws with its name, value and the reason. */
export class ReadingFields {
  readonly #values: ReadonlyMap<string, unknown>;
  readonly #errorPrefix: string;
  readonly #comma: TableNumberParser;

  constructor(values: ReadonlyMap<string, unknown>, errorPrefix: string, comma: TableNumberParser) {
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

/** Returns the trimmed string, or '' for any other type. */
export function trimmedText(value: unknown): string {
  return typeof value === 'string' ? value.trim() : '';
}
