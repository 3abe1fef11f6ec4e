/** Converts the units that sensors announce to primary SenML units. */
import { conversionOf, converterBetween, suggestUnit } from './unit-conversion.ts';

export interface SourceUnit {
  /** The announced unit, as limits and the API spell it. */
  readonly stated: string;
  readonly unit: string;
  readonly convert: (value: number) => number;
}

/** Spellings that SenML lacks or defines differently. Case matters. */
const ALIASES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    // Sensors write C and F for degrees; in SenML they are the coulomb and the farad.
    C: 'Cel',
    F: 'degF',
    '°': 'deg',
    percent: '%',
    pct: '%',
    lux: 'lx',
    Lux: 'lx',
    rpm: '1/min',
    RPM: '1/min',
    bpm: 'beat/min',
    day: 'd',
    days: 'd',
    KB: 'kB',
  }),
);
/** The litre's capital, as in `mL`, `L/min` and `mg/L`. */
const LITRE = /(?<=^[numcdkMG]?|\/)L(?=\/|$)/;
const MAX_UNIT_LENGTH = 24;

/** Returns undefined for an unknown unit. */
export function parseSourceUnit(spelling: string): SourceUnit | undefined {
  if (spelling.length > MAX_UNIT_LENGTH) return undefined;
  // NFKC unifies the two code points of µ and of Ω, and turns superscripts into digits.
  const text = spelling.replaceAll('º', '°').normalize('NFKC').trim().replaceAll('μ', 'u');
  return exactUnit(text) ?? exactUnit(suggestUnit(text) ?? '');
}

function exactUnit(text: string): SourceUnit | undefined {
  const stated = ALIASES.get(text) ?? text.replace(LITRE, 'l').replace('Ω', 'Ohm');
  const conversion = conversionOf(stated);
  if (conversion === undefined) return undefined;
  const { unit, multiply = 1, divide = 1, add = 0 } = conversion;
  const converter = unit === stated || stated === 'degF' ? converterBetween(stated, unit) : undefined;
  // Rounding removes the conversion's floating-point error, so that a value at a threshold stays at it.
  const convert = (value: number): number => Number(((value * multiply) / divide + add).toPrecision(15));
  return { stated, unit, convert: converter?.convert ?? convert };
}
