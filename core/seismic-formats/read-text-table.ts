/** Reads the text format of the FDSN station and event services. */
import { failureResult, successResult, type Result } from '../result.ts';

export interface TextRow {
  /** Counted from 1. */
  readonly line: number;
  /** The field of a column, or an empty string. Names are in lower case, without spaces. */
  text(column: string): string;
  /** Undefined if the field is empty or not a number. */
  number(column: string): number | undefined;
  /** False if a field is missing or a text contains the separator, so that values may stand in the wrong columns. */
  fitsHeader(): boolean;
}

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const HAS_CONTENT = /[^\s|]/;
const COMMENT = /^\s*#/;

/** Undefined unless the text is a finite decimal number. */
export function parseDecimal(text: string): number | undefined {
  return DECIMAL.test(text) && Number.isFinite(Number(text)) ? Number(text) : undefined;
}

/** Finds columns by name, because data centres differ in their order, spacing and case. */
export function readTextTable(text: string, required: readonly string[]): Result<readonly TextRow[], string> {
  const lines = text.split(/\r\n?|\n/);
  const headerIndex = lines.findIndex((line) => HAS_CONTENT.test(line));
  const header = lines[headerIndex];
  if (header === undefined) return successResult([]);
  const columns = header.split('|').map((name) => name.toLowerCase().replace(/[#\s]/g, ''));
  const missing = required.find((name) => !columns.includes(name));
  if (missing !== undefined) return failureResult(`is not an FDSN text table: it has no column "${missing}"`);
  const rows: TextRow[] = [];
  for (const [index, line] of lines.entries()) {
    if (index > headerIndex && HAS_CONTENT.test(line) && !COMMENT.test(line))
      rows.push(new Row(index + 1, line, columns));
  }
  return successResult(rows);
}

/** Splits its line on first use, so that a caller can spread a long table's work over time. */
class Row implements TextRow {
  readonly line: number;
  readonly #content: string;
  readonly #columns: readonly string[];
  #split: readonly string[] | undefined;

  constructor(line: number, content: string, columns: readonly string[]) {
    this.line = line;
    this.#content = content;
    this.#columns = columns;
  }

  get #fields(): readonly string[] {
    return (this.#split ??= this.#content.split('|'));
  }

  text(column: string): string {
    return this.#fields[this.#columns.indexOf(column)]?.trim() ?? '';
  }

  number(column: string): number | undefined {
    return parseDecimal(this.text(column));
  }

  fitsHeader(): boolean {
    const named = this.#columns.findLastIndex((name) => name !== '') + 1;
    // An empty last field may be left out, and empty ones may follow it.
    return this.#fields.length >= named - 1 && this.#fields.slice(named).every((field) => field.trim() === '');
  }
}
