/** Parses InfluxDB's line protocol in linear time. Unlike InfluxDB, it accepts CRLF, and recovers from a bad value. */
import { MAX_VALUES } from './size-limits.ts';
import { quote } from './source.ts';
import { UnreadValue } from './unread-value.ts';

type FieldValue = number | boolean | string | UnreadValue;

export interface Point {
  readonly measurement: string;
  readonly tags: ReadonlyMap<string, string>;
  readonly fields: ReadonlyMap<string, FieldValue>;
  /** Unix seconds, cut to microseconds. */
  readonly time: number | undefined;
}

/** Has a point, an error, or both: a bad line's point has an `UnreadValue` in each field that the error costs. */
export interface ParsedLine {
  /** Counts from 1. */
  readonly line: number;
  readonly point?: Point;
  readonly error?: string;
}

/** Nanoseconds per unit, or `auto` to tell the unit from each timestamp's size. */
type Precision = bigint | 'auto';

/** Nanoseconds in each unit that the parameter `precision` can name. */
export const PRECISIONS: ReadonlyMap<string, bigint> = new Map(
  Object.entries({
    n: 1n,
    ns: 1n,
    u: 1000n,
    us: 1000n,
    ms: 1_000_000n,
    s: 1_000_000_000n,
    m: 60_000_000_000n,
    h: 3_600_000_000_000n,
    nanosecond: 1n,
    microsecond: 1000n,
    millisecond: 1_000_000n,
    second: 1_000_000_000n,
  }),
);
/** With `auto`, InfluxDB 3 takes the coarsest unit that gives a time before this, in 2128. */
const MAX_AUTO_NS = 5_000_000_000_000_000_000n;
const AUTO_UNITS = [1_000_000_000n, 1_000_000n, 1000n];

