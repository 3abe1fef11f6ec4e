/**
 * Reads the shape that nearly every large pack has, in a tenth of the time that JSON and the rules of SenML take: numbers of a few
 * metrics in one primary unit, at absolute times, base fields in the first record alone, and no spaces.
 *
 *     [{"bn":"dev-1:","bt":1734567890.5,"bu":"m/s2","n":"acc_x","v":0.01},{"n":"acc_x","v":0.02,"t":0.032}]
 *
 * Whatever is otherwise, wrong or only unusual, is left to `parsePack`, which says the same of these.
 */
import { positionPartOf } from './position-record.ts';
import { parseMetricName, type MetricName } from './reading.ts';
import { MAX_RECORDS, RELATIVE_BELOW_S, type PackContext } from './senml-pack.ts';
import { explainTemperatureUnit } from './unit-errors.ts';
import { primaryUnitOf } from './units.ts';

/** Readings in columns, each the elements of a JSON array: a number that is only written again need not become one before. */
export interface UsualPack {
  readonly metrics: readonly MetricName[];
  /** Primary SenML unit of all of them. */
  readonly unit: string | undefined;
  /** How many readings there are. */
  readonly count: number;
  /** Indexes into `metrics`. */
  readonly metric: string;
  readonly timeUs: string;
  readonly value: string;
}

const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const LETTER_B = 0x62;
const LETTER_N = 0x6e;
const LETTER_T = 0x74;
const LETTER_U = 0x75;
const LETTER_V = 0x76;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
/** Microseconds of a second have so many decimals. */
const TIME_DECIMALS = 6;
/** Surely a number that is finite. */
const LONGEST_NUMBER = 32;

/** Where the pack is read. Functions over plain objects read it in two thirds of the time that a class takes. */
interface Cursor {
  readonly content: Uint8Array;
  /** The same as Latin-1. */
  readonly text: string;
  at: number;
}

/** Of the first record; undefined is not there. */
interface Base {
  name: string | undefined;
  timeUs: number | undefined;
  unit: string | undefined;
}

interface UsualRecord {
  name: string | undefined;
  /** As it is written. */
  value: string | undefined;
  timeUs: number | undefined;
}

/** @param text the content as Latin-1: nothing but ASCII is usual */
export function parseUsualPack(content: Uint8Array, text: string, context: PackContext): UsualPack | undefined {
  const cursor: Cursor = { content, text, at: 0 };
  const base: Base = { name: undefined, timeUs: undefined, unit: undefined };
  const columns = new Columns(base, context);
  if (content[0] !== OPEN_BRACKET) return undefined;
  do {
    cursor.at += 1;
    const record: UsualRecord = { name: undefined, value: undefined, timeUs: undefined };
    if (!readRecord(cursor, record, columns.count === 0 ? base : undefined) || !columns.add(record)) return undefined;
  } while (content[cursor.at] === COMMA);
  return content[cursor.at] === CLOSE_BRACKET && cursor.at + 1 === content.length ? columns.toPack() : undefined;
}

class Columns {
  readonly #base: Base;
  readonly #context: PackContext;
  readonly #metrics: MetricName[] = [];
  /** Of the metrics, as the records have them. */
  readonly #names: string[] = [];
  /** Of the metrics: times that ascend are not there twice. */
  readonly #newestUs: number[] = [];
  #next = 0;
  #lastUs = 0;
  #lastTime = '';
  readonly #metric: number[] = [];
  readonly #timeUs: string[] = [];
  readonly #value: string[] = [];

  constructor(base: Base, context: PackContext) {
    this.#base = base;
    this.#context = context;
  }

  get count(): number {
    return this.#value.length;
  }

