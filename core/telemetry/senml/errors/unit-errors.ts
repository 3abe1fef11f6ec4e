import { fahrenheitToCelsius } from '../../number-text.ts';
import { converterBetween, RARE_UNITS, suggestUnit } from '../../unit-conversion.ts';
import { findUnitIgnoringCase, isCaseVariantOf } from '../../units.ts';

/** Common unit spellings, in lower case, and their SenML names. */
const SPELLINGS: ReadonlyMap<string, string> = new Map([
  ['°c', 'Cel'],
  ['ºc', 'Cel'],
  ['℃', 'Cel'],
  ['degc', 'Cel'],
  ['deg c', 'Cel'],
  ['celsius', 'Cel'],
  ['°', 'deg'],
  ['percent', '%'],
  ['pct', '%'],
  ['rh', '%RH'],
  ['% rh', '%RH'],
  ['%rf', '%RH'],
  ['volt', 'V'],
  ['volts', 'V'],
  ['amp', 'A'],
  ['ampere', 'A'],
  ['watt', 'W'],
  ['ohm', 'Ohm'],
  ['ω', 'Ohm'],
  ['lux', 'lx'],
  ['mbar', 'hPa'],
  ['sec', 's'],
  ['kmh', 'km/h'],
  ['kph', 'km/h'],
  ['m/s^2', 'm/s2'],
  ['m/s²', 'm/s2'],
  ['m³', 'm3'],
  ['m²', 'm2'],
  ['µg/m3', 'ug/m3'],
  ['µg/m³', 'ug/m3'],
  ['μg/m³', 'ug/m3'],
  ['ug/m³', 'ug/m3'],
]);
/** For each unit that only limits and rules accept, the nearest one of SenML, unless that is its primary unit. */
const UNITS_TO_SEND: ReadonlyMap<string, string> = new Map([
  ['kPa', 'hPa'],
  ['mbar', 'hPa'],
  ['bar', 'hPa'],
  ['psi', 'hPa'],
  ['mph', 'km/h'],
  ['kn', 'km/h'],
  ['in', 'cm'],
  ['ft', 'cm'],
  ['l/min', 'l/s'],
  ['l/h', 'l/s'],
  ['m3/h', 'l/s'],
]);
/** Advice for units of common sensors, whatever their case. */
const OTHER_CONVERSIONS: ReadonlyMap<string, string> = new Map([
  ['ms/cm', 'divide the value by 10, and write S/m'],
  ['us/cm', 'divide the value by 10000, and write S/m'],
  ['inhg', 'multiply the value by 33.86389, and write hPa'],
  ['ml', 'divide the value by 1000, and write l'],
  ['gal', 'for US gallons, multiply the value by 3.785412, and write l'],
  ['gpm', 'for US gallons, divide the value by 15.85032, and write l/s'],
]);
const FACTOR_DIGITS = 7;
const MAX_QUOTED_LENGTH = 24;
const CHARGE = 'C';
const CAPACITANCE = 'F';
const FAHRENHEIT = /^(deg ?f|[°º]f|℉|fahrenheit)$/i;
const TEMPERATURE = /temp|therm|celsius|fahrenheit|dew_?point/i;

const IMPLIES_UNIT = /temp|humid|press|volt|celsius|fahrenheit/i;

/** Whether the metric name suggests a quantity that always has a unit. */
export function metricNeedsUnit(metric: string): boolean {
  return IMPLIES_UNIT.test(metric);
}

/** Error message for a unit that SenML does not define, with a suggestion if there is one. */
export function explainUnknownUnit(unit: string): string {
  const text = unit.trim();
  const lowerCase = text.toLowerCase();
  const meant = (isCaseVariantOf(text, lowerCase) ? SPELLINGS.get(lowerCase) : undefined) ?? findUnitIgnoringCase(text);
  const quoted = unit.length <= MAX_QUOTED_LENGTH ? `"${unit}" is` : 'this is';
  const advice = meant === undefined ? explainConversion(text) : `write ${meant}`;
  return `${quoted} not a SenML unit: ${advice ?? 'see RFC 8428 and RFC 8798'}`;
}

/** How to send a value whose unit only limits and rules accept. */
function explainConversion(text: string): string | undefined {
  if (FAHRENHEIT.test(text)) return 'subtract 32 from the value, divide it by 1.8, and write Cel';
  const other = OTHER_CONVERSIONS.get(text.toLowerCase().replace(/^[µμ]/u, 'u'));
  if (other !== undefined) return other;
  const unit = suggestUnit(text) ?? text;
  const target = UNITS_TO_SEND.get(unit) ?? RARE_UNITS.get(unit)?.unit;
  if (target === undefined) return undefined;
  const factor = converterBetween(unit, target)?.scale(1) ?? 1;
  const rounded = (value: number): number => Number(value.toPrecision(FACTOR_DIGITS));
  const step = factor < 1 ? `divide the value by ${rounded(1 / factor)}` : `multiply the value by ${rounded(factor)}`;
  return factor === 1 ? `write ${target}` : `${step}, and write ${target}`;
}

/** Returns undefined if a gateway's mapping can have this unit. The gateway converts from it, so Fahrenheit is `degF`. */
export function explainMappedUnit(metric: string, unit: string, isKnown: boolean): string | undefined {
  const isFahrenheit = isKnown ? unit === CAPACITANCE && TEMPERATURE.test(metric) : FAHRENHEIT.test(unit.trim());
  if (isFahrenheit) return `has the unit "${unit}": write degF for degrees Fahrenheit`;
  return isKnown ? explainWrongTemperatureUnit(metric, unit, undefined) : explainUnknownUnit(unit);
}

/** Explains `C` (coulomb) or `F` (farad) on a metric that is named like a temperature. Returns undefined otherwise. */
export function explainWrongTemperatureUnit(metric: string, unit: string, value: unknown): string | undefined {
  const explanation = explainCoulombOrFarad(unit, value);
  return explanation !== undefined && TEMPERATURE.test(metric) ? explanation : undefined;
}

/** Explains the units `C` and `F`, which are often mistaken for degrees. */
export function explainCoulombOrFarad(unit: string, value: unknown): string | undefined {
  if (unit === CHARGE) return 'C is coulomb, a charge: write Cel for degrees Celsius';
  if (unit !== CAPACITANCE) return undefined;
  const celsius = typeof value === 'number' ? ` ${fahrenheitToCelsius(value)} with the unit` : ' degrees with the unit';
  return `F is farad, a capacitance: write${celsius} Cel for degrees Fahrenheit`;
}
