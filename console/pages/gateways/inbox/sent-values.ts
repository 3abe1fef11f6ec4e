/** A new sensor's values as it sends them, under the names and units that a mapping would give them. */
import { isPlainSender, type DiscoveredSensor, type NewSensor } from '../../../../contracts/api/gateways.ts';
import type { FieldMapping } from '../../../../contracts/protocol/gateway.ts';
import { familiarUnitOf } from '../../../../core/telemetry/value-unit.ts';
import { guessMappedUnit } from '../../../../core/telemetry/guessed-unit.ts';
import { proposeFields } from '../../../../contracts/api/proposed-fields.ts';
import { compatibleUnits, converterBetween } from '../../../../core/telemetry/unit-conversion.ts';

type HeardValue = NewSensor['values'][number];

const METRIC_WORD = /[A-Za-z0-9][\w.-]*/g;
/** Leaves room for a number in a metric's name. */
const MAX_STEM_LENGTH = 60;

export interface SentValue extends Pick<HeardValue, 'metric' | 'value' | 'unit' | 'label'> {
  /** The sensor's own name for it. */
  readonly field: string;
  readonly isGuessed: boolean;
  readonly proposedUnit?: string | undefined;
  /** Under its new name, it would get a guessed unit if none is chosen. */
  readonly needsUnit?: boolean;
  /** The text that the gateway has read as on or off, such as `ok`. */
  readonly word?: string | undefined;
  /** Present if the user can choose its unit: how the gateway reads it without a mapping, under no metric if not at all. */
  readonly unmapped?: Pick<HeardValue, 'metric' | 'unit'> | undefined;
}

export function sentValuesOf(sensor: NewSensor, fields: FieldMapping): readonly SentValue[] {
  const mapping = new Map(Object.entries(fields));
  const read = sensor.values.map((heard): SentValue => {
    const field = mappableFieldOf(sensor, heard);
    const sent = { ...heard, ...asSent(heard), isGuessed: heard.unit_source === 'guess' };
    if (field === undefined)
      return { ...sent, field: heard.metric, metric: mapping.get(heard.metric)?.[0] ?? heard.metric };
    const isStated = heard.unit !== null && heard.unit_source !== undefined && !sent.isGuessed;
    const choice = typeof heard.value === 'number' &&
      !isStated && { unmapped: { metric: heard.metric, unit: sent.unit } };
    const [metric, unit = null] = mapping.get(field) ?? [];
    if (metric === undefined) return { ...sent, field, ...choice, word: wordOf(sensor, field, heard) };
    if (unit === null && isStated) return { ...sent, field, metric };
    const guess = guessOf(sensor, heard, metric);
    const value = heard.raw ?? heard.value;
    const isGuessed = unit === null && guess !== undefined;
    return {
      ...sent,
      field,
      metric,
      unit: unit ?? guess ?? null,
      value,
      isGuessed,
      needsUnit: guess !== undefined,
      ...choice,
    };
  });
  const onlyMapped = (sensor.fields ?? []).flatMap(({ field, value }) => {
    const [metric, unit = null] = mapping.get(field) ?? [];
    if (metric === undefined || read.some((each) => each.field === field)) return [];
    const choice = typeof value === 'number' && { unmapped: { metric: '', unit: null } };
    return { field, metric, value, unit, isGuessed: false, ...choice };
  });
  const proposed = new Map(Object.entries(proposeFields(sensor)));
  return [...read, ...onlyMapped].map((sent) => {
    const proposedUnit = proposed.get(sent.field)?.[1] ?? undefined;
    return { ...sent, proposedUnit, isGuessed: sent.isGuessed || sent.unit === proposedUnit };
  });
}

/** The raw fields of a sensor with suggested names have a colon, which its metrics cannot. */
export const isRenameOnly = (sensor: DiscoveredSensor | undefined, field: string): boolean =>
  sensor?.suggested_names !== undefined && !field.includes(':');