  add({ name, value, timeUs: sinceUs = 0 }: UsualRecord): boolean {
    if (name === undefined || value === undefined || this.count === MAX_RECORDS) return false;
    const index = this.#indexOf(name);
    const timeUs = (this.#base.timeUs ?? 0) + sinceUs;
    if (index === undefined || !this.#isUsual(index, timeUs)) return false;
    this.#newestUs[index] = timeUs;
    this.#next = index + 1 < this.#names.length ? index + 1 : 0;
    // What several axes measure has one time.
    if (timeUs !== this.#lastUs) {
      this.#lastUs = timeUs;
      this.#lastTime = formatInteger(timeUs);
    }
    this.#metric.push(index);
    this.#timeUs.push(this.#lastTime);
    this.#value.push(value);
    return true;
  }

  toPack(): UsualPack {
    return {
      metrics: this.#metrics,
      unit: this.#base.unit,
      count: this.count,
      metric: this.#metric.join(),
      timeUs: this.#timeUs.join(),
      value: this.#value.join(),
    };
  }

  #isUsual(index: number, timeUs: number): boolean {
    const { createdUs, maxAheadUs, maxAgeUs } = this.#context;
    return (
      timeUs >= RELATIVE_BELOW_S * 1e6 &&
      timeUs - createdUs <= maxAheadUs &&
      createdUs - timeUs <= maxAgeUs &&
      timeUs > (this.#newestUs[index] ?? 0)
    );
  }

  /** Mostly the metrics take turns. */
  #indexOf(name: string): number | undefined {
    if (this.#names[this.#next] === name) return this.#next;
    const index = this.#names.indexOf(name);
    return index < 0 ? this.#addMetric(name) : index;
  }

  #addMetric(name: string): number | undefined {
    const metric = metricOf(name, this.#base, this.#context);
    if (metric === undefined || this.#metrics.includes(metric)) return undefined;
    this.#names.push(name);
    return this.#metrics.push(metric) - 1;
  }
}

/** In two halves, which are small integers: those are written three times as fast. */
function formatInteger(value: number): string {
  const millions = Math.floor(value / 1e6);
  return String(millions) + String(1e6 + value - millions * 1e6).slice(1);
}

function readRecord(cursor: Cursor, record: UsualRecord, base: Base | undefined): boolean {
  const { content } = cursor;
  if (content[cursor.at] !== OPEN_BRACE) return false;
  do {
    cursor.at += 1;
    if (!readMember(cursor, record, base)) return false;
  } while (content[cursor.at] === COMMA);
  if (content[cursor.at] !== CLOSE_BRACE) return false;
  cursor.at += 1;
  return true;
}

/** Labels are a letter, or a b and a letter in the first record. False for one that is there already, too. */
function readMember(cursor: Cursor, record: UsualRecord, base: Base | undefined): boolean {
  const { content, at } = cursor;
  const isBase = content[at + 1] === LETTER_B;
  const end = isBase ? at + 3 : at + 2;
  if (content[at] !== QUOTE || content[end] !== QUOTE || content[end + 1] !== COLON) return false;
  cursor.at = end + 2;
  const letter = content[end - 1];
  if (isBase) return base !== undefined && readBase(cursor, base, letter);
  switch (letter) {
    case LETTER_N:
      return record.name === undefined && (record.name = readText(cursor)) !== undefined;
    case LETTER_V:
      return record.value === undefined && (record.value = readValue(cursor)) !== undefined;
    case LETTER_T:
      return record.timeUs === undefined && (record.timeUs = readTime(cursor)) !== undefined;
    default:
      return false;
  }
}

function readBase(cursor: Cursor, base: Base, letter: number | undefined): boolean {
  switch (letter) {
    case LETTER_N:
      return base.name === undefined && (base.name = readText(cursor)) !== undefined;
    case LETTER_T:
      return base.timeUs === undefined && (base.timeUs = readTime(cursor)) !== undefined;
    case LETTER_U:
      if (base.unit !== undefined) return false;
      base.unit = readText(cursor);
      return base.unit !== undefined && primaryUnitOf(base.unit)?.unit === base.unit;
    default:
      return false;
  }
}

/** Without anything that is escaped. */
function readText(cursor: Cursor): string | undefined {
  const { content } = cursor;
  if (content[cursor.at] !== QUOTE) return undefined;
  const startAt = cursor.at + 1;
  let at = startAt;
  while (content[at] !== QUOTE) {
    if (content[at] === BACKSLASH || at >= content.length) return undefined;
    at += 1;
  }
  cursor.at = at + 1;
  return cursor.text.slice(startAt, at);
}

function readValue(cursor: Cursor): string | undefined {
  const { content, at: startAt } = cursor;
  if (!skipNumber(cursor)) return undefined;
  const value = cursor.text.slice(startAt, cursor.at);
  // 0 has no sign there.
  return content[startAt] === MINUS && isZero(content, startAt + 1, cursor.at) ? '0' : value;
}

function isZero(content: Uint8Array, from: number, to: number): boolean {
  let at = from;
  while (at < to && (content[at] === ZERO || content[at] === POINT)) at += 1;
  return at === to;
}

/** Seconds as microseconds, when they are whole ones. */
function readTime(cursor: Cursor): number | undefined {
  const { content, at: startAt } = cursor;
  if (!skipNumber(cursor)) return undefined;
  let us = 0;
  let decimals = -1;
  for (let at = content[startAt] === MINUS ? startAt + 1 : startAt; at < cursor.at; at += 1) {
    const code = content[at] ?? 0;
    if (decimals >= 0 || code === POINT) decimals += 1;
    if (code !== POINT) us = us * 10 + code - ZERO;
  }
  if (decimals > TIME_DECIMALS) return undefined;
  for (let missing = TIME_DECIMALS - Math.max(0, decimals); missing > 0; missing -= 1) us *= 10;
  return content[startAt] === MINUS ? -us : us;
}

/** A decimal without an exponent. */
function skipNumber(cursor: Cursor): boolean {
  const { content } = cursor;
  const startAt = content[cursor.at] === MINUS ? cursor.at + 1 : cursor.at;
  let at = startAt;
  while (isDigit(content[at])) at += 1;
  const isWhole = at === startAt + 1 || (at > startAt && content[startAt] !== ZERO);
  if (!isWhole) return false;
  if (content[at] === POINT) {
    at += 1;
    if (!isDigit(content[at])) return false;
    while (isDigit(content[at])) at += 1;
  }
  cursor.at = at;
  return at - startAt <= LONGEST_NUMBER;
}

function isDigit(code: number | undefined): boolean {
  return code !== undefined && code >= ZERO && code <= ZERO + 9;
}

function metricOf(
  name: string,
  { name: baseName = '', unit }: Base,
  { deviceId }: PackContext,
): MetricName | undefined {
  const full = baseName + name;
  const prefix = `${deviceId}:`;
  const metric = parseMetricName(full.startsWith(prefix) ? full.slice(prefix.length) : full);
  if (metric === undefined || positionPartOf(metric, unit) !== undefined) return undefined;
  return unit !== undefined && explainTemperatureUnit(metric, unit, 0) !== undefined ? undefined : metric;
}
