import { primaryUnitOf } from './units.ts';

/** A number parsed from text as people, spreadsheets and word processors format it. */
export interface LocalisedNumber {
  /** The number in JSON syntax; two candidates if the text is ambiguous. */
  readonly numbers: readonly string[];
  /** SenML unit of the text's suffix, if it has one. */
  readonly unit: string | undefined;
  /**
   * Whether the text could be an intentional string, such as a version, badge number or range name: `1.10`, `007`,
   * `12V`.
   */
  readonly mayBeText: boolean;
}

const MAX_LENGTH = 40;
/** Dashes and the Unicode minus sign, which word processors substitute for the ASCII hyphen. */
const MINUS = /^[\u2010-\u2015\u2212]/;
const SIGN_OF_UNIT = /(° ?[CFK]?|%)$/;
const UNIT_OF_SIGN: ReadonlyMap<string, string> = new Map([
  ['°C', 'Cel'],
  ['°F', 'F'],
  ['°K', 'K'],
  ['°', 'deg'],
  ['%', '%'],
]);
const NAME_OF_UNIT = /[0-9.] ?([A-Za-z][A-Za-z/]*[23]?)$/;
const PLAIN = /^[+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?$/;
/** Thousands separated by spaces, or by apostrophes as in Switzerland. */
const SPACED = /^[+-]?[0-9]{1,3}(?:[ '’][0-9]{3})+(?:[.,][0-9]+)?$/;
const COMMA_GROUPED = /^[+-]?[0-9]{1,3}(?:,[0-9]{3})+\.[0-9]+$/;
const POINT_GROUPED = /^[+-]?[0-9]{1,3}(?:\.[0-9]{3})+,[0-9]+$/;
const COMMAS = /^[+-]?[1-9][0-9]{0,2}(?:,[0-9]{3}){2,}$/;
const DECIMAL_COMMA = /^[+-]?[0-9]*,[0-9]+(?:[eE][+-]?[0-9]+)?$/;
const AMBIGUOUS_COMMA = /^[+-]?[1-9][0-9]{0,2},[0-9]{3}$/;

const ASCII = /^[ -~]*$/;

/** Returns undefined if the text is not a number in any supported format. */
export function parseLocalisedNumber(given: string): LocalisedNumber | undefined {
  if (given.length > MAX_LENGTH) return undefined;
  const text = withAsciiDigits(given.trim().replaceAll('º', '°').normalize('NFKC'));
  const sign = SIGN_OF_UNIT.exec(text)?.[1];
  const name = sign === undefined ? NAME_OF_UNIT.exec(text)?.[1] : undefined;
  const named = name === undefined ? undefined : unitOfName(name);
  const suffix = sign ?? (named === undefined ? '' : (name ?? ''));
  const digits = text.slice(0, text.length - suffix.length).trimEnd();
  const numbers = interpretationsOf(digits.replace(MINUS, '-'))?.map(asJson);
  if (numbers === undefined) return undefined;
  const unit = sign === undefined ? named : UNIT_OF_SIGN.get(sign.replace(' ', ''));
  return { numbers, unit, mayBeText: sign === undefined && PLAIN.test(digits) && ASCII.test(given) };
}

/** A `C` or `F` suffix means degrees, although SenML defines them as coulomb and farad. */
function unitOfName(name: string): string | undefined {
  if (name === 'C') return 'Cel';
  return primaryUnitOf(name) === undefined ? undefined : name;
}

function interpretationsOf(digits: string): readonly string[] | undefined {
  if (PLAIN.test(digits)) return [digits];
  if (SPACED.test(digits)) return [digits.replace(/[^0-9.,+-]/g, '').replace(',', '.')];
  if (COMMA_GROUPED.test(digits) || COMMAS.test(digits)) return [digits.replaceAll(',', '')];
  if (POINT_GROUPED.test(digits)) return [digits.replaceAll('.', '').replace(',', '.')];
  if (!DECIMAL_COMMA.test(digits)) return undefined;
  const decimal = digits.replace(',', '.');
  return AMBIGUOUS_COMMA.test(digits) ? [decimal, digits.replace(',', '')] : [decimal];
}

/** JSON allows no plus sign, no leading zeros, and no decimal point without digits on both sides. */
function asJson(digits: string): string {
  return digits
    .replace(/^\+/, '')
    .replace(/^(-?)0+(?=[0-9])/, '$1')
    .replace(/^(-?)\./, '$10.')
    .replace(/\.(?![0-9])/, '');
}

/** Unicode digit blocks hold 0 to 9 consecutively, starting at offset 0 or 6 of a 16-code-point row. */
function withAsciiDigits(text: string): string {
  return text
    .replaceAll('\u066b', ',')
    .replaceAll('\u066c', "'")
    .replace(/(?![0-9])\p{Nd}/gu, (digit) => {
      const code = digit.codePointAt(0) ?? 0;
      const row = code - (code % 16);
      return String(code - (/\p{Nd}/u.test(String.fromCodePoint(row)) ? row : row + 6));
    });
}

/** Explains how to write a formatted number in JSON. Returns undefined if the text is not a number at all. */
export function suggestJsonNumber(given: string): string | undefined {
  const read = parseLocalisedNumber(given);
  if (read === undefined) return undefined;
  const { numbers, unit } = read;
  const isFahrenheit = unit === 'F';
  const written = isFahrenheit ? numbers.map((number) => String(fahrenheitToCelsius(Number(number)))) : numbers;
  const unitHint = unit === undefined ? '' : ` with the unit ${isFahrenheit ? 'Cel' : unit}`;
  return `${given} is not a number: write ${written.join(' or ')}${unitHint}`;
}

/** SenML has no degrees Fahrenheit. */
export function fahrenheitToCelsius(fahrenheit: number): number {
  return Math.round(((fahrenheit - 32) / 1.8) * 100) / 100;
}

/** Placeholders that printf, Python, spreadsheets and Arduino print for a missing number. */
const MISSING_VALUE = /^[+-]?(?:1\.#\w+|s?nan(?:\(\w*\))?|inf(?:inity)?|ovf|#?n\/a|null|none|nil|undefined)$/i;

export function isMissingValueText(text: string): boolean {
  return MISSING_VALUE.test(text.trim());
}
