/** Finds the units that a plain sender states in fields of their own, such as `unit`, `level_unit` and `temp_unit`. */
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import { convertToQuantity } from './choose-unit.ts';
import { parseScalar, parseStateWord } from './scalar.ts';
import type { SourceValue } from './source.ts';

type Field = Pick<SourceValue, 'field' | 'metric' | 'value' | 'unit' | 'guessedUnit'>;

export const TEMPERATURE = /temp|dew/i;
const UNIT_ENDING = /[_-]?(?:units?|uom|unit_of_measurement)(?:_str)?$/i;
const TEMPERATURE_STEM = /^temp(?:erature)?$/i;
const DEGREES = /^(?:[°º] ?|deg(?:rees?)?[ _]?)?(?:(c|celsius|centigrade|metric)|(f|fahrenheit|imperial)|k|kelvin)$/i;
/** A `unit` beside several numbers is not about these. */
const DIAGNOSTIC = /batt|rssi|snr|signal|uptime/i;
const OTHER_QUANTITY = /humid|press|co2|moisture|batt|rssi|snr|signal|uptime/i;
/** Ampere and byte, but more often the label of a machine. */
const LABEL = /^[AB]$/;
/** Each is compared with every field of its message. Further ones count as texts. */
const MAX_STATEMENTS = 64;

export interface StatedUnits<Given> {
  readonly units: ReadonlyMap<Given, string>;
  /** The fields that state them. */
  readonly statements: ReadonlySet<Given>;
}

export const mayStateUnit = ({ field, value }: Pick<Field, 'field' | 'value'>): boolean =>
  typeof value === 'string' && UNIT_ENDING.test(field) && parseScalar(value) === 'text';

/** @param tag the `unit` tag of a line */
export function findStatedUnits<Given extends Field>(given: readonly Given[], tag?: string): StatedUnits<Given> {
  const units = new Map<Given, string>();
  const statements = new Set<Given>();
  const texts = given.filter(mayStateUnit);
  if (texts.length === 0 && tag === undefined) return { units, statements };
  const byParent = new Map<string, Given[]>();
  for (const each of given) {
    if (UNIT_ENDING.test(each.field) || !mayBeQuantity(each)) continue;
    const parent = parentOf(each.field);
    if (byParent.get(parent)?.push(each) === undefined) byParent.set(parent, [each]);
  }
  const quantities = [...byParent.values()].flat();
  const state = (targets: readonly Given[], text: string): void => {
    for (const each of targets) if (!units.has(each)) units.set(each, spell(text, each));
  };
  // The most specific statement wins: one about a field or inside an object has the longer name.
  texts.sort((a, b) => subjectOf(b).length - subjectOf(a).length);
  for (const statement of texts.slice(0, MAX_STATEMENTS)) {
    if (typeof statement.value !== 'string') continue;
    const targets = findTargets(statement, statement.value, byParent.get(parentOf(statement.field)) ?? [], quantities);
    if (targets.length > 0) statements.add(statement);
    state(targets, statement.value);
  }
  if (tag !== undefined) state(findTargetsOfBareUnit(tag, quantities, quantities), tag);
  return { units, statements };
}

const subjectOf = ({ field }: Field): string => field.replace(UNIT_ENDING, '');
const parentOf = (field: string): string =>
  field.slice(0, Math.max(field.lastIndexOf('.'), field.lastIndexOf('/')) + 1);
const isTemperature = ({ metric }: Field): boolean => TEMPERATURE.test(metric);

function mayBeQuantity({ value, guessedUnit }: Field): boolean {
  const scalar = parseScalar(value);
  if (typeof scalar === 'boolean' || parseStateWord(value) !== undefined) return false;
  return scalar !== 'text' || typeof value !== 'string' || guessedUnit !== undefined;
}

function findTargets<Given extends Field>(
  statement: Field,
  text: string,
  siblings: readonly Given[],
  all: readonly Given[],
): readonly Given[] {
  const subject = subjectOf(statement).toLowerCase();
  const parent = parentOf(statement.field);
  const stem = subject.slice(parent.length);
  if (stem !== '' && !TEMPERATURE_STEM.test(stem))
    return siblings.filter(({ field }) => field.length === subject.length && field.toLowerCase() === subject);
  const inScope = all.filter(({ field }) => field.startsWith(parent));
  return stem === '' ? findTargetsOfBareUnit(text, siblings, inScope) : inScope.filter(isTemperature);
}

/** A `unit` is about the only quantity beside it, or else about those whose names fit it. */
function findTargetsOfBareUnit<Given extends Field>(
  text: string,
  siblings: readonly Given[],
  inScope: readonly Given[],
) {
  const isDegrees = DEGREES.test(text.trim());
  const unit = parseSourceUnit(text)?.unit;
  const fitting = inScope.filter((each) => {
    if (isTemperature(each)) return isDegrees || unit === 'Cel';
    if (each.guessedUnit !== undefined) return convertToQuantity(text, each.guessedUnit) !== undefined;
    return unit === 'Pa' && /press/i.test(each.metric);
  });
  // Any other word names something, such as a flat or a service.
  if (unit === undefined) return fitting;
  const named = siblings.filter(({ field }) => field.slice(parentOf(field).length).toLowerCase() === 'value');
  const main = siblings.length === 1 ? siblings : siblings.filter(({ metric }) => !DIAGNOSTIC.test(metric));
  const [only, other] = named.length > 0 ? named : main;
  if (only === undefined || other !== undefined) return fitting;
  const isAboutAnother = unit === 'Cel' && OTHER_QUANTITY.test(only.metric);
  const isLabel = LABEL.test(text) && !/curr|amp|bytes|size/i.test(only.metric);
  return isAboutAnother || isLabel ? fitting : [only, ...fitting];
}

/** Senders spell degrees in many ways, and in either letter case. */
function spell(text: string, target: Field): string {
  const degrees = isTemperature(target) ? DEGREES.exec(text.trim()) : null;
  if (degrees === null) return text;
  if (degrees[1] !== undefined) return 'Cel';
  return degrees[2] === undefined ? 'K' : 'degF';
}
