/** What can be wrong with a formula. The console has the same texts in its other languages. */

export const MAX_FORMULA_LENGTH = 256;

export interface FormulaMistake {
  readonly code: MistakeCode;
  /** Where it starts in the formula, counted from 0. */
  readonly index: number;
  /** The part of the formula that is wrong; empty if something is missing. */
  readonly text: string;
  /** What to write instead, or the names to choose from, for the codes whose text has it. */
  readonly fix: string;
}

type Explanation = (mistake: Pick<FormulaMistake, 'text' | 'fix'>) => string;

const EXPLANATIONS = {
  'too-long': () => `a formula has at most ${MAX_FORMULA_LENGTH} characters; shorten the names of its inputs`,
  'no-input': ({ fix }) => `the formula reads no input; use at least one of ${fix}`,
  misspelt: ({ text, fix }) => `${text} is not known here; write ${fix}`,
  'not-allowed': ({ text }) => `${text} has no meaning in a formula; remove it`,
  'unknown-input': ({ text, fix }) => `${text} is not an input; add it to the inputs, or use one of ${fix}`,
  'unknown-function': ({ text, fix }) => `${text} is not a function; use one of ${fix}`,
  'wrong-arguments': ({ text, fix }) => `${text} has the wrong number of values; write ${fix}`,
  'bad-number': ({ text }) =>
    `${text} is not a number; write one such as 2.5, without a unit or %, and * to multiply (a tenth of x is x * 0.1)`,
  'stray-comma': () => 'a comma only separates the values of a function; write numbers as in 1.5 or 1000',
  'missing-value': () => 'a value is missing; write an input or a number',
  'missing-operator': () => 'an operator is missing; write one such as + or *, or a comma inside a function',
  'missing-else': () => 'the choice is incomplete; write condition ? value if true : value if false',
  unclosed: () => 'this bracket is never closed; add )',
  unopened: () => 'this bracket was never opened; remove it, or add (',
  'chained-comparison': ({ text }) =>
    `${text} compares the outcome of a condition; join two comparisons with &&, as in 1 < t && t < 8`,
  'not-a-condition': ({ text }) => `${text} needs a condition, but has a number; compare it, as in t > 5`,
} satisfies Record<string, Explanation>;

export type MistakeCode = keyof typeof EXPLANATIONS;

export function explainMistake(mistake: FormulaMistake): string {
  return `at character ${mistake.index + 1}, ${EXPLANATIONS[mistake.code](mistake)}`;
}

/** Ends parsing at the first mistake. It never leaves `compileFormula`. */
export class FormulaError extends Error {
  readonly mistake: FormulaMistake;

  constructor(code: MistakeCode, index: number, text = '', fix = '') {
    super(code);
    this.mistake = { code, index, text, fix };
  }
}
