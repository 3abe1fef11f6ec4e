/** Reads units as people and loggers spell them. */
import { parseSourceUnit, type SourceUnit } from '../../../../core/telemetry/source-units.ts';
import { converterBetween, suggestUnit } from '../../../../core/telemetry/unit-conversion.ts';

export interface FileUnit extends Omit<SourceUnit, 'stated'> {
  /** The unit as the notes name it. `unit` is the one that values are converted to. */
  readonly name: string;
}

/** Symbols by spelling, in lower case and singular. */
const WORDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    m: ['metre', 'meter', 'metro'],
    cm: ['centimetre', 'centimeter'],
    mm: ['millimetre', 'millimeter'],
    km: ['kilometre', 'kilometer'],
    ft: ['feet', 'foot'],
    in: ['inch', 'inche'],
    yd: ['yard'],
    mi: ['mile'],
    m3: ['cubic metre', 'cubic meter'],
    ft3: ['cubic feet', 'cubic foot', 'ft^3'],
    'ft3/s': ['cfs'],
    'ft3/min': ['cfm'],
    gal: ['gallon'],
    'gal/min': ['gpm'],
    'l/min': ['lpm'],
    W: ['watt'],
    kW: ['kilowatt'],
    mV: ['millivolt'],
    A: ['amp', 'ampere'],
    Pa: ['pascal'],
    mbar: ['millibar', 'mb'],
    inHg: ['inhg'],
    mmHg: ['mmhg'],
    kg: ['kilogram'],
    lb: ['lb', 'pound'],
    '%': ['percent', 'pct'],
    'mg/l': ['milligrams per liter', 'milligrams per litre'],
  }).flatMap(([symbol, spellings]) => spellings.map((spelling) => [spelling, symbol])),
);

const DEGREES = /^(?:deg(?:ree)?s?|grad|[°º*])[\s._]*(?<scale>[cfk]|celsius|centigrade|fahrenheit|kelvin)$/i;
const LETTER_AS_DEGREE_SIGN = /^o(?=[CF]$)/;
const RATE = /^(?<amount>[^/]+?)(?:\/| per )(?<time>[^/]+)$/;
const RATE_UNITS: ReadonlyMap<string, string> = new Map([
  ['m', 'm/s'],
  ['m3', 'm3/s'],
  ['l', 'l/s'],
]);
const MAX_SPELLING_LENGTH = 40;

/** Turns full-width letters and signs such as ℃ into their plain forms. */
export const toPlainText = (text: string): string => text.replaceAll('º', '°').normalize('NFKC');

/** Returns undefined for an unknown unit. */
export function parseUnit(spelling: string): FileUnit | undefined {
  if (spelling.length > MAX_SPELLING_LENGTH) return undefined;
  const text = spelling.trim().replace(LETTER_AS_DEGREE_SIGN, '°');
  const scale = DEGREES.exec(text)?.groups?.['scale'];
  const symbol = scale === undefined ? symbolOf(text) : suggestUnit(`°${scale.toUpperCase()}`);
  if (symbol === undefined) return undefined;
  const known = parseSourceUnit(symbol);
  return known === undefined ? parseRate(symbol) : { ...known, name: suggestUnit(symbol) ?? symbol };
}

function symbolOf(text: string): string {
  // Megabytes, not millibars.
  if (text === 'MB') return text;
  const word = text.toLowerCase();
  return WORDS.get(word) ?? WORDS.get(word.replace(/s$/, '')) ?? text;
}

/** A length or volume by time, such as `gal/h` or `cubic feet per second`. */
function parseRate(text: string): FileUnit | undefined {
  const parts = RATE.exec(text)?.groups;
  if (parts === undefined) return undefined;
  const amount = parseUnit(parts['amount'] ?? '');
  const time = parseUnit(parts['time'] ?? '');
  const unit = amount && RATE_UNITS.get(amount.unit);
  if (amount === undefined || unit === undefined || time?.unit !== 's') return undefined;
  const seconds = time.convert(1);
  const convert = (value: number): number => Number((amount.convert(value) / seconds).toPrecision(15));
  return { name: `${amount.name}/${time.name}`, unit, convert };
}

export const isTemperature = (unit = ''): boolean => converterBetween(unit, 'Cel') !== undefined;

const RELATIVE_HUMIDITY: FileUnit = { name: '%RH', unit: '%RH', convert: (value) => value };

/** Like `parseUnit`, but per cent is relative humidity for a rule in `%RH`. */
export function parseUnitFor(ruleUnit: string | undefined, spelling: string): FileUnit | undefined {
  const unit = parseUnit(spelling);
  return unit?.unit === '%' && ruleUnit === RELATIVE_HUMIDITY.unit ? RELATIVE_HUMIDITY : unit;
}

export function convertsTo(ruleUnit: string, { unit }: FileUnit): boolean {
  return converterBetween(unit, ruleUnit) !== undefined;
}
