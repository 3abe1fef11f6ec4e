import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { TableNumberParser } from '../../../core/text/decimal-comma.ts';
import { parseMoment } from './parse-moment.ts';

export const MEMBERS = ['device', 'metric', 'time', 'value', 'unit', 'lat', 'lon'] as const;
type Member = (typeof MEMBERS)[number];

/** As programs write that there is no value. */
const NOTHING = /^(|null|nan|na|n\/a|none)$/i;

/** The members of one reading; each is read, or refused with its name, its value and the reason. */
export class ReadingFields {
  readonly #members: ReadonlyMap<string, unknown>;
  readonly #refusal: string;
  readonly #comma: TableNumberParser;

  constructor(members: ReadonlyMap<string, unknown>, refusal: string, comma: TableNumberParser) {
    this.#members = members;
    this.#refusal = refusal;
    this.#comma = comma;
    const unknown = [...members.keys()].find((name) => !isMember(name));
    if (unknown !== undefined) {
      this.#fail(`"${unknown}" is no member of a reading: they are ${MEMBERS.join(', ')}`);
    }
  }

  /** Absent, or there without anything in it. */
  isEmpty(name: Member): boolean {
    const value = this.#members.get(name);
    return value === undefined || value === null || (typeof value === 'string' && NOTHING.test(value.trim()));
  }

  /** There, without anything in it. */
  isGap(name: Member): boolean {
    return this.#members.has(name) && this.isEmpty(name);
  }

  text(name: Member): string {
    const value = this.#members.get(name);
    if (typeof value === 'string' && value.trim() !== '') return value.trim();
    return this.refuse(name, 'is no text');
  }

  timeUs(): number {
    const value = this.#members.get('time');
    const time = typeof value === 'string' || typeof value === 'number' ? parseMoment(value) : undefined;
    if (time?.ok === true) return time.value;
    return this.refuse('time', time?.error ?? 'is no time');
  }

  /** True and false are 1 and 0, as for rules. */
  number(name: Member): number {
    const value = this.#members.get(name);
    if (typeof value === 'number' || typeof value === 'boolean') return Number(value);
    const text = textOf(value);
    if (/^(true|false)$/i.test(text)) return Number(text.toLowerCase() === 'true');
    const number = this.#comma.parse(text);
    if (number?.ok === true) return number.value;
    return this.refuse(name, number?.error ?? 'is no number, and rules compare numbers');
  }

  degrees(name: 'lat' | 'lon'): number {
    const degrees = this.number(name);
    return Math.abs(degrees) <= (name === 'lat' ? 90 : 180)
      ? degrees
      : this.refuse(name, 'is no such angle in degrees');
  }

  refuse(name: Member, why: string): never {
    const value = this.#members.get(name);
    return this.#fail(value === undefined ? `"${name}" is missing` : `"${name}" ${JSON.stringify(value)} ${why}`);
  }

  #fail(problem: string): never {
    throw new CommandFailure(`${this.#refusal}\n  ${problem}`);
  }
}

export function isMember(name: string): name is Member {
  return MEMBERS.some((known) => known === name);
}

/** Of what is written as a text, without spaces around it. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value.trim() : '';
}
