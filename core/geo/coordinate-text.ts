/** Degrees, minutes and seconds, with an optional hemisphere letter before or after. */
const DMS_PATTERN =
  /^([NSEWO])?\s*([+\u2212-]?)([0-9]+(?:[.,][0-9]+)?)\s*°?\s*(?:([0-9]+(?:[.,][0-9]+)?)\s*['′’]\s*)?(?:([0-9]+(?:[.,][0-9]+)?)\s*(?:["″”]|'')\s*)?([NSEWO])?$/i;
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

function numberOf(text = '0'): number {
  return Number(text.replace(',', '.'));
}
