/**
 * Converts between a metric's stored unit and a display unit. Values survive the round trip: 1000 ppm is stored as
 * 0.001, and does not exceed a threshold of 1000 ppm.
 */
import {
  findUnitIgnoringCase,
  isCaseVariantOf,
  primaryUnitOf,
  SENML_UNITS,
  senmlConversionOf,
  type PrimaryUnit,
  type UnitConversion,
} from './units.ts';

/** Display units that SenML does not define, so devices cannot send them. */
const DISPLAY_UNITS: ReadonlyMap<string, UnitConversion> = new Map<string, UnitConversion>([
  ['degF', { unit: 'Cel', multiply: 5, divide: 9, add: -160 / 9 }],
  ['kPa', { unit: 'Pa', multiply: 1000 }],
  ['mbar', { unit: 'Pa', multiply: 100 }],
  ['bar', { unit: 'Pa', multiply: 1e5 }],
  ['psi', { unit: 'Pa', multiply: 6894.757293168 }],
  ['mph', { unit: 'm/s', multiply: 0.44704 }],
  ['kn', { unit: 'm/s', multiply: 1852, divide: 3600 }],
  ['in', { unit: 'm', multiply: 0.0254 }],
  ['ft', { unit: 'm', multiply: 0.3048 }],
  ['l/min', { unit: 'm3/s', divide: 60_000 }],
  ['l/h', { unit: 'm3/s', divide: 3.6e6 }],
  ['m3/h', { unit: 'm3/s', divide: 3600 }],
]);

const US_GALLON_L = 3.785411784;
const CUBIC_FOOT_M3 = 0.028316846592;

/** Further units that sensors state. Release 0.7.0 knows neither these nor the prefixed ones in a rule. */
export const RARE_UNITS: ReadonlyMap<string, UnitConversion> = new Map<string, UnitConversion>([
  ['d', { unit: 's', multiply: 86_400 }],
  ['gal', { unit: 'l', multiply: US_GALLON_L }],
  ['ft3', { unit: 'm3', multiply: CUBIC_FOOT_M3 }],
  ['CCF', { unit: 'm3', multiply: 100 * CUBIC_FOOT_M3 }],
  ['m3/min', { unit: 'm3/s', divide: 60 }],
  ['gal/min', { unit: 'm3/s', multiply: US_GALLON_L, divide: 60_000 }],
  ['ft3/min', { unit: 'm3/s', multiply: CUBIC_FOOT_M3, divide: 60 }],
  ['mmHg', { unit: 'Pa', multiply: 133.322 }],
  ['inHg', { unit: 'Pa', multiply: 3386.389 }],
  ['yd', { unit: 'm', multiply: 0.9144 }],
  ['mi', { unit: 'm', multiply: 1609.344 }],
  ['ft/s', { unit: 'm/s', multiply: 0.3048 }],
  ['yd/s', { unit: 'm/s', multiply: 0.9144 }],
  ['in/h', { unit: 'm/s', multiply: 25.4, divide: 3.6e6 }],
  ['in/d', { unit: 'm/s', multiply: 25.4, divide: 8.64e7 }],
  ['mm/d', { unit: 'm/s', divide: 8.64e7 }],
  ['lb', { unit: 'kg', multiply: 0.45359237 }],
  ['oz', { unit: 'kg', multiply: 0.028349523125 }],
  ['g/m3', { unit: 'kg/m3', divide: 1000 }],
  ['S/cm', { unit: 'S/m', multiply: 100 }],
  ['kB', { unit: 'B', multiply: 1000 }],
  ['MB', { unit: 'B', multiply: 1e6 }],
  ['MiB', { unit: 'B', multiply: 2 ** 20 }],
  ['GiB', { unit: 'B', multiply: 2 ** 30 }],
]);

const PREFIXES = new Map(Object.entries({ n: 1e-9, u: 1e-6, m: 1e-3, c: 0.01, d: 0.1, k: 1e3, M: 1e6, G: 1e9 }));
const TAKES_PREFIX: ReadonlySet<string> = new Set(
  'm g s A Hz N Pa J W V Ohm S T lx Sv l bar Wh Ah VA VAh var varh m/s m/s2 S/m S/cm g/m3 g/l W/m2 bit/s'.split(' '),
);

