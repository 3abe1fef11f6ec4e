import { explainNumberText, isNoNumber } from './number-text.ts';

/** Sticky: they match at `lastIndex` or not at all. */
const SPACE = /[ \t\r\n]*/y;
// oxlint-disable-next-line no-control-regex -- JSON allows none in a string.
const STRING = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y;
const VALUE = /-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?|true|false|null/y;
/** What somebody meant to be one value. */
const WORD = /[^,:[\]{}"\r\n]*/y;
const DECIMAL_COMMA = /[^\s,:[\]{}"]+,[0-9]+/y;
const LONGEST_QUOTED = 24;

type Expected = 'value' | 'first value' | 'name' | 'first name' | 'colon' | 'comma' | 'nothing';

/**
 * Where a text stops being JSON, and what to write there, for who has built it with printf. The text must not be valid JSON.
 * Only short words of it are repeated.
 */
export function explainJsonMistake(text: string): string {
  if (text.charCodeAt(0) === BYTE_ORDER_MARK) return 'it begins with a byte order mark: leave it out';
  const mistake = findMistake(text);
  const metric = nameOfRecord(text, mistake.at);
  const what = explain(text, mistake);
  return metric === undefined ? what : `the record of ${metric}: ${what}`;
}

const BYTE_ORDER_MARK = 0xfeff;

interface Mistake {
  readonly at: number;
  readonly expected: Expected;
  /** Where the value before it begins. */
  readonly valueAt: number;
}

function findMistake(text: string): Mistake {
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

function explain(text: string, mistake: Mistake): string {
  const { at, expected } = mistake;
  if (text.trim() === '') return 'it is empty';
  if (at >= text.length) return 'it ends too early: is a buffer too small?';
  if (expected === 'nothing') return `something follows behind its end, from character ${at + 1} on`;
  const word = wordOf(text, mistake);
  if (isNoNumber(word)) return `${word} is no value: leave the record out until there is one`;
  const number = explainNumberText(word);
  if (number !== undefined) return number;
  if (/^(?:true|false)$/i.test(word)) return `${word} is no value: write ${word.toLowerCase()}`;
  return explainCharacter(text, mistake) ?? `it is no JSON from character ${at + 1} on${quote(word)}`;
}

/** The value that is meant where it stops: a number may have begun well, as in `45,5` and `21.5 V`. */
function wordOf(text: string, { at, expected, valueAt }: Mistake): string {
  if (expected === 'value' || expected === 'first value') {
    return wordAt(DECIMAL_COMMA, text, at) || wordAt(WORD, text, at).trimEnd();
  }
  if (expected === 'name') return wordAt(DECIMAL_COMMA, text, valueAt);
  const word = expected === 'comma' ? wordAt(WORD, text, valueAt).trimEnd() : '';
  return valueAt + word.length > at ? word : '';
}

function explainCharacter(text: string, { at, expected }: Mistake): string | undefined {
  const character = text.charAt(at);
  const before = text.slice(0, at).trimEnd().at(-1);
  if (character === "'") return `texts stand between " and not between '`;
  if (expected === 'comma')
    return /["{[0-9]/.test(character) ? `a comma is missing before character ${at + 1}` : undefined;
  if (character === '"' && expected !== 'colon') return 'a text has no end, or a line break or a single \\ in it';
  if (!/[,}\]]/.test(character)) return undefined;
  if (before === ':') return 'a member has no value: leave the record out until there is one';
  return before === ',' ? 'there is a comma too many' : undefined;
}

function quote(word: string): string {
  return word === '' || word.length > LONGEST_QUOTED ? '' : `, at ${word}`;
}

/** Of the record in which something is wrong: its name may stand before or behind that. */
function nameOfRecord(text: string, at: number): string | undefined {
  const begin = text.lastIndexOf('{', at);
  const end = text.indexOf('}', at);
  const isWithin = begin >= 0 && !text.slice(begin, at).includes('}');
  const record = isWithin ? text.slice(begin, end < 0 ? undefined : end) : '';
  return /"n"\s*:\s*"([A-Za-z0-9][A-Za-z0-9:._/-]{0,127})"/.exec(record)?.[1];
}
