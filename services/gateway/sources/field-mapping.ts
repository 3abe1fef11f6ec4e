/** Maps JSON fields to metrics as a person has configured them. The LoRaWAN, rtl_433 and Shelly presets build on it. */
import { ALARM_METRIC } from '../../../core/alerts/concern.ts';
import type { FieldMap } from './decoder.ts';
import { fieldByName } from './json-fields.ts';
import { isOutsideAscii, toMetricName, toPlainMetricName } from './names.ts';
import { quote, withLabelInName, type SkippedField, type SourceContext, type SourceValue } from './source.ts';

export interface MappingInput {
  readonly payload: unknown;
  readonly fields: FieldMap | undefined;
  readonly time?: number | undefined;
  /** Values that a preset has read without a mapping. */
  readonly preset?: readonly SourceValue[];
  readonly sender?: string | undefined;
  /** The unit that the message states for a field. */
  readonly unitOf?: (field: string) => string | undefined;
}

export interface ReadFields {
  readonly values: readonly SourceValue[];
  readonly skipped: readonly SkippedField[];
}

export function configuredFields(hardwareId: string, context: SourceContext): FieldMap | undefined {
  const { fields = {} } = context.settings;
  const id = context.idOf(hardwareId);
  return Object.hasOwn(fields, id) ? fields[id] : undefined;
}

export function mapFields({ payload, fields = {}, time, preset = [], sender, unitOf }: MappingInput): ReadFields {
  const mapped = Object.entries(fields).flatMap(([field, target]) => {
    const value = fieldByName(payload, field);
    return value === undefined ? [] : [toMappedValue({ field, value, unit: unitOf?.(field), time, sender }, target)];
  });
  return applyMapping(mapped, preset, fields);
}

export function toMappedValue(
  given: Pick<SourceValue, 'field' | 'value' | 'unit' | 'time' | 'sender' | 'family' | 'ownKey' | 'title'>,
  [metric, unit = null]: FieldMap[string],
): SourceValue {
  const mappedUnit = unit === '%' && /humidity/i.test(metric) ? '%RH' : unit;
  const { field, ownKey = field, title = ownKey } = given;
  // A mapping that only adds a unit repeats the name that the gateway has made.
  const isOwnName = isOutsideAscii(title) && [toMetricName(ownKey), toPlainMetricName(ownKey)].includes(metric);
  // The key is the metric, so that a changed mapping takes effect and keeps the name the person chose.
  return {
    ...given,
    key: metric,
    metric,
    title: isOwnName ? title : undefined,
    mappedUnit,
    isAlarm: ALARM_METRIC.test(metric),
  };
}

/** Adds a preset's values to the mapped ones. A mapped field takes its metric's name from the preset. */
export function applyMapping(
  mapped: readonly SourceValue[],
  preset: readonly SourceValue[],
  fields: FieldMap,
): ReadFields {
  const targets = Object.entries(fields);
  const values = [...mapped];
  const skipped: SkippedField[] = [];
  for (const own of preset) {
    const [rival] = targets.find(([, [metric]]) => metric === own.key) ?? [];
    const { field, value, isMappable = false } = own;
    if (rival === undefined) values.push(own);
    else if (own.label?.mayHavePlainName === false) values.push({ ...own, ...withLabelInName(own, own.label.text) });
    else if (rival === field) continue;
    else if (mapped.some((each) => each.field === rival && each.value === value))
      skipped.push({ field, value, code: 'duplicate', isMappable });
    else {
      const reason = `The sensor's own ${own.metric} is left out, because ${quote(rival)} is mapped to that name.`;
      skipped.push({ field, value, code: 'conflict', reason, isMappable });
    }
  }
  return { values, skipped };
}
