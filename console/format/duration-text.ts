/** Durations as people type them, in English or Spanish. This module must not use the DOM. */
const UNITS: readonly (readonly [pattern: RegExp, seconds: number])[] = [
  [/^ms$/, 0.001],
  [/^(s|secs?|seconds?|segs?|segundos?)$/, 1],
  [/^(m|mins?|minutes?|minutos?)$/, 60],
  [/^(h|hrs?|hours?|horas?)$/, 3600],
  [/^(d|days?|d[ií]as?)$/, 86_400],
];
const PART = /(\d+(?:[.,]\d+)?|[.,]\d+)\s*(\p{L}*)\.?\s*/guy;

/** `1,000` is a thousand in English and one in Spanish. */
export const isAmbiguousNumber = (text: string): boolean => /^[-−]?[1-9]\d{0,2},\d{3}$/.test(text);

/** Seconds for `10 min`, `1h 30m` or `1,5 h`. A number on its own is in seconds. Undefined for anything else. */
export function parseDurationText(text: string): number | undefined {
  const typed = text.trim().toLowerCase();
  const parts = [...typed.matchAll(PART)];
  if (typed === '' || parts.map(([whole]) => whole).join('') !== typed) return undefined;
  let seconds = 0;
  for (const [, digits = '', unit = ''] of parts) {
    const factor = unit === '' && parts.length === 1 ? 1 : UNITS.find(([pattern]) => pattern.test(unit))?.[1];
    if (factor === undefined || isAmbiguousNumber(digits)) return undefined;
    seconds += Number(digits.replace(',', '.')) * factor;
  }
  return Number(seconds.toPrecision(12));
}

const SYMBOLS = [
  ['d', 86_400],
  ['h', 3600],
  ['min', 60],
] as const;

/** Formats seconds exactly, in the largest unit that divides them. */
export function formatDurationText(seconds: number): string {
  const [symbol, factor] = SYMBOLS.find(([, size]) => seconds > 0 && seconds % size === 0) ?? ['s', 1];
  return `${seconds / factor} ${symbol}`;
}
