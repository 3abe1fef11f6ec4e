/** Parses a formula with jsep, after finding the mistakes that jsep would accept, or explain badly. */
import jsep from 'jsep';
import { FormulaError, MAX_FORMULA_LENGTH } from './mistakes.ts';
import { BINARY_OPERATORS } from './operations.ts';

const NAME = /\p{L}[\p{L}\d_]*/u;
export const INPUT_NAME_PATTERN = new RegExp(`^${NAME.source}$`, 'u');
/** The words that jsep does not parse as names, and those that are explained as operators. */
export const RESERVED_NAMES: readonly string[] = ['true', 'false', 'null', 'this', 'and', 'or', 'not'];

/** Degrees, or a percent sign that no name, number or bracket follows. `80% - 5` would otherwise be a remainder. */
const UNIT_SIGN = / ?(?:°\p{L}?|%(?!\s*[\p{L}\d.(]))/u;
/** Includes any letters, points and unit that follow, as in `2x`, `1.2.3` or `5 °C`. */
const NUMBER_LIKE = new RegExp(String.raw`\.?\d(?:[eE][-+]\d|[\p{L}\d_.])*(?:${UNIT_SIGN.source})?`, 'u');
const NUMBER = /^(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?$/;
/** In `min(x, 1,000)` the comma would pass as that of a further value. */
const THOUSANDS_GROUP = /^\d,0\d\d/;
const LONG_SYMBOL = /[=!]==|>>>?|=[<>]|<[<>]|[<>=!] ?=|&&|\|\||\*\*|\?\?/;
const TOKEN = new RegExp(`(${NAME.source})|(${NUMBER_LIKE.source})|${LONG_SYMBOL.source}|[^ \\t\\r\\n]`, 'gu');
const PUNCTUATION: ReadonlySet<string> = new Set(['(', ')', ',', '?', ':', '!']);
const INVISIBLE = /^[\p{C}\p{Z}\p{M}]$/u;

/** How spreadsheets, other languages and typeset text write what a formula writes differently. */
const SPELLINGS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'pow(x, y)': ['^', '**', '²', '³'],
    'sqrt(x)': ['√'],
    '&&': ['&', 'and'],
    '||': ['|', 'or'],
    '!': ['not'],
    '==': ['=', '===', '= ='],
    '!=': ['<>', '!==', '! =', '≠'],
    '<=': ['=<', '< =', '≤'],
    '>=': ['=>', '> =', '≥'],
    '-': ['−', '–'],
    '*': ['×', '·'],
    '/': ['÷'],
    ',': [';'],
    '(': ['[', '{'],
    ')': [']', '}'],
  }).flatMap(([ours, theirs]) => theirs.map((spelling) => [spelling, ours])),
);

export function parseFormula(text: string): jsep.Expression {
  if (text.length > MAX_FORMULA_LENGTH) throw new FormulaError('too-long', MAX_FORMULA_LENGTH);
  checkTokens(text);
  try {
    return jsep(text);
  } catch (error) {
    throw syntaxErrorOf(error, text);
  }
}

function checkTokens(text: string): void {
  const opened: number[] = [];
  for (const { 0: token, 1: name, 2: number, index } of text.matchAll(TOKEN)) {
    // A spreadsheet's formula starts with an equals sign.
    if (token === '=' && text.slice(0, index).trim() === '') throw new FormulaError('not-allowed', index, token);
    const spelling = SPELLINGS.get(token.toLowerCase());
    // A spreadsheet has AND and OR as functions.
    const isCall = /^(and|or)\(/i.test(text.slice(index));
    if (spelling !== undefined) throw new FormulaError('misspelt', index, token, isCall ? `a ${spelling} b` : spelling);
    if (token === ',' && THOUSANDS_GROUP.test(text.slice(index - 1)))
      throw new FormulaError('stray-comma', index, token);
    if (number !== undefined && !isNumber(number)) throw new FormulaError('bad-number', index, token);
    // jsep reads `?.` as optional chaining, even before a digit.
    if (number !== undefined && text.startsWith('?.', index - 1))
      throw new FormulaError('misspelt', index, token, `0${token}`);
    const isKnown = (name ?? number) !== undefined || BINARY_OPERATORS.has(token) || PUNCTUATION.has(token);
    if (!isKnown) throw new FormulaError('not-allowed', index, visible(token));
    if (token === '(') opened.push(index);
    if (token === ')' && opened.pop() === undefined) throw new FormulaError('unopened', index, token);
  }
  const unclosed = opened.at(-1);
  if (unclosed !== undefined) throw new FormulaError('unclosed', unclosed, '(');
}

const isNumber = (token: string): boolean => NUMBER.test(token) && Number.isFinite(Number(token));

function visible(token: string): string {
  if (!INVISIBLE.test(token)) return token;
  return `U+${(token.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
}

function syntaxErrorOf(error: unknown, text: string): FormulaError {
  const isLocated = error instanceof Error && 'index' in error && typeof error.index === 'number';
  const index = isLocated ? Math.min(Number(error.index), text.length) : 0;
  const message = error instanceof Error ? error.message : '';
  if (message.startsWith('Expected :')) return new FormulaError('missing-else', index);
  if (message.startsWith('Unexpected ":"')) return new FormulaError('missing-else', index, ':');
  // jsep reads the point of `t .5` as member access.
  if (/^Unexpected \d/.test(message)) return new FormulaError('missing-operator', index - 1);
  const followsArgument = message.startsWith('Expected comma') && !/[(,]\s*$/.test(text.slice(0, index));
  return new FormulaError(followsArgument ? 'missing-operator' : 'missing-value', index);
}
