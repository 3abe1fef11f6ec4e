import { suggestJsonNumber, isMissingValueText } from '../../number-text.ts';

/** Sticky patterns match only at `lastIndex`. */
const SPACE = /[ \t\r\n]*/y;
// oxlint-disable-next-line no-control-regex -- JSON allows none in a string.
const STRING = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y;
const VALUE = /-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?|true|false|null/y;
/** A run of characters that was probably meant as one value. */
const WORD = /[^,:[\]{}"\r\n]*/y;
const DECIMAL_COMMA = /[^\s,:[\]{}"]+,[0-9]+/y;
const MAX_QUOTED_LENGTH = 24;

type Expected = 'value' | 'first value' | 'name' | 'first name' | 'colon' | 'comma' | 'nothing';

/**
 * Explains where invalid JSON goes wrong and how to fix it, for firmware that builds JSON with printf. Quotes only
 * short fragments of the input.
 */
export function explainJsonSyntaxError(text: string): string {
  if (text.charCodeAt(0) === BYTE_ORDER_MARK) return 'it begins with a byte order mark: remove it';
  const error = locateError(text);
  const metric = nameOfRecord(text, error.at);
  const what = explain(text, error);
  return metric === undefined ? what : `the record of ${metric}: ${what}`;
}

const BYTE_ORDER_MARK = 0xfeff;

interface SyntaxErrorLocation {
  readonly at: number;
  readonly expected: Expected;
  /** Start of the preceding value. */
  readonly valueAt: number;
}

function locateError(text: string): SyntaxErrorLocation {
  const open: ('{' | '[')[] = [];
  let expected: Expected = 'value';
  let at = 0;
  let valueAt = 0;
  const afterValue = (): Expected => (open.length === 0 ? 'nothing' : 'comma');
  for (;;) {
    at = endOf(SPACE, text, at) ?? at;
    const character = text.charAt(at);
    const isValueDue = expected === 'value' || expected === 'first value';
    if (isValueDue && (character === '{' || character === '[')) {
      open.push(character);
      expected = character === '{' ? 'first name' : 'first value';
      at += 1;
    } else if (character === closing(open.at(-1)) && /comma|first/.test(expected)) {
      open.pop();
      expected = afterValue();
      at += 1;
    } else if (expected === 'colon' && character === ':') {
      expected = 'value';
      at += 1;
    } else if (expected === 'comma' && character === ',') {
      expected = open.at(-1) === '{' ? 'name' : 'value';
      at += 1;
    } else {
      const isName: boolean = expected === 'name' || expected === 'first name';
      const end =
        isName || isValueDue ? (endOf(STRING, text, at) ?? (isName ? undefined : endOf(VALUE, text, at))) : undefined;
      if (end === undefined) return { at, expected, valueAt };
      if (!isName) valueAt = at;
      expected = isName ? 'colon' : afterValue();
      at = end;
    }
  }
}

function closing(open: '{' | '[' | undefined): string | undefined {
  if (open === undefined) return undefined;
  return open === '{' ? '}' : ']';
}

function endOf(pattern: RegExp, text: string, at: number): number | undefined {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : undefined;
}

function wordAt(pattern: RegExp, text: string, at: number): string {
  return text.slice(at, endOf(pattern, text, at) ?? at);
}

function explain(text: string, error: SyntaxErrorLocation): string {
  const { at, expected } = error;
  if (text.trim() === '') return 'it is empty';
  if (at >= text.length) return 'it ends too early: is a buffer too small?';
  if (expected === 'nothing') return `unexpected text after the end, at character ${at + 1}`;
  const word = wordOf(text, error);
  if (isMissingValueText(word)) return `${word} is not a value: omit the record until there is one`;
  const number = suggestJsonNumber(word);
  if (number !== undefined) return number;
  if (/^(?:true|false)$/i.test(word)) return `${word} is not a JSON value: write ${word.toLowerCase()}`;
  return explainCharacter(text, error) ?? `invalid JSON at character ${at + 1}${quote(word)}`;
}

/** The text of the intended value at the error. A number may have started validly, as in `45,5` or `21.5 V`. */
function wordOf(text: string, { at, expected, valueAt }: SyntaxErrorLocation): string {
  if (expected === 'value' || expected === 'first value') {
    return wordAt(DECIMAL_COMMA, text, at) || wordAt(WORD, text, at).trimEnd();
  }
  if (expected === 'name') return wordAt(DECIMAL_COMMA, text, valueAt);
  const word = expected === 'comma' ? wordAt(WORD, text, valueAt).trimEnd() : '';
  return valueAt + word.length > at ? word : '';
}

function explainCharacter(text: string, { at, expected }: SyntaxErrorLocation): string | undefined {
  const character = text.charAt(at);
  const before = text.slice(0, at).trimEnd().at(-1);
  if (character === "'") return `strings need double quotes, not single quotes`;
  if (expected === 'comma')
    return /["{[0-9]/.test(character) ? `a comma is missing before character ${at + 1}` : undefined;
  if (character === '"' && expected !== 'colon')
    return 'a string is unterminated, or contains a line break or an unescaped \\';
  if (!/[,}\]]/.test(character)) return undefined;
  if (before === ':') return 'a field has no value: omit the record until there is one';
  return before === ',' ? 'there is an extra comma' : undefined;
}

function quote(word: string): string {
  return word === '' || word.length > MAX_QUOTED_LENGTH ? '' : `, near ${word}`;
}

/** The metric name of the record that contains the error, whether it comes before or after the error. */
function nameOfRecord(text: string, at: number): string | undefined {
  const begin = text.lastIndexOf('{', at);
  const end = text.indexOf('}', at);
  const isWithin = begin >= 0 && !text.slice(begin, at).includes('}');
  const record = isWithin ? text.slice(begin, end < 0 ? undefined : end) : '';
  return /"n"\s*:\s*"([A-Za-z0-9][A-Za-z0-9:._/-]{0,127})"/.exec(record)?.[1];
}
