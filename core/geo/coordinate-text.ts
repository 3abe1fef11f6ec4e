import { failureResult, successResult, type Result } from '../result.ts';

/** Degrees, minutes and seconds, with an optional hemisphere letter before or after. */
const DMS_PATTERN =
  /^([NSEWO])?\s*([+\u2212-]?)([0-9]+(?:[.,][0-9]+)?)\s*(?:[°º˚]\s*)?(?:([0-9]+(?:[.,][0-9]+)?)\s*['′’]\s*)?(?:([0-9]+(?:[.,][0-9]+)?)\s*(?:["″”]|'')\s*)?([NSEWO])?$/i;
const DIGITS = 6;

/** Suggests the decimal form of a coordinate written in another notation, for an error message. */
export function suggestDecimalCoordinate(text: string): string {
  const match = DMS_PATTERN.exec(text.trim());
  if (match === null) return 'write it like 19.43, and -19.43 for south or west';
  const [, before, sign, degrees, minutes, seconds, after] = match;
  const value = numberOf(degrees) + numberOf(minutes) / 60 + numberOf(seconds) / 3600;
  const isNegative = sign !== '' && sign !== '+' ? true : /[SW]/i.test(before ?? after ?? '');
  return `write ${Number((isNegative ? -value : value).toFixed(DIGITS))}`;
}

/**
 * Parses decimal degrees, or degrees, minutes and seconds, with a sign or a hemisphere letter. An error is a predicate
 * that follows the text.
 * @param isOWest whether `O` is known to mean "oeste"; in German it means east
 */
export function parseCoordinate(text: string, axis: 'lat' | 'lon', isOWest: boolean): Result<number, string> {
  const match = DMS_PATTERN.exec(text.trim().replaceAll(/\s+/g, ' '));
  if (match === null) return failureResult(`is not a coordinate: ${suggestDecimalCoordinate('')}`);
  const [, before, sign = '', degrees, minutes, seconds, after] = match;
  const letter = (before ?? after ?? '').toUpperCase();
  if (!(axis === 'lat' ? 'NS' : 'EWO').includes(letter)) {
    return failureResult(`is a ${axis === 'lat' ? 'longitude' : 'latitude'}: are lat and lon swapped?`);
  }
  if (letter === 'O' && !isOWest) return failureResult('is ambiguous, since O means west or east: write W or E');
  if ([before, after, sign].filter(Boolean).length > 1) return failureResult('must have either a sign or one letter');
  if (numberOf(minutes) >= 60 || numberOf(seconds) >= 60) return failureResult('has 60 or more minutes or seconds');
  const value = numberOf(degrees) + numberOf(minutes) / 60 + numberOf(seconds) / 3600;
  const rounded = (minutes ?? seconds) === undefined ? value : Number(value.toFixed(DIGITS + 1));
  return successResult(/[-\u2212SWO]/.test(sign + letter) ? -rounded : rounded);
}

function numberOf(text = '0'): number {
  return Number(text.replace(',', '.'));
}