/** False for a field that has had a number or a state: its text is then more likely an error. */
export const isUnreadText = (sensor: DiscoveredSensor, field: string, fields: FieldMapping): boolean =>
  !Object.hasOwn(fields, field) &&
  !isRenameOnly(sensor, field) &&
  !sensor.values.some((each) => each.field === field) &&
  (sensor.not_understood ?? []).some((each) => each.field === field) &&
  (sensor.fields ?? []).some((each) => each.field === field && typeof each.value === 'string');

/** The field has been on or off, but its latest text was not understood. */
export const isUnreadState = ({ values, not_understood: unread = [] }: DiscoveredSensor, field: string): boolean =>
  values.some((each) => each.field === field && typeof each.value === 'boolean') &&
  unread.some((each) => each.field === field && each.code !== 'no_value');

/** The metric that a field is read as, or else a valid and unused name. In line protocol, a field's own name comes last. */
export function metricOfField(sensor: DiscoveredSensor | undefined, field: string, fields: FieldMapping): string {
  const { values = [] } = sensor ?? {};
  const read = values.find((each) => each.field === field);
  if (read !== undefined) return read.metric;
  const ownName = field
    .slice(field.lastIndexOf('/') + 1)
    .normalize('NFKD')
    .replace(/\p{M}/gu, '');
  const stem = ownName.match(METRIC_WORD)?.join('_').slice(0, MAX_STEM_LENGTH) ?? 'value';
  const taken = new Set([...values.map(({ metric }) => metric), ...Object.values(fields).map(([metric]) => metric)]);
  let metric = stem;
  for (let number = 2; taken.has(metric); number += 1) metric = `${stem}_${number}`;
  return metric;
}

/**
 * Predicts the unit that the gateway will guess if this value is mapped to `metric` without a unit. Gateways of 0.6.0
 * make no such guess; they are recognised by the missing `field`.
 */
function guessOf(sensor: NewSensor, heard: HeardValue, metric: string): string | undefined {
  if (!isPlainSender(sensor) || heard.field === undefined || typeof heard.value !== 'number') return undefined;
  const ownGuess = heard.unit_source === 'guess' ? asSent(heard).unit : null;
  return guessMappedUnit({ metric: heard.metric, guessedUnit: ownGuess ?? undefined }, metric);
}

/** Undefined if a mapping can only rename the value. */
function mappableFieldOf(sensor: NewSensor, { field, metric, value }: HeardValue): string | undefined {
  if (!isPlainSender(sensor)) return sensor.suggested_names === undefined ? field : undefined;
  // A gateway of 0.6.0 does not name the field, but lists all fields of a plain sender.
  return field ?? sensor.fields?.find((each) => each.field === metric && each.value === value)?.field;
}

/** `fields` has the latest text, which gave the value only if it was understood. */
function wordOf({ fields = [], not_understood: unread = [] }: NewSensor, field: string, { value }: HeardValue) {
  if (unread.some((each) => each.field === field)) return undefined;
  const given = fields.find((each) => each.field === field)?.value;
  return typeof value === 'boolean' && typeof given === 'string' ? given : undefined;
}

/** Undoes the gateway's conversion to the stored unit. A gateway of 0.7.0 does not say which unit was sent. */
export function asSent({
  metric,
  value,
  unit,
  raw,
  stated_unit: stated,
}: HeardValue): Pick<HeardValue, 'value' | 'unit'> {
  if (unit === null || typeof value !== 'number') return { value, unit };
  const familiar = familiarUnitOf(unit, metric, Math.abs(value) || undefined);
  const valueIn = (other: string): number => converterBetween(unit, other)?.convert(value) ?? value;
  const givesRaw = (other: string): boolean => raw !== undefined && Math.abs(valueIn(other) / raw - 1) < 1e-6;
  const sent = stated ?? [familiar, ...compatibleUnits(unit)].find(givesRaw) ?? familiar;
  return { value: valueIn(sent), unit: sent };
}

/** The mapping after the user has chosen a unit. Going back to the gateway's own reading removes the entry. */
export function withUnitChosen(
  fields: FieldMapping,
  { field, metric, unmapped }: SentValue,
  unit: string | null,
): FieldMapping {
  const others = Object.fromEntries(Object.entries(fields).filter(([name]) => name !== field));
  return metric === unmapped?.metric && unit === unmapped.unit ? others : { ...others, [field]: [metric, unit] };
}
