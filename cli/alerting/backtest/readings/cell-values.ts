/** Reads the values in cells: numbers with either decimal sign, and words for on and off. */
import { failureResult, type Result } from '../../../../core/result.ts';
import { CsvNumberParser } from '../../../../core/text/decimal-comma.ts';
import type { Decisions } from './decisions.ts';
import type { DecimalSign } from './options.ts';
import { toPlainText } from './unit-names.ts';

const STATES: ReadonlyMap<string, number> = new Map([
  ...['true', 'on', 'yes', 'open', 'wet', 'detected'].map((word) => [word, 1] as const),
  ...['false', 'off', 'no', 'closed', 'dry', 'clear'].map((word) => [word, 0] as const),
]);

const PLAIN_NUMBER = /^-?\d+(?:[.,]\d+)?$/;
const NUMBER_WITH_UNIT =
  /^(?<number>[-+]?[.,]?\d(?:[\d.,'’]|\s(?=\d{3}(?!\d)))*(?:e[-+]?\d+)?)\s*(?<unit>[\p{L}°%*].*)?$/iu;
const MINUS_SIGNS = /^[−–]/;
/** Such as `<0.5` or `about 4.2`: not a plain number, but too much like one to leave out. */
const ALMOST_NUMBER = /^[^\p{L}\d]{0,2}\d|\s-?\d+[.,]\d/u;
const MAX_VALUE_LENGTH = 80;

export type CellValue =
  | { readonly kind: 'number'; readonly text: string; readonly unit: string }
  | { readonly kind: 'state'; readonly value: number }
  /** Text in the place of a value, such as `unavailable` or `NAN`. */
  | { readonly kind: 'word' }
  | { readonly kind: 'malformed' };

export function parseCell(cell: string): CellValue {
  if (PLAIN_NUMBER.test(cell)) return { kind: 'number', text: cell, unit: '' };
  const value = STATES.get(cell.toLowerCase());
  if (value !== undefined) return { kind: 'state', value };
  const plain = toPlainText(cell).replace(MINUS_SIGNS, '-');
  const parts = plain.length > MAX_VALUE_LENGTH ? null : NUMBER_WITH_UNIT.exec(plain);
  const { number, unit = '' } = parts?.groups ?? {};
  if (number !== undefined) return { kind: 'number', text: number, unit };
  return { kind: ALMOST_NUMBER.test(plain) ? 'malformed' : 'word' };
}

/** `1.234` and `1,234` have three decimals, or a thousands separator. */
const MAY_BE_THOUSANDS = /^[-+]?[1-9]\d{0,2}[.,]\d{3}$/;
const HUNDREDS = /^[-+]?\d{3}$/;
type Shape = 'point' | 'comma' | 'point or thousands' | 'comma or thousands' | 'hundreds' | 'other';

function shapeOf(text: string): Shape {
  if (text.includes('.')) return MAY_BE_THOUSANDS.test(text) ? 'point or thousands' : 'point';
  if (text.includes(',')) return MAY_BE_THOUSANDS.test(text) ? 'comma or thousands' : 'comma';
  return HUNDREDS.test(text) ? 'hundreds' : 'other';
}

/** Collects one example of each number format in a column, from which its decimal separator is inferred. */
export class NumberSurvey {
  readonly examples = new Map<Shape, string>();

  add(text: string): void {
    const shape = shapeOf(text);
    if (!this.examples.has(shape)) this.examples.set(shape, text);
  }

  /** Whole numbers such as 987 beside numbers such as 1.012, and nothing with other decimals. */
  get suggestsThousandsPoint(): boolean {
    const { examples } = this;
    return examples.has('point or thousands') && examples.has('hundreds') && !examples.has('point');
  }
}

/** Returns undefined for text that is no number. The error completes a sentence that begins with the text. */
export type NumberReader = (text: string) => Result<number, string> | undefined;

const GROUPED: Readonly<Record<DecimalSign, RegExp>> = {
  point: /^[-+]?\d{1,3}(?:[,'’\s]\d{3})+(?:\.\d+)?$/,
  comma: /^[-+]?\d{1,3}(?:[.'’\s]\d{3})+(?:,\d+)?$/,
};
const GROUP_SEPARATORS: Readonly<Record<DecimalSign, RegExp>> = { point: /[,'’\s]/g, comma: /[.'’\s]/g };
const AMBIGUOUS = failureResult(
  'is ambiguous: use a decimal point and no thousands separator, or add --decimal point or --decimal comma',
);
const TOO_LARGE = failureResult('is too large for a number');

export function createNumberReader(
  surveys: readonly NumberSurvey[],
  decimal: DecimalSign | undefined,
  decisions: Decisions,
): NumberReader {
  const read = decimal === undefined ? inferDecimalSign(surveys, decisions) : withDecimalSign(decimal);
  return (text) => {
    const number = read(text);
    return number?.ok === true && !Number.isFinite(number.value) ? TOO_LARGE : number;
  };
}

function inferDecimalSign(surveys: readonly NumberSurvey[], decisions: Decisions): NumberReader {
  const parser = new CsvNumberParser(surveys.flatMap(({ examples }) => [...examples.values()]));
  if (parser.usesDecimalComma) decisions.note('numbers have a decimal comma');
  const hasPoints = surveys.some(({ examples }) => examples.has('point'));
  const isPointAmbiguous = !hasPoints && surveys.some((survey) => survey.suggestsThousandsPoint);
  return (text) => {
    const number = parser.parse(text);
    if (number === undefined) return /^[-+]?[\d.,]+['’e]/i.test(text) ? AMBIGUOUS : undefined;
    return number.ok && !(isPointAmbiguous && MAY_BE_THOUSANDS.test(text)) ? number : AMBIGUOUS;
  };
}

function withDecimalSign(decimal: DecimalSign): NumberReader {
  const parser = new CsvNumberParser([]);
  const otherSign = decimal === 'point' ? ',' : '.';
  const contradiction = failureResult(`does not fit --decimal ${decimal}`);
  return (text) => {
    const digits = GROUPED[decimal].test(text) ? text.replace(GROUP_SEPARATORS[decimal], '') : text;
    if (digits.includes(otherSign) && /^[-+]?[\d.,]/.test(digits)) return contradiction;
    const number = parser.parse(digits.replace(',', '.'));
    return number?.ok === false ? contradiction : number;
  };
}