/** Conversions between primary units of the same quantity. */
const SAME_QUANTITY: ReadonlyMap<string, UnitConversion> = new Map<string, UnitConversion>([
  ['K', { unit: 'Cel', add: -273.15 }],
  ['g', { unit: 'kg', divide: 1000 }],
  ['l', { unit: 'm3', divide: 1000 }],
  ['l/s', { unit: 'm3/s', divide: 1000 }],
  ['%', { unit: '/', divide: 100 }],
  ['Hz', { unit: '1/s' }],
  ['1/min', { unit: '1/s', divide: 60 }],
  ['deg', { unit: 'rad', multiply: Math.PI, divide: 180 }],
]);

const RELATIVE_HUMIDITY = '%RH';
/** A relative humidity converts only to these. Other ratios, such as ppm of water, measure something else. */
const PERCENT_UNITS: ReadonlySet<string> = new Set([RELATIVE_HUMIDITY, '%', '/100']);

/** The units that a misspelling can stand for. Rare ones would capture others: `Gal` is no gallon. */
export const COMMON_UNITS: readonly string[] = [...SENML_UNITS, ...DISPLAY_UNITS.keys()];

const SPELLINGS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    Cel: ['c', 'degc', 'celsius', 'centigrade', '℃'],
    degF: ['f', 'fahrenheit', '℉'],
    K: ['degk', 'kelvin'],
    '%RH': ['rh', 'rh%', '%rh', '%rel'],
    '/100': ['percent', 'pct'],
    'km/h': ['kmh', 'kph', 'kmph', 'km/hr'],
    'm/s': ['mps', 'ms-1'],
    'm/s2': ['m/s/s', 'm/s^2', 'ms-2'],
    m3: ['m^3', 'cbm'],
    l: ['litre', 'litres', 'liter', 'liters', 'ltr'],
    'ug/m3': ['ug/m^3'],
    kn: ['kt', 'kts', 'knot', 'knots'],
    min: ['minute', 'minutes'],
    h: ['hour', 'hours', 'hr'],
    s: ['sec', 'second', 'seconds'],
    V: ['volt', 'volts'],
    Ohm: ['ω'],
  }).flatMap(([unit, spellings]) => spellings.map((spelling) => [spelling, unit])),
);

export interface UnitConverter {
  readonly convert: (value: number) => number;
  /** Converts a difference: applies the scale without the offset. */
  readonly scale: (change: number) => number;
}

export const NO_CONVERSION: UnitConverter = { convert: (value) => value, scale: (change) => change };

export function isKnownUnit(unit: string): boolean {
  return conversionOf(unit) !== undefined;
}

/** Suggests the intended unit for a spelling such as `°C`, `kmh` or `HPA`, but never another quantity or prefix. */
export function suggestUnit(text: string): string | undefined {
  const plain = text
    .replaceAll('º', '°')
    .normalize('NFKC')
    .replace(/\s/gu, '')
    .replace(/°(?=[cfk])|(?<=^[cfk])°/giu, '')
    .replace(/[µμ]/gu, 'u');
  const lowerCase = plain.toLowerCase();
  // People write C and F for degrees, and hardly ever for coulomb and farad.
  const isSpelling = /^[cf]$/.test(lowerCase) || isCaseVariantOf(plain, lowerCase);
  return (isSpelling ? SPELLINGS.get(lowerCase) : undefined) ?? findUnitIgnoringCase(plain, COMMON_UNITS);
}

/** The unit in which a value is stored, and the conversion to it. Accepts every unit that a rule can use. */
export function storedUnitOf(name: string): Pick<PrimaryUnit, 'unit' | 'toPrimary'> | undefined {
  const unit = senmlConversionOf(name) === undefined ? conversionOf(name)?.unit : undefined;
  const converter = unit === undefined ? undefined : converterBetween(name, unit);
  return unit === undefined || converter === undefined ? primaryUnitOf(name) : { unit, toPrimary: converter.convert };
}

/** The units to offer for a value in `unit`, starting with itself. Not every percentage is a humidity. */
export function compatibleUnits(unit: string): readonly string[] {
  const others = [...COMMON_UNITS, ...RARE_UNITS.keys()].filter(
    (other) => other !== unit && other !== RELATIVE_HUMIDITY,
  );
  return [unit, ...others.filter((other) => converterBetween(unit, other) !== undefined)];
}

