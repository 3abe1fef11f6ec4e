/** Maps JSON fields to metrics as a person has configured them. The LoRaWAN, rtl_433 and Shelly presets build on it. */
import type { DropReason, FieldMap, JsonMapping } from './decoder.ts';
import { fieldByName, namedLeavesOf, parseTime, textAt } from './json-fields.ts';
import {
  dropMessage,
  quote,
  withLabelInName,
  type SkippedField,
  type Source,
  type SourceContext,
  type SourceValue,
} from './source.ts';
import { matchTopic } from './topic-filter.ts';

export const ALARM_METRIC = /^(?:smoke|water_leak|moisture|gas|carbon_monoxide)(?:_|$)/;

export interface MappingInput {
  readonly payload: unknown;
  readonly fields: FieldMap | undefined;
  readonly time?: number | undefined;
  /** Values that a preset has read without a mapping. */
  readonly preset?: readonly SourceValue[];
  readonly sender?: string | undefined;
  /** The unit that the format states for a field. */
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
  given: Pick<SourceValue, 'field' | 'value' | 'unit' | 'time' | 'sender'>,
  [metric, unit = null]: FieldMap[string],
): SourceValue {
  const mappedUnit = unit === '%' && /humidity/i.test(metric) ? '%RH' : unit;
  // The key is the metric, so that a changed mapping takes effect and keeps the name the person chose.
  return { ...given, key: metric, metric, mappedUnit, isAlarm: ALARM_METRIC.test(metric) };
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

/** Applies every mapping that matches. Of two that name one field, the first is used. */
export const decodeMappedJson: Source = (message, context) => {
  const address = message.topic === '' ? (message.path.split('?')[0] ?? '') : message.topic;
  const matches = (context.settings.mappings ?? []).flatMap((mapping) => {
    const levels = matchTopic(mapping.topic, address);
    return levels === undefined ? [] : [{ ...mapping, topicId: (levels.join('-') || address).replace(/^\//, '') }];
  });
  if (matches.length === 0) return undefined;
  const json = message.json();
  if (json === undefined && /^\s*[[{]/.test(message.text))
    return dropMessage('json', 'malformed', 'The payload is not valid JSON.');
  // A bare value such as `21.5` or `ON` is the field `value`.
  const payload = typeof json === 'object' && json !== null ? json : { value: json ?? message.text };
  const devices = new Map<string, Omit<JsonMapping, 'topic'> & { readonly fields: FieldMap }>();
  const used = new Set<string | undefined>();
  const dropped: DropReason[] = [];
  for (const [index, { device, deviceField, timeField, topicId, fields = {} }] of matches.entries()) {
    const own = Object.entries(fields).filter(([field]) => !used.has(field));
    if (index > 0 && own.length === 0) continue;
    const hardwareId = deviceField === undefined ? (device ?? topicId) : textAt(fieldByName(payload, deviceField));
    if (hardwareId === undefined) {
      const reason = `The field ${quote(deviceField ?? '')}, which names the device, is missing.`;
      dropped.push({ code: 'malformed', message: reason });
      continue;
    }
    const known = devices.get(hardwareId) ?? {
      deviceField,
      timeField,
      fields: configuredFields(hardwareId, context) ?? {},
    };
    const metrics = Object.values(known.fields).map(([metric]) => metric);
    const added = own.filter(([field, [metric]]) => !Object.hasOwn(known.fields, field) && !metrics.includes(metric));
    devices.set(hardwareId, { ...known, fields: { ...known.fields, ...Object.fromEntries(added) } });
    for (const field of [deviceField, timeField, ...added.map(([name]) => name)]) used.add(field);
  }
  const reports = [...devices].map(([hardwareId, { deviceField, timeField: field, fields }]) => {
    const value = field === undefined ? undefined : fieldByName(payload, field);
    const time = parseTime(value);
    const sender = deviceField === undefined ? address : undefined;
    const timeField = field === undefined ? undefined : { field, value, seconds: time };
    return { hardwareId, timeField, ...mapFields({ payload, fields, time, sender }) };
  });
  return {
    source: 'json',
    reports,
    dropped,
    fields: namedLeavesOf(payload),
    ignores: ({ field }) => (used.has(field) ? 'metadata' : undefined),
  };
};
