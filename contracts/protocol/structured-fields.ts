/**
 * Strict parser for Structured Field Dictionaries (RFC 9651 section 4.2.2). It preserves order, duplicates (the RFC
 * lets the last one win, but a verifier must reject them) and each member's original text. Dates and display strings
 * are not part of RFC 9421 and are rejected.
 */
export type StructuredFieldBareItem =
  | { readonly type: 'integer' | 'decimal'; readonly value: number }
  | { readonly type: 'string' | 'token'; readonly value: string }
  | { readonly type: 'bytes'; readonly base64: string }
  | { readonly type: 'boolean'; readonly value: boolean };

export type StructuredFieldParameters = readonly (readonly [name: string, value: StructuredFieldBareItem])[];

export interface StructuredItem {
  readonly bare: StructuredFieldBareItem;
  readonly parameters: StructuredFieldParameters;
}

export interface StructuredDictionaryMember {
  readonly key: string;
  /** The member's value and parameters, exactly as received; empty for a member that is only a key. */
  readonly text: string;
  readonly value:
    | { readonly kind: 'item'; readonly bare: StructuredFieldBareItem }
    | { readonly kind: 'inner-list'; readonly items: readonly StructuredItem[] };
  readonly parameters: StructuredFieldParameters;
}

/** Undefined when the text is not a dictionary. */
export function parseStructuredDictionary(text: string): readonly StructuredDictionaryMember[] | undefined {
  const parser = new DictionaryParser(text);
  try {
    return parser.parse();
  } catch (error) {
    if (error instanceof SyntaxMismatch) return undefined;
    throw error;
  }
}

class SyntaxMismatch extends Error {}

const KEY = /[a-z*][a-z0-9_\-.*]*/y;
const NUMBER = /-?[0-9]+(?:\.[0-9]+)?/y;
const STRING = /"((?:[\x20-\x21\x23-\x5b\x5d-\x7e]|\\["\\])*)"/y;
const TOKEN = /[A-Za-z*][!#$%&'*+\-.^_`|~0-9A-Za-z:/]*/y;
/** Base64, either unpadded or correctly padded. */
const BYTES = /:((?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}(?:==)?|[A-Za-z0-9+/]{3}=?)?):/y;
const BOOLEAN = /\?([01])/y;
const OWS = /[ \t]*/y;
const SP = / */y;

class DictionaryParser {
  readonly #text: string;
  #offset = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): readonly StructuredDictionaryMember[] {
    const members: StructuredDictionaryMember[] = [];
    this.#match(SP);
    while (this.#offset < this.#text.length) {
      members.push(this.#member());
      this.#match(OWS);
      if (this.#offset === this.#text.length) break;
      this.#expect(',');
      this.#match(OWS);
      if (this.#offset === this.#text.length) throw new SyntaxMismatch();
    }
    return members;
  }

  #member(): StructuredDictionaryMember {
    const key = this.#match(KEY)[0];
    if (this.#text[this.#offset] !== '=') {
      const start = this.#offset;
      const parameters = this.#parameters();
      const value = { kind: 'item', bare: { type: 'boolean', value: true } } as const;
      return { key, text: this.#text.slice(start, this.#offset), value, parameters };
    }
    this.#offset += 1;
    const start = this.#offset;
    const value =
      this.#text[this.#offset] === '('
        ? ({ kind: 'inner-list', items: this.#innerList() } as const)
        : ({ kind: 'item', bare: this.#bareItem() } as const);
    const parameters = this.#parameters();
    return { key, text: this.#text.slice(start, this.#offset), value, parameters };
  }

  #innerList(): StructuredItem[] {
    this.#expect('(');
    const items: StructuredItem[] = [];
    for (;;) {
      this.#match(SP);
      if (this.#text[this.#offset] === ')') break;
      items.push({ bare: this.#bareItem(), parameters: this.#parameters() });
      const next = this.#text[this.#offset];
      if (next !== ' ' && next !== ')') throw new SyntaxMismatch();
    }
    this.#expect(')');
    return items;
  }

  #parameters(): StructuredFieldParameters {
    const parameters: [string, StructuredFieldBareItem][] = [];
    while (this.#text[this.#offset] === ';') {
      this.#offset += 1;
      this.#match(SP);
      const name = this.#match(KEY)[0];
      if (this.#text[this.#offset] === '=') {
        this.#offset += 1;
        parameters.push([name, this.#bareItem()]);
      } else {
        parameters.push([name, { type: 'boolean', value: true }]);
      }
    }
    return parameters;
  }

  #bareItem(): StructuredFieldBareItem {
    const first = this.#text[this.#offset] ?? '';
    if (first === '"') {
      return { type: 'string', value: (this.#match(STRING)[1] ?? '').replaceAll(/\\(["\\])/g, '$1') };
    }
    if (first === ':') return { type: 'bytes', base64: this.#match(BYTES)[1] ?? '' };
    if (first === '?') return { type: 'boolean', value: this.#match(BOOLEAN)[1] === '1' };
    if (first === '-' || (first >= '0' && first <= '9')) return this.#number();
    return { type: 'token', value: this.#match(TOKEN)[0] };
  }

  /** Integers have at most 15 digits, decimals at most 12 and 3 (RFC 9651 section 3.3). */
  #number(): StructuredFieldBareItem {
    const text = this.#match(NUMBER)[0];
    const [integerPart = '', fraction] = text.replace('-', '').split('.');
    if (fraction === undefined) {
      if (integerPart.length > 15) throw new SyntaxMismatch();
      return { type: 'integer', value: Number(text) };
    }
    if (integerPart.length > 12 || fraction.length > 3) throw new SyntaxMismatch();
    return { type: 'decimal', value: Number(text) };
  }

  #match(pattern: RegExp): RegExpExecArray {
    pattern.lastIndex = this.#offset;
    const match = pattern.exec(this.#text);
    if (match === null) throw new SyntaxMismatch();
    this.#offset += match[0].length;
    return match;
  }

  #expect(character: string): void {
    if (this.#text[this.#offset] !== character) throw new SyntaxMismatch();
    this.#offset += 1;
  }
}
