import type { UnitDisplay } from '../../core/telemetry/value-unit.ts';
import { roundReading } from '../../core/text/shown-numbers.ts';
import { unitSymbol, valueSymbol } from '../../core/text/unit-symbol.ts';

/** No-break space: keeps a number and its unit on one line. */
export const NBSP = '\u00a0';

const ALL_DIGITS = 15;

export { unitSymbol };

/** @param digits exact number of decimal places */
export function formatNumber(value: number, locale: string, digits = 0): string {
  const key = `${locale} ${digits}`;
  let format = formats.get(key);
  if (format === undefined) {
    format = new Intl.NumberFormat(locale, { minimumFractionDigits: digits, maximumFractionDigits: digits });
    formats.set(key, format);
  }
  return format.format(value).replace('-', '−');
}

/** Formatter cache: constructing an `Intl.NumberFormat` costs more than formatting a hundred numbers. */
const formats = new Map<string, Intl.NumberFormat>();

/** Formats with two significant digits, or as an integer from 10 upwards: `1.9`, `0.51`, `24`. */
export function formatRoundedNumber(value: number, locale: string): string {
  const size = Math.abs(value);
  const digits = size === 0 || size >= 10 ? 0 : Math.min(4, Math.max(1, 1 - Math.floor(Math.log10(size))));
  return formatNumber(value, locale, digits);
}

/** Formats a rounded amplitude with its unit: `1.9 m/s²`. It converts no units; use `formatInUnit` for readings. */
export function formatQuantity(value: number, unit: string | null, locale: string): string {
  return withUnit(formatRoundedNumber(value, locale), unit);
}

export const withUnit = (number: string, unit: string | null): string =>
  `${number}${NBSP}${valueSymbol(unit)}`.trimEnd();

/** Formats a number with up to `digits` significant digits, without padding. The integer part is never rounded. */
export function formatSignificant(value: number, locale: string, digits = 6): string {
  const [mantissa = '', exponent = '0'] = Number(value.toPrecision(digits)).toExponential().split('e');
  const decimals = (mantissa.split('.')[1]?.length ?? 0) - Number(exponent);
  return formatNumber(value, locale, Math.min(12, Math.max(0, decimals)));
}

/**
 * Formats a stored value in its display unit.
 * @param limit in the stored unit; rounding keeps the value on its side of it
 */
export function formatInUnit(value: number, { unit, convert }: UnitDisplay, locale: string, limit?: number): string {
  return formatUnrounded(
    roundReading(convert(value), unit, limit === undefined ? limit : convert(limit)),
    unit,
    locale,
  );
}

/** Formats a value that is already in its display unit. */
export const formatDisplayValue = (value: number, unit: string | null, locale: string): string =>
  formatUnrounded(roundReading(value, unit), unit, locale);

/** Formats a number that somebody typed, or that is rounded already. */
export const formatUnrounded = (value: number, unit: string | null, locale: string): string =>
  withUnit(formatSignificant(value, locale, ALL_DIGITS), unit);

/** The options of a menu of units. Of those that share a symbol, the first is kept. */
export function unitOptions(units: readonly string[], ratioLabel: string): (readonly [string, string])[] {
  const options = units.map((unit) => [unit, unit === '/' ? ratioLabel : unitSymbol(unit) || unit] as const);
  return options.filter(([, label], index) => options.findIndex(([, other]) => other === label) === index);
}

/** Formats a difference with its sign: `+0.5 °C`. It converts no units. */
export const formatOffset = (value: number, unit: string | null, locale: string): string =>
  withUnit(`${value > 0 ? '+' : ''}${formatSignificant(value, locale)}`, unit);

/** The number of decimal places that tells values apart which are `step` apart. */
export function decimalsForStep(step: number): number {
  return step > 0 && Number.isFinite(step) ? Math.min(12, Math.max(0, -Math.floor(Math.log10(step) + 1e-9))) : 0;
}

/** Formats a fraction as a percentage: `94.1 %`. */
export function formatPercent(share: number, locale: string): string {
  // Never round up to 100 %.
  const percent = share < 1 ? Math.min(99.9, share * 100) : 100;
  return `${formatNumber(percent, locale, percent === 100 || percent === 0 ? 0 : 1)}${NBSP}%`;
}

/** Formats coordinates: `16.68° N 98.40° W`. */
export function formatPosition(lat: number, lon: number, locale: string, digits = 2): string {
  const part = (value: number, positive: string, negative: string): string =>
    `${formatNumber(Math.abs(value), locale, digits)}° ${value < 0 ? negative : positive}`;
  return `${part(lat, 'N', 'S')} ${part(lon, 'E', locale.startsWith('es') ? 'O' : 'W')}`;
}

/** Formats metres as kilometres, with one decimal below 10 km. */
export function formatKm(metres: number, locale: string): string {
  return `${formatNumber(metres / 1000, locale, metres < 10_000 && metres % 1000 !== 0 ? 1 : 0)}${NBSP}km`;
}

/** Lists metric names without a common prefix: `acc_x`, `acc_y` and `acc_z` become `x y z`. */
export function formatMetricNames(names: readonly string[]): string {
  const [kind] = names[0]?.split('_') ?? [];
  const isOneKind = names.length > 1 && names.every((name) => name.startsWith(`${kind}_`));
  return isOneKind ? names.map((name) => name.slice(name.indexOf('_') + 1)).join(' ') : names.join(', ');
}
