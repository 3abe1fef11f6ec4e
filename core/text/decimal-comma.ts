import { successResult, failureResult, type Result } from '../result.ts';

const PLAIN = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;
const WITH_COMMA = /^[+-]?\d+,\d+$/;
/** 1,234 could use a thousands separator or a decimal comma. */
const AMBIGUOUS = /^[+-]?[1-9]\d{0,2},\d{3}$/;

const AMBIGUOUS_NUMBER = failureResult('is ambiguous: use a decimal point and no thousands separator');

/** Parses the numbers of a table. A decimal comma is accepted only if the whole table uses it consistently. */
export class CsvNumberParser {
  readonly usesDecimalComma: boolean;

  /** @param texts all numeric cells of the table */
  constructor(texts: readonly string[]) {
    const isWithComma = texts.some((text) => WITH_COMMA.test(text) && !AMBIGUOUS.test(text));
    this.usesDecimalComma = isWithComma && !texts.some((text) => /\d\.\d/.test(text));
  }

  /** Returns undefined for non-numeric text, and an error for an ambiguous number. */
  parse(text: string): Result<number, string> | undefined {
    if (PLAIN.test(text)) return successResult(Number(text));
    if (WITH_COMMA.test(text) && this.usesDecimalComma) return successResult(Number(text.replace(',', '.')));
    return /^[+-]?\d[\d.,\s]*$/.test(text) ? AMBIGUOUS_NUMBER : undefined;
  }
}
