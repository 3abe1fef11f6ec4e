/** Reads the fields of flat JSON and line protocol, whose senders announce nothing: each field is a metric. */
import { ALARM_METRIC } from '../../../core/alerts/concern.ts';
import { guessMappedUnit, guessUnit } from '../../../core/telemetry/guessed-unit.ts';
import { KEEP_AS_TEXT, namesStateTexts } from '../../../core/telemetry/state-texts.ts';
import type { FieldMap } from './decoder.ts';
import type { DropCode } from './drop-codes.ts';
import { applyMapping, toMappedValue, type ReadFields } from './field-mapping.ts';
import { presetOf } from './rtl-433.ts';
import type { SkippedField, SourceField, SourceValue } from './source.ts';
import { findStatedUnits, mayStateUnit, TEMPERATURE } from './stated-units.ts';

const DEGREES_SUFFIX = /_[CF]$/i;
const JOINED_DEGREES_SUFFIX = /^temp(?:erature)?[CF]$/i;
/** These are as often a phase or a direction as a unit: `voltage_C`, `bytes_in`. */
const AMBIGUOUS_SUFFIX = /_(?:C|F|in)$/;
/** Rules look for these names, so they are written in lower case and get no prefix. */
export const USUAL_METRIC =
  /^(?:temperature|humidity|pressure|co2|battery|battery_voltage|door|smoke|water_leak|moisture|gas|carbon_monoxide)$/i;

export interface PlainField extends Pick<
  SourceValue,
  'field' | 'metric' | 'title' | 'unit' | 'guessedUnit' | 'value' | 'time' | 'family'
> {
  /** Why it is not read, unless it is mapped. */
  readonly ignoredAs?: DropCode | undefined;
  /** Added to the metric's name if another series has that name. */
  readonly series?: string;
}

export interface PlainFieldOptions {
  /** The mapping that was set at adoption. */
  readonly fields: FieldMap | undefined;
  /** For the fields that have none of their own. */
  readonly time?: number | undefined;
  readonly sender?: string | undefined;
  /** The `unit` tag of a line. */
  readonly unitTag?: string | undefined;
}

/** The metric that a field's name suggests, and the unit that its ending states or its name lets one guess. */
export function suggestMetric(field: string): Pick<SourceValue, 'metric' | 'unit' | 'guessedUnit'> {
  const inUsualCase = (name: string): string => (USUAL_METRIC.test(name) ? name.toLowerCase() : name);
  const name = inUsualCase(field);
  const guessedUnit = guessUnit(name);
  if (guessedUnit !== undefined) return { metric: name, guessedUnit };
  if (JOINED_DEGREES_SUFFIX.test(name)) return { metric: name, unit: name.slice(-1).toUpperCase() };
  if (DEGREES_SUFFIX.test(name) && TEMPERATURE.test(name))
    return { metric: inUsualCase(name.slice(0, -2)), unit: name.slice(-1).toUpperCase() };
  const [metric = name, unit] = AMBIGUOUS_SUFFIX.test(name) ? [] : (presetOf(name) ?? []);
  return { metric: inUsualCase(metric), unit };
}

/** The units that a message states for its fields, by their endings or in other fields. A mapping is compared with them. */
export function readStatedUnits(fields: readonly SourceField[]) {
  const related = fields.some(mayStateUnit) ? fields : [];
  const { units, statements } = findStatedUnits(related.map((each) => ({ ...each, ...suggestMetric(each.field) })));
  const byField = new Map([...units].map(([{ field }, unit]) => [field, unit]));
  const stating = new Set([...statements].map(({ field }) => field));
  return {
    unitOf: (field: string) => suggestMetric(field).unit ?? byField.get(field),
    isStatement: (field: string) => stating.has(field),
  };
}

export function toMappedPlainValue(own: PlainField, target: FieldMap[string], sender?: string): SourceValue {
  const { field, value, unit, time, family, title, metric: ownKey } = own;
  const mapped = toMappedValue({ field, value, unit, time, sender, family, title, ownKey }, target);
  const { metric, mappedUnit, isAlarm } = mapped;
  if (mappedUnit === KEEP_AS_TEXT || namesStateTexts(mappedUnit)) return mapped;
  if (mappedUnit !== null) return { ...mapped, isNumberOnly: !isAlarm };
  const guessedUnit = guessMappedUnit(own, metric);
  const isNamedAsQuantity = guessedUnit !== undefined && guessUnit(metric) !== undefined;
  return { ...mapped, guessedUnit, isNumberOnly: !isAlarm && isNamedAsQuantity };
}

/** Makes each field a value, under its mapped or suggested name, unless it states the unit of another. */
export function readPlainFields(given: readonly PlainField[], options: PlainFieldOptions): ReadFields {
  const { fields = {}, sender, unitTag } = options;
  const mappedNames = new Set(Object.values(fields).map(([metric]) => metric));
  const { units, statements } = findStatedUnits(given, unitTag);
  const mapped: SourceValue[] = [];
  const preset: SourceValue[] = [];
  const skipped: SkippedField[] = [];
  for (const each of given) {
    const { field, metric, guessedUnit, series, family, ignoredAs, value, time = options.time } = each;
    const unit = each.unit ?? units.get(each);
    const target = Object.hasOwn(fields, field) ? fields[field] : undefined;
    if (target !== undefined) mapped.push(toMappedPlainValue({ ...each, unit, time }, target, sender));
    else if (ignoredAs !== undefined) skipped.push({ field, value, code: ignoredAs });
    else if (statements.has(each)) skipped.push({ field, value, code: 'metadata' });
    else {
      const label = series === undefined ? undefined : { text: series, mayHavePlainName: !mappedNames.has(metric) };
      const isAlarm = ALARM_METRIC.test(metric);
      const hasUnit = (unit ?? guessedUnit) !== undefined;
      preset.push({
        field,
        key: metric,
        metric,
        title: each.title,
        unit,
        guessedUnit,
        label,
        family,
        sender,
        value,
        time,
        isAlarm,
        // `moisture` has a unit as a measurement, but is also a leak detector's state.
        isNumberOnly: hasUnit && !isAlarm,
        mayBeFreeText: !hasUnit && !USUAL_METRIC.test(metric),
        isMappable: true,
      });
    }
  }
  const read = applyMapping(mapped, preset, fields);
  return { values: read.values, skipped: [...skipped, ...read.skipped] };
}