/** Whether a value is the same number in both units, as in `%` and `%RH`. */
export function isSameScale(first: string | null, second: string | null): boolean {
  return first === second || (PERCENT_UNITS.has(first ?? '') && PERCENT_UNITS.has(second ?? ''));
}

/** Whether a conversion between two units leaves numbers as they are, as that between `hPa` and `mbar` does. */
export const isSameNumber = (first: string, second: string): boolean =>
  converterBetween(first, second)?.convert(1) === 1;

const converters = new Map<string, UnitConverter | undefined>();

/** Returns undefined if either unit is unknown or they measure different quantities. */
export function converterBetween(from: string, to: string): UnitConverter | undefined {
  if (from === to) return NO_CONVERSION;
  const key = `${from}\n${to}`;
  if (!converters.has(key) && isKnownUnit(from) && isKnownUnit(to)) converters.set(key, makeConverter(from, to));
  return converters.get(key);
}

function makeConverter(from: string, to: string): UnitConverter | undefined {
  if (from === RELATIVE_HUMIDITY || to === RELATIVE_HUMIDITY) return isSameScale(from, to) ? NO_CONVERSION : undefined;
  const [toReference, fromReference] = [stepsOf(from), stepsOf(to)];
  if (toReference.at(-1)?.unit !== fromReference.at(-1)?.unit) return undefined;
  const isShifted = [...toReference, ...fromReference].some(({ add = 0 }) => add !== 0);
  const pass = (value: number, shift: 0 | 1): number => {
    const common = toReference.reduce(
      (each, { multiply = 1, divide = 1, add = 0 }) => (each * multiply) / divide + shift * add,
      value,
    );
    const converted = fromReference.reduceRight(
      (each, { multiply = 1, divide = 1, add = 0 }) => ((each - shift * add) * divide) / multiply,
      common,
    );
    return converted;
  };
  return {
    convert: isShifted ? (value) => roundDecimals(pass(value, 1)) : (value) => roundSignificant(pass(value, 1)),
    scale: (change) => roundSignificant(pass(change, 0)),
  };
}

/** Conversion steps from `unit` to its primary unit, then to the quantity's reference unit. */
function stepsOf(unit: string): readonly UnitConversion[] {
  const first = conversionOf(unit);
  if (first === undefined) return [];
  const second = SAME_QUANTITY.get(first.unit);
  return second === undefined ? [first] : [first, second];
}

/** The conversion to the primary unit, for every unit that a rule can use. */
export function conversionOf(unit: string): UnitConversion | undefined {
  return senmlConversionOf(unit) ?? DISPLAY_UNITS.get(unit) ?? RARE_UNITS.get(unit) ?? prefixedConversionOf(unit);
}

function prefixedConversionOf(unit: string): UnitConversion | undefined {
  const scale = PREFIXES.get(unit.slice(0, 1));
  const base = unit.slice(1);
  const conversion = TAKES_PREFIX.has(base) ? conversionOf(base) : undefined;
  if (scale === undefined || conversion === undefined) return undefined;
  return { ...conversion, multiply: (conversion.multiply ?? 1) * scale };
}

/**
 * Rounding to 15 digits removes the floating-point error of a conversion, but the way back magnifies the rounding: 1 kn
 * would return as 0.999999999999999. So a result within that error of a short decimal becomes that decimal.
 */
const DIGITS = { full: 15, short: 10, relativeError: 1e-14 };
function roundSignificant(value: number): number {
  const short = Number(value.toPrecision(DIGITS.short));
  const isShort = Math.abs(value - short) <= Math.abs(value) * DIGITS.relativeError;
  return finite(isShort ? short : Number(value.toPrecision(DIGITS.full)));
}

/**
 * An offset adds an absolute error, which significant digits do not remove: 273.16 K must be 0.01 Cel. Half of the last
 * decimal in Celsius is 0.9e-9 in Fahrenheit.
 */
const DECIMALS = { full: 9, short: 6, error: 0.95e-9 };
function roundDecimals(value: number): number {
  if (Math.abs(value) >= 1e6) return roundSignificant(value);
  const short = Number(value.toFixed(DECIMALS.short));
  // Adding 0 turns -0 into 0.
  return Math.abs(value - short) <= DECIMALS.error ? short + 0 : Number(value.toFixed(DECIMALS.full));
}

/** Clamps infinities, which JSON cannot represent. */
function finite(value: number): number {
  return Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, value));
}
