/** Decides which of a new sensor's fields continues each of a device's stored values. */
import { isPlainSender } from '../../../contracts/api/gateways.ts';
import type { ContinuedValue } from '../../../contracts/api/replacements.ts';
import type { FieldMapping, HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { proposeUnit } from '../../../core/telemetry/proposed-unit.ts';
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import { displayIn, displayUnitOf, type ValueUnit } from '../../../core/telemetry/value-unit.ts';
import type { OfferedValue } from './offered-values.ts';

export interface StoredValue extends ValueUnit {
  readonly isNumber: boolean;
  readonly isWatched: boolean;
  /** The latest reading, in the stored unit. */
  readonly latest?: unknown;
}

interface MatchInput {
  readonly heard: HeardSensor;
  readonly offers: readonly OfferedValue[];
  /** The replaced sensor's mapping. It tells which fields have the same name as before. */
  readonly former: FieldMapping;
  /** What a person has chosen. */
  readonly given: FieldMapping;
  readonly without: readonly string[];
}

/** For states, and for numbers whose unit does not tell their quantity. Names that may mean the opposite are left out. */
const KINDS: readonly (readonly [name: RegExp, kind: string])[] = [
  [/^temp/i, 'Cel'],
  [/^(?:hum|rh$)/i, '%RH'],
  [/^batt?(?:ery)?(?:_level|_pct|_percent)?$/i, 'battery'],
  [/^(?:soil_)?moisture$/i, 'moisture'],
  [/^e?co2(?:_ppm)?$/i, 'co2'],
  [/^(?:(?:water_?)?leak(?:age)?|flood|wet)(?:_detected|_alarm)?$/i, 'leak'],
  [/^(?:smoke|fire)(?:_detected|_alarm)?$/i, 'smoke'],
  [/^(?:door|door_open|open)$/i, 'door'],
  [/^(?:motion|occupancy|presence)(?:_detected)?$/i, 'motion'],
];
/** A set point or a chip's temperature has the unit of a probe's, and never replaces one unasked. */
const OTHER_MEANING =
  /set_?point|target|device|chip|cpu|mcu|internal|dew|feels|apparent|index|offset|(?:^|_)(?:set|min|max)(?:_|$)/i;
const ROOM_CEL = 21;
/** Most units of one quantity differ by far more. */
const MAX_STEP_RATIO = 5;
const RATIO_UNITS: ReadonlySet<string> = new Set(['%', '/']);
/** The Things Stack's normalized payload, which a mapping cannot rename. */
const FIXED_NAME = /^normalized_payload\b/;

const kindOf = (name: string, unit: string | null | undefined): string | undefined =>
  unit && !RATIO_UNITS.has(unit) ? unit : KINDS.find(([pattern]) => pattern.test(name))?.[1];
/** In line protocol, a field's own name comes last. */
const nameOf = ({ field, metric }: OfferedValue): string => metric ?? field.slice(field.lastIndexOf('/') + 1);
const storedUnitOf = (unit: string | null | undefined): string | null => parseSourceUnit(unit ?? '')?.unit ?? null;

/** Whether a mapping with this unit, or with state texts, gives the stored unit. The gateway reads a humidity's % as %RH. */
const givesStoredUnit = (unit: string, stored: StoredValue): boolean =>
  storedUnitOf(unit === '%' && /humidity/i.test(stored.name) ? '%RH' : unit) === stored.unit;

/** Whether a field ends in its unit, as `energy_wh` does. */
export function namesItsUnit(offer: OfferedValue): boolean {
  const name = nameOf(offer);
  const unit = proposeUnit(name, offer.value);
  return unit !== undefined && name.toLowerCase().endsWith(`_${unit.toLowerCase().replace('/', '_')}`);
}

/** The old sensor's unit, if the number fits it better than the guess. A spare thermometer may still lie on a desk. */
function findContinuedUnit(value: number, stored: StoredValue): string | undefined {
  const { latest, unit, describedUnit: sent } = stored;
  if (typeof latest !== 'number' || !sent || sent === unit) return undefined;
  const { convert } = displayIn(unit, sent);
  if (unit !== 'Cel') {
    const ratio = value / convert(latest);
    return ratio > 1 / MAX_STEP_RATIO && ratio < MAX_STEP_RATIO ? sent : undefined;
  }
  const distanceOf = (celsius: number): number => Math.min(Math.abs(celsius - latest), Math.abs(celsius - ROOM_CEL));
  return distanceOf(displayIn(sent, unit).convert(value)) < distanceOf(value) ? sent : undefined;
}

/** The unit with which a mapping makes the field continue the stored value. Undefined if it does not fit. */
function chooseUnit(
  offer: OfferedValue,
  stored: StoredValue,
  { heard, former }: MatchInput,
): string | null | undefined {
  const { field, value, guessedUnit } = offer;
  if (FIXED_NAME.test(field) && offer.metric !== stored.name) return undefined;
  if (offer.unit !== undefined) return offer.unit === stored.unit ? (offer.configuredUnit ?? null) : undefined;
  // A decoder's field means the same for every sensor. A plain sender's number may have any unit.
  const formerUnit = isPlainSender(heard) && typeof value !== 'string' ? undefined : former[field]?.[1];
  if (formerUnit && givesStoredUnit(formerUnit, stored)) return formerUnit;
  if (typeof value === 'string' && stored.isNumber) return undefined;
  if (stored.unit === null) return guessedUnit === undefined || stored.isNumber ? null : undefined;
  if (typeof value !== 'number') return undefined;
  const usual = stored.unit === 'Cel' ? stored.unit : displayUnitOf(stored);
  const continued = namesItsUnit(offer) ? undefined : findContinuedUnit(value, stored);
  const guess = continued ?? guessedUnit ?? proposeUnit(nameOf(offer), value) ?? usual ?? stored.unit;
  return givesStoredUnit(guess, stored) ? guess : undefined;
}

/** The field of each stored value that has an unambiguous one, by metric. */
function proposeFields(all: readonly StoredValue[], input: MatchInput): Map<string, string> {
  const { heard, offers, former, given, without } = input;
  const chosen = new Map(Object.entries(given).map(([field, [metric]]) => [metric, field]));
  const isOpen = ({ name }: StoredValue): boolean => !chosen.has(name) && !without.includes(name);
  const hasKind = (offer: OfferedValue, stored: StoredValue): boolean => {
    const name = nameOf(offer);
    const kind = kindOf(name, offer.unit ?? storedUnitOf(offer.guessedUnit ?? proposeUnit(name, offer.value)));
    // The field of that name may only have no value yet.
    const isAwaited = heard.not_understood?.some(({ field }) => field === stored.name) === true;
    if (isAwaited || without.includes(name) || OTHER_MEANING.test(`${name}_${stored.name}`)) return false;
    return kind !== undefined && kind === kindOf(stored.name, stored.unit);
  };
  const criteria: readonly (typeof hasKind)[] = [
    ({ field }, { name }) => former[field]?.[0] === name,
    (offer, { name }) => nameOf(offer).toLowerCase() === name.toLowerCase(),
    ({ field }, { name }) => heard.suggested_names?.[field] === name,
    (offer, stored) => stored.isWatched && hasKind(offer, stored),
    hasKind,
  ];
  for (const meets of criteria) {
    const free = offers.filter(({ field }) => ![...chosen.values()].includes(field));
    const pairs = all
      .filter(isOpen)
      .flatMap((stored) => free.map((offer) => ({ stored, offer })))
      .filter(({ stored, offer }) => meets(offer, stored) && chooseUnit(offer, stored, input) !== undefined);
    for (const { stored, offer } of pairs) {
      const rivals = pairs.filter((other) => other.stored === stored || other.offer === offer);
      if (rivals.length === 1) chosen.set(stored.name, offer.field);
    }
  }
  return chosen;
}

/** @returns `misfits` are the stored values to which `given` maps a field in another unit */
export function matchValues(all: readonly StoredValue[], input: MatchInput) {
  const { offers, given } = input;
  const chosen = proposeFields(all, input);
  const mapping = new Map(Object.entries(given));
  const misfits: StoredValue[] = [];
  const values = all.map((stored): ContinuedValue => {
    const { name: metric, isWatched: watched } = stored;
    const fitting = offers.filter((each) => chooseUnit(each, stored, input) !== undefined);
    const options = fitting.map(({ field, value, unit = null }) => ({ field, value, unit }));
    const field = chosen.get(metric);
    if (field === undefined) return { metric, watched, field: null, unit: null, unit_guessed: false, options };
    const offer = offers.find((each) => each.field === field);
    const givenUnit = mapping.get(field)?.[1] ?? null;
    const unit = givenUnit ?? (offer && chooseUnit(offer, stored, input)) ?? null;
    const fits =
      givenUnit === null ? offer === undefined || fitting.includes(offer) : givesStoredUnit(givenUnit, stored);
    if (!fits) misfits.push(stored);
    const needsNoEntry = offer?.metric === metric && unit === (offer.guessedUnit ?? null) && givenUnit === null;
    if (needsNoEntry) mapping.delete(field);
    else mapping.set(field, [metric, unit]);
    const isGuessed = givenUnit === null && storedUnitOf(unit) !== null && offer?.unit === undefined;
    return { metric, watched, field, unit, unit_guessed: isGuessed, options };
  });
  // A field that does not continue the stored value of its name must not end up in that series.
  const taken = new Set([...all.map(({ name }) => name), ...chosen.keys(), ...offers.map(nameOf)]);
  for (const offer of offers.filter(({ field }) => ![...chosen.values()].includes(field))) {
    const own = isPlainSender(input.heard) ? nameOf(offer) : offer.metric;
    if (!all.some(({ name }) => name === own)) continue;
    let count = 2;
    while (taken.has(`${own}_${count}`)) count += 1;
    mapping.set(offer.field, [`${own}_${count}`, offer.guessedUnit ?? offer.configuredUnit ?? null]);
  }
  return { values, misfits, fields: mapping.size === 0 ? null : Object.fromEntries(mapping) };
}
