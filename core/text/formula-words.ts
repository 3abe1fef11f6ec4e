/** Words for a formula's result, shared by the console, notifications, CAP and the command line. */
import type { FormulaResult } from '../alerts/formula-result.ts';
import { isBeyond } from '../alerts/limit-side.ts';
import { BOOLEAN_WORDS, wordForBoolean } from './boolean-words.ts';

const en = {
  is: 'is',
  was: 'was',
  true: 'true',
  false: 'false',
  unknown: 'unknown',
  unnamed: 'The formula’s result',
  outdated: 'After that, the result became unknown',
  above: (limit: string) => `above ${limit}`,
  below: (limit: string) => `below ${limit}`,
  beyond: (limit: string) => `outside ±${limit}`,
  limit: (limit: string) => `with a threshold of ${limit}`,
  booleans: BOOLEAN_WORDS.en,
};

const es: typeof en = {
  is: 'es',
  was: 'era',
  true: 'verdadero',
  false: 'falso',
  unknown: 'desconocido',
  unnamed: 'El resultado de la fórmula',
  outdated: 'Después, el resultado pasó a ser desconocido',
  above: (limit) => `por encima de ${limit}`,
  below: (limit) => `por debajo de ${limit}`,
  beyond: (limit) => `fuera de ±${limit}`,
  limit: (limit) => `con un umbral de ${limit}`,
  booleans: BOOLEAN_WORDS.es,
};

export const FORMULA_WORDS = { en, es } as const;

export interface FormulaStyle {
  readonly words: typeof en;
  /** Formats a number that is already rounded, with the symbol of a SenML unit. It must not convert the number. */
  readonly format: (value: number, unit: string | null) => string;
}

/** English, with SenML's own unit names. */
export const PLAIN_FORMULA_STYLE: FormulaStyle = {
  words: en,
  format: (value, unit) => (unit === null ? String(value) : `${value} ${unit}`),
};

const RESULT_DIGITS = 4;
/** Significant digits of a 32-bit float. Further digits are noise from encoding or unit conversion. */
const INPUT_DIGITS = 7;

/** Never rounds the integer part. */
const round = (value: number, digits: number): number =>
  Math.abs(value) >= 10 ** digits ? Math.round(value) : Number(value.toPrecision(digits));

/** Formats a result or a limit. The label is free text, so it gets no unit symbol. */
export const formatWithLabel = (value: number, label: string | null, { format }: FormulaStyle): string =>
  label === null ? format(value, null) : `${format(value, null)} ${label}`;

/** `23 K`, or `true`. Rounding never moves a result onto its limit, or across it. */
export function formatFormulaValue({ value, limit, unit }: FormulaResult, style: FormulaStyle): string {
  if (typeof value === 'boolean') return style.words[value ? 'true' : 'false'];
  const sideOf = (number: number): number => Math.sign(Math.abs(number) - Math.abs(limit ?? 0));
  const rounded = [round(value, RESULT_DIGITS), round(value, INPUT_DIGITS)];
  return formatWithLabel(rounded.find((each) => sideOf(each) === sideOf(value)) ?? value, unit, style);
}

/** An input stays in the unit that the formula saw, so that the reader can check the result. */
export function formatFormulaInput({ metric, value, unit }: FormulaResult['inputs'][number], style: FormulaStyle) {
  if (value === null) return style.words.unknown;
  if (typeof value === 'boolean') return wordForBoolean(value, metric, style.words.booleans);
  return style.format(round(value, INPUT_DIGITS), unit);
}

interface FormulaSentence {
  readonly tense: 'is' | 'was';
  /** The rule's comparison, if it is known. */
  readonly when?: string | null | undefined;
  /** A longer formula is abbreviated. */
  readonly maxFormulaLength?: number | undefined;
}

/** `s - r is 23 K, above 20 K (supply 68 °C, return 45 °C)`, on one line and without a full stop. */
export function describeFormulaResult(result: FormulaResult, sentence: FormulaSentence, style: FormulaStyle): string {
  const { tense, when, maxFormulaLength = Infinity } = sentence;
  const characters = Array.from(result.text?.replace(/\s+/g, ' ').trim() ?? '');
  const shown = characters.length > maxFormulaLength ? [...characters.slice(0, maxFormulaLength), '…'] : characters;
  const subject = shown.join('') || style.words.unnamed;
  const comparison = describeComparison(result, when, style);
  const inputs = result.inputs.map(
    (input) => `${input.metric}${typeof input.value === 'number' ? '' : ':'} ${formatFormulaInput(input, style)}`,
  );
  return [
    `${subject} ${style.words[tense]} ${formatFormulaValue(result, style)}`,
    comparison === undefined ? '' : `, ${comparison}`,
    inputs.length === 0 ? '' : ` (${inputs.join(', ')})`,
    result.is_outdated === true ? `. ${style.words.outdated}` : '',
  ].join('');
}

/** A repeated alert can be between its threshold and its recovery threshold, so the comparison is checked. */
function describeComparison({ value, limit, unit }: FormulaResult, when: FormulaSentence['when'], style: FormulaStyle) {
  if (typeof value === 'boolean' || limit === null) return undefined;
  const shown = formatWithLabel(limit, unit, style);
  const hasSide = when === 'above' || when === 'below' || when === 'beyond';
  return style.words[hasSide && isBeyond(when, value, limit) ? when : 'limit'](shown);
}