const FLOAT = /^-?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
const INTEGER = /^-?\d{1,30}i$/;
const UNSIGNED = /^\d{1,30}u$/;
const TIMESTAMP = /^-?\d{1,30}$/;
const TRUE = /^(?:t|T|true|True|TRUE)$/;
const FALSE = /^(?:f|F|false|False|FALSE)$/;
const TAG_ESCAPE = /\\([, =])/g;
const NAME_ESCAPE = /\\([, ="])/g;
const STRING_ESCAPE = /\\(["\\])/g;
/** Bounds the memory that naming a series takes. */
const MAX_TAGS = 1000;
const BLANKS = ' \t\r';

const isInt64 = (value: bigint): boolean => BigInt.asIntN(64, value) === value;

/** The unit of a request's timestamps, or else its unknown name. */
export function precisionOf(path: string): Precision | { readonly unknown: string } {
  const [pathname = '', query] = path.split('?');
  const name = new URLSearchParams(query).get('precision') || (pathname.includes('/v3/') ? 'auto' : 'ns');
  return name === 'auto' ? name : (PRECISIONS.get(name) ?? { unknown: name });
}

/** The point of a line that cannot be used: `error` costs each of its fields. */
export function withUnreadFields(point: Point, line: number, error: string): Point {
  const unread = toUnread(line, error);
  return { ...point, fields: new Map([...point.fields.keys()].map((key) => [key, unread])), time: undefined };
}

const toUnread = (line: number, error: string): UnreadValue => new UnreadValue('malformed', `Line ${line}: ${error}.`);

/** Yields each line that is neither empty nor a comment. */
export function* parseLines(text: string, precision: Precision): Generator<ParsedLine> {
  let line = 1;
  let start = 0;
  // How far a bad line has read. Strings before it must end on their own line, so that no text is read more than twice.
  let failedUntil = 0;
  while (start < text.length) {
    let end = lineEndOf(text, start);
    const scanner = new Scanner(text, start, start < failedUntil ? end : text.length);
    scanner.skipBlanks();
    if (!scanner.isAtLineEnd() && !scanner.take('#')) {
      const { isBroken = false, ...parsed } = readLine(scanner, line, precision);
      yield { line, ...parsed };
      if (isBroken) failedUntil = Math.max(failedUntil, scanner.position);
      else for (; end < scanner.position; line += 1) end = lineEndOf(text, end + 1);
    }
    start = end + 1;
    line += 1;
  }
}

function lineEndOf(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end < 0 ? text.length : end;
}

/** `isBroken` means that the scanner has not found the line's end. */
function readLine(
  scanner: Scanner,
  line: number,
  precision: Precision,
): Omit<ParsedLine, 'line'> & { isBroken?: true } {
  const series = readSeries(scanner);
  if (typeof series === 'string') return { error: series, isBroken: true };
  const fields = new Map<string, FieldValue>();
  const badValues: string[] = [];
  const fault = readFields(scanner, fields, (error) => {
    badValues.push(error);
    return toUnread(line, error);
  });
  const time = fault ?? readTime(scanner, precision);
  const { measurement, tags } = series;
  const [badValue] = badValues;
  if (typeof time !== 'string') {
    const point = { measurement, tags, fields, time };
    return badValue === undefined ? { point } : { point, error: badValue };
  }
  const error = badValue ?? time;
  return {
    point: withUnreadFields({ measurement, tags, fields, time: undefined }, line, error),
    error,
    isBroken: true,
  };
}

/** Returns a string that explains an invalid line. */
function readSeries(scanner: Scanner): Pick<Point, 'measurement' | 'tags'> | string {
  const measurement = scanner.readUntil(', ').replace(NAME_ESCAPE, '$1');
  if (measurement === '') return 'the measurement is missing';
  const tags = new Map<string, string>();
  while (scanner.take(',')) {
    const key = scanner.readUntil('=, ').replace(TAG_ESCAPE, '$1');
    const value = scanner.take('=') ? scanner.readUntil('=, ').replace(TAG_ESCAPE, '$1') : '';
    if (key === '' || value === '' || scanner.take('='))
      return `the tag ${quote(key)} is not name=value. Put a backslash before a space, comma or = in it`;
    if (tags.has(key)) return `the tag ${quote(key)} occurs twice`;
    if (tags.set(key, value).size > MAX_TAGS) return `it has over ${MAX_TAGS} tags`;
  }
  scanner.skipBlanks();
  if (scanner.isAtLineEnd()) return 'it has no fields. Write measurement,device=name field=value';
  return { measurement, tags };
}

/** Returns Unix seconds, or a string that explains an invalid line. */
function readTime(scanner: Scanner, precision: Precision): number | undefined | string {
  scanner.skipBlanks();
  if (scanner.isAtLineEnd()) return undefined;
  const timestamp = scanner.readUntil(BLANKS);
  if (!TIMESTAMP.test(timestamp)) return `the timestamp ${quote(timestamp)} is not a whole number`;
  const count = BigInt(timestamp);
  const nsPerUnit = precision === 'auto' ? (AUTO_UNITS.find((ns) => count * ns < MAX_AUTO_NS) ?? 1n) : precision;
  const timeNs = count * nsPerUnit;
  if (!isInt64(timeNs)) return `the timestamp ${timestamp} is out of range. Check the parameter "precision"`;
  scanner.skipBlanks();
  if (!scanner.isAtLineEnd()) return 'text follows the timestamp. End each line with a line feed';
  return Number(timeNs / 1000n) / 1e6;
}

/** Fills `fields`. Returns a string that explains why the rest of the line cannot be read. */
function readFields(
  scanner: Scanner,
  fields: Map<string, FieldValue>,
  onBadValue: (error: string) => UnreadValue,
): string | undefined {
  do {
    const key = scanner.readUntil('=, ').replace(NAME_ESCAPE, '$1');
    if (key === '' || !scanner.take('='))
      return `the field ${quote(key)} is not name=value. Use a decimal point, and a backslash before a space in a name`;
    if (scanner.take('"')) {
      const text = scanner.readString();
      fields.set(key, text ?? '');
      if (text === undefined) return `the text of ${quote(key)} has no closing quote`;
    } else {
      const token = scanner.readUntil(`,${BLANKS}`);
      const value = parseUnquoted(token);
      const expected = 'a 64-bit number, a boolean or a text in double quotes';
      fields.set(key, value ?? onBadValue(`${quote(key)} is ${quote(token)}, which is not ${expected}`));
    }
    if (fields.size > MAX_VALUES) return `it has over ${MAX_VALUES} fields`;
  } while (scanner.take(','));
  return undefined;
}

function parseUnquoted(token: string): number | boolean | undefined {
  if (FLOAT.test(token)) return Number.isFinite(Number(token)) ? Number(token) : undefined;
  if (TRUE.test(token)) return true;
  if (FALSE.test(token)) return false;
  if (!INTEGER.test(token) && !UNSIGNED.test(token)) return undefined;
  const value = BigInt(token.slice(0, -1));
  const fits = token.endsWith('u') ? BigInt.asUintN(64, value) === value : isInt64(value);
  return fits ? Number(value) : undefined;
}

class Scanner {
  position: number;
  readonly #text: string;
  readonly #stringLimit: number;

  /** @param stringLimit the position before which a string must end */
  constructor(text: string, position: number, stringLimit: number) {
    this.#text = text;
    this.position = position;
    this.#stringLimit = stringLimit;
  }

  isAtLineEnd(): boolean {
    return this.position >= this.#text.length || this.#text[this.position] === '\n';
  }

  take(character: string): boolean {
    if (this.#text[this.position] !== character) return false;
    this.position += 1;
    return true;
  }

  skipBlanks(): void {
    while (!this.isAtLineEnd() && BLANKS.includes(this.#text.charAt(this.position))) this.position += 1;
  }

  /** Reads to the end of the line, or to a delimiter that no backslash precedes. */
  readUntil(delimiters: string): string {
    const start = this.position;
    for (; !this.isAtLineEnd(); this.position += 1) {
      if (delimiters.includes(this.#text.charAt(this.position)) && this.#text[this.position - 1] !== '\\') break;
    }
    return this.#text.slice(start, this.position);
  }

  /** Reads what follows an opening quote. Returns undefined unless a closing quote ends the field. */
  readString(): string | undefined {
    const start = this.position;
    while (this.position < this.#stringLimit && this.#text[this.position] !== '"')
      this.position += this.#text[this.position] === '\\' ? 2 : 1;
    const text = this.#text.slice(start, this.position);
    if (this.position >= this.#stringLimit || !this.take('"')) return undefined;
    const isFieldEnd = this.isAtLineEnd() || `,${BLANKS}`.includes(this.#text.charAt(this.position));
    return isFieldEnd ? text.replace(STRING_ESCAPE, '$1') : undefined;
  }
}
