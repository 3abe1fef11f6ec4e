/** Maps JSON fields to metrics as a person has configured them. The LoRaWAN, rtl_433 and Shelly presets build on it. */
import type { DropReason, FieldMap, JsonMapping } from './decoder.ts';
import { fieldByName, formatFieldPath, leavesOf, parseTime, textAt } from './json-fields.ts';
import { parseScalar } from './scalar.ts';
import {
  dropMessage,
  explainMissingTime,
  quote,
  truncate,
  withLabelInName,
  type DeviceReport,
  type Source,
  type SourceContext,
  type SourceResult,
  type SourceValue,
} from './source.ts';
import { matchTopic } from './topic-filter.ts';

export const ALARM_METRIC = /^(?:smoke|water_leak|moisture|gas|carbon_monoxide)(?:_|$)/;
const MAX_FIELD_LENGTH = 100;
const MAX_LISTED_FIELDS = 5;

export interface MappingInput {
  readonly device: DeviceReport;
  readonly payload: unknown;
  readonly fields: FieldMap | undefined;
  readonly time?: number | undefined;
  /** Values that a preset has read without a mapping. */
  readonly preset?: readonly SourceValue[];
  /** Fields that need no mapping. */
  readonly isKnown?: (field: string) => boolean;
  /** Values that are offered for mapping, but not reported as dropped, because the preset has them too. */
  readonly isInPreset?: (value: unknown) => boolean;
  readonly sender?: string | undefined;
}

export function configuredFields(hardwareId: string, context: SourceContext): FieldMap | undefined {
  const { fields = {} } = context.settings;
  const id = context.idOf(hardwareId);
  return Object.hasOwn(fields, id) ? fields[id] : undefined;
}

export function mapFields(input: MappingInput): Omit<SourceResult, 'source'> {
  const {
    device,
    payload,
    fields = {},
    time,
    preset = [],
    isKnown = () => false,
    isInPreset = () => false,
    sender,
  } = input;
  const mapped = Object.entries(fields).flatMap(([field, [metric, unit]]): SourceValue[] => {
    const value = fieldByName(payload, field);
    if (value === undefined) return [];
    const isHumidity = unit === '%' && /humidity/i.test(metric);
    // The key is the metric, so that a changed mapping takes effect and keeps the name the person chose.
    return [
      { key: metric, metric, value, unit: isHumidity ? '%RH' : unit, time, sender, isAlarm: ALARM_METRIC.test(metric) },
    ];
  });
  const unmapped = leavesOf(payload).flatMap(({ path, value: given }) => {
    const [field, value] = [formatFieldPath(path), parseScalar(given)];
    const isListed = field.length <= MAX_FIELD_LENGTH && !Object.hasOwn(fields, field) && !isKnown(field);
    if (!isListed || value === 'no_value') return [];
    return [{ field, value: value === 'text' ? truncate(String(given), MAX_FIELD_LENGTH) : value }];
  });
  // Texts go last, so that they do not displace numbers from a full list.
  unmapped.sort((a, b) => Number(typeof a.value === 'string') - Number(typeof b.value === 'string'));
  const values = [...mapped];
  const dropped: DropReason[] = [];
  for (const value of preset) {
    const [field] = Object.entries(fields).find(([, [metric]]) => metric === value.key) ?? [];
    if (field === undefined) values.push(value);
    else if (value.label?.mayHavePlainName === false)
      values.push({ ...value, ...withLabelInName(value, value.label.text) });
    else if (fieldByName(payload, field) !== value.value) {
      const message = `The sensor's own ${value.metric} is left out, because ${quote(field)} is mapped to that name.`;
      dropped.push({ code: 'conflict', message, metric: value.metric });
    }
  }
  const unread = unmapped.filter(({ value }) => !isInPreset(value));
  if (unread.length > 0) {
    const names = unread.slice(0, MAX_LISTED_FIELDS).map(({ field }) => quote(field));
    const more = unread.length > names.length ? ` and ${unread.length - names.length} more` : '';
    dropped.push({ code: 'unmapped', message: `No metric and unit are mapped to ${names.join(', ')}${more}.` });
  } else if (values.length + dropped.length === 0)
    dropped.push({ code: 'no_value', message: 'The message has no sensor values.' });
  const needsFields = values.length === 0 && unmapped.length > 0 && Object.keys(fields).length === 0;
  return { reports: [{ ...device, values, unmapped, needs: needsFields ? 'fields' : undefined }], dropped };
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
  const isKnown = (field: string) =>
    used.has(field) || [...devices.values()].some(({ fields }) => Object.hasOwn(fields, field));
  const reports = [...devices].flatMap(([hardwareId, { deviceField, timeField, fields }]) => {
    const given = timeField === undefined ? undefined : fieldByName(payload, timeField);
    const [time, sender] = [parseTime(given), deviceField === undefined ? address : undefined];
    const result = mapFields({ device: { hardwareId }, payload, fields, time, sender, isKnown });
    const isUndated = timeField !== undefined && time === undefined && result.reports[0]?.values?.length !== 0;
    const reasons = [...result.dropped, ...(isUndated ? [explainMissingTime(timeField, given)] : [])];
    dropped.push(...reasons.map((reason) => ({ ...reason, device: context.idOf(hardwareId) })));
    return result.reports;
  });
  return { source: 'json', reports, dropped };
};
