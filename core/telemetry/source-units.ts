/** Converts the units that sensors announce to primary SenML units. */
import { converterBetween, suggestUnit } from './unit-conversion.ts';
import { primaryUnitOf } from './units.ts';

export interface SourceUnit {
  readonly unit: string;
  readonly convert: (value: number) => number;
}

const US_GALLON_L = 3.785411784;
const CUBIC_FOOT_M3 = 0.028316846592;

/** Spellings that SenML lacks or defines differently, as a multiple of a SenML unit. Case matters. */
const MULTIPLES = new Map<string, readonly [unit: string, factor: number]>(
  Object.entries({
    // Sensors write C for degrees Celsius; in SenML it is the coulomb.
    C: ['Cel', 1],
    '°': ['deg', 1],
    percent: ['%', 1],
    pct: ['%', 1],
    lux: ['lx', 1],
    Lux: ['lx', 1],
    rpm: ['1/min', 1],
    RPM: ['1/min', 1],
    bpm: ['beat/min', 1],
    d: ['s', 86_400],
    day: ['s', 86_400],
    days: ['s', 86_400],
    L: ['l', 1],
    gal: ['l', US_GALLON_L],
    ft3: ['m3', CUBIC_FOOT_M3],
    CCF: ['m3', 100 * CUBIC_FOOT_M3],
    'L/s': ['l/s', 1],
    'L/min': ['m3/s', 1 / 60_000],
    'l/min': ['m3/s', 1 / 60_000],
    'L/h': ['m3/s', 1 / 3.6e6],
    'l/h': ['m3/s', 1 / 3.6e6],
    'm3/h': ['m3/s', 1 / 3600],
    'm3/min': ['m3/s', 1 / 60],
    'gal/min': ['m3/s', US_GALLON_L / 60_000],
    'ft3/min': ['m3/s', CUBIC_FOOT_M3 / 60],
    bar: ['Pa', 1e5],
    psi: ['Pa', 6894.757293168],
    mmHg: ['Pa', 133.322],
    inHg: ['Pa', 3386.389],
    in: ['m', 0.0254],
    ft: ['m', 0.3048],
    yd: ['m', 0.9144],
    mi: ['m', 1609.344],
    mph: ['m/s', 0.44704],
    kn: ['m/s', 1852 / 3600],
    'ft/s': ['m/s', 0.3048],
    'yd/s': ['m/s', 0.9144],
    'in/h': ['mm/h', 25.4],
    'in/d': ['mm/h', 25.4 / 24],
    'mm/d': ['mm/h', 1 / 24],
    lb: ['kg', 0.45359237],
    oz: ['kg', 0.028349523125],
    'g/m3': ['kg/m3', 1e-3],
    'g/L': ['kg/m3', 1],
    'S/cm': ['S/m', 100],
    Ω: ['Ohm', 1],
    KB: ['B', 1000],
    MiB: ['B', 2 ** 20],
    GiB: ['B', 2 ** 30],
  } as const),
);

const PREFIXES = new Map(Object.entries({ n: 1e-9, u: 1e-6, m: 1e-3, c: 0.01, d: 0.1, k: 1e3, M: 1e6, G: 1e9 }));
const TAKES_PREFIX: ReadonlySet<string> = new Set(
  'm g s A Hz N Pa J W V Ohm Ω S T lx Sv l L bar Wh Ah VA VAh var varh m/s m/s2 S/m S/cm g/m3 g/l g/L W/m2 bit/s'.split(
    ' ',
  ),
);
const FAHRENHEIT = converterBetween('degF', 'Cel');
const MAX_UNIT_LENGTH = 24;

/** Returns undefined for an unknown unit. */
export function parseSourceUnit(spelling: string): SourceUnit | undefined {
  if (spelling.length > MAX_UNIT_LENGTH) return undefined;
  // NFKC unifies the two code points of µ and of Ω, and turns superscripts into digits.
  const text = spelling.replaceAll('º', '°').normalize('NFKC').trim().replaceAll('μ', 'u');
  const exact = exactUnit(text) ?? prefixedUnit(text);
  if (exact !== undefined) return exact;
  const suggestion = suggestUnit(text);
  return suggestion === undefined ? undefined : (exactUnit(suggestion) ?? prefixedUnit(suggestion));
}

function exactUnit(text: string, scale = 1): SourceUnit | undefined {
  // Not the farad.
  if (text === 'F' || text === 'degF') return FAHRENHEIT && { unit: 'Cel', convert: FAHRENHEIT.convert };
  const [name, factor] = MULTIPLES.get(text) ?? [text, 1];
  const primary = primaryUnitOf(name);
  if (primary === undefined) return undefined;
  const { unit, toPrimary } = primary;
  if (unit === name && factor * scale === 1) return { unit, convert: toPrimary };
  // Rounding removes the conversion's floating-point error, so that a value at a threshold stays at it.
  return { unit, convert: (value) => Number(toPrimary(value * factor * scale).toPrecision(15)) };
}

function prefixedUnit(text: string): SourceUnit | undefined {
  const scale = PREFIXES.get(text.slice(0, 1));
  const base = text.slice(1);
  if (scale === undefined) return undefined;
  // `mB` is no fraction of a byte, and `dB` is a unit of its own.
  if (base === 'B') return scale > 1 ? exactUnit(base, scale) : undefined;
  return TAKES_PREFIX.has(base) ? exactUnit(base, scale) : undefined;
}
