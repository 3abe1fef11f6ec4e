import { suggestJsonNumber, isMissingValueText, parseLocalisedNumber } from '../../number-text.ts';

/**
 * Explains why a string value looks like a number, which rules would ignore. Returns undefined for a genuine string.
 * @param unit the record's own unit, which implies a number
 */
export function explainNumericString(metric: string, text: string, unit: string | undefined): string | undefined {
  if (unit !== undefined && isMissingValueText(text)) {
    return `${metric} has no value (${text}): omit the record until there is one`;
  }
  const number = parseLocalisedNumber(text);
  if (number === undefined || (unit === undefined && number.mayBeText)) return undefined;
  if (number.numbers[0] === text) return `"${text}" is sent as a string: write "v":${text}`;
  return `${suggestJsonNumber(text) ?? ''}, as "v"`;
}
