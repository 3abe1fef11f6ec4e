/** Maps JSON fields to metrics as a person has configured them. The LoRaWAN and rtl_433 presets build on it. */
import type { DropReason, FieldMap, JsonMapping } from './decoder.ts';
import { fieldByName, formatFieldPath, leavesOf, parseTime, textAt } from './json-fields.ts';
import { parseScalar } from './scalar.ts';
import {
  dropMessage,
  quote,
  type DeviceReport,
  type Source,
  type SourceContext,
  type SourceResult,
  type SourceValue,
  type TextMessage,
} from './source.ts';
import { matchTopic } from './topic-filter.ts';

const ALARM_METRIC = /^(?:smoke|water_leak|moisture|gas|carbon_monoxide)(?:_|$)/;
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
}

export function configuredFields(hardwareId: string, context: SourceContext): FieldMap | undefined {
  const { fields = {} } = context.settings;
  const id = context.idOf(hardwareId);
  return Object.hasOwn(fields, id) ? fields[id] : undefined;
}

export function mapFields(input: MappingInput): Omit<SourceResult, 'source'> {
  const { device, payload, fields = {}, time, preset = [], isKnown = () => false } = input;
  const mapped = Object.entries(fields).flatMap(([field, [metric, unit]]): SourceValue[] => {
    const value = fieldByName(payload, field);
    if (value === undefined) return [];
    const isHumidity = unit === '%' && /humidity/i.test(metric);
    // The key is the metric, so that a changed mapping takes effect and keeps the name the person chose.
    return [{ key: metric, metric, value, unit: isHumidity ? '%RH' : unit, time, isAlarm: ALARM_METRIC.test(metric) }];
  });
  const unmapped = leavesOf(payload).flatMap(({ path, value: given }) => {
    const [field, value] = [formatFieldPath(path), parseScalar(given)];
    const isListed = field.length <= MAX_FIELD_LENGTH && !Object.hasOwn(fields, field) && !isKnown(field);
    return isListed && typeof value !== 'string' ? [{ field, value }] : [];
  });
  const values = [...mapped, ...preset];
  const dropped: DropReason[] = [];
  if (unmapped.length > 0) {
    const names = unmapped.slice(0, MAX_LISTED_FIELDS).map(({ field }) => quote(field));
    const more = unmapped.length > names.length ? ` and ${unmapped.length - names.length} more` : '';
    dropped.push({ code: 'unmapped', message: `No metric and unit are mapped to ${names.join(', ')}${more}.` });
  } else if (values.length === 0) dropped.push({ code: 'no_value', message: 'The message has no values.' });
  const needsFields = values.length === 0 && unmapped.length > 0 && Object.keys(fields).length === 0;
  return { reports: [{ ...device, values, unmapped, needs: needsFields ? 'fields' : undefined }], dropped };
}

export const decodeMappedJson: Source = (message, context) => {
  const address = message.topic === '' ? (message.path.split('?')[0] ?? '') : message.topic;
  for (const mapping of context.settings.mappings ?? []) {
    const levels = matchTopic(mapping.topic, address);
    if (levels !== undefined) return applyMapping(mapping, levels.join('-') || address, message, context);
  }
  return undefined;
};

function applyMapping(
  mapping: JsonMapping,
  topicId: string,
  message: TextMessage,
  context: SourceContext,
): SourceResult {
  const { deviceField, timeField } = mapping;
  const json = message.json();
  if (json === undefined && /^\s*[[{]/.test(message.text))
    return dropMessage('json', 'malformed', 'The payload is not valid JSON.');
  // A bare value such as `21.5` or `ON` is the field `value`.
  const payload = typeof json === 'object' && json !== null ? json : { value: json ?? message.text };
  const hardwareId =
    deviceField === undefined
      ? (mapping.device ?? topicId.replace(/^\//, ''))
      : textAt(fieldByName(payload, deviceField));
  if (hardwareId === undefined)
    return dropMessage(
      'json',
      'malformed',
      `The field ${quote(deviceField ?? '')}, which names the device, is missing.`,
    );
  return {
    source: 'json',
    ...mapFields({
      device: { hardwareId },
      payload,
      fields: configuredFields(hardwareId, context) ?? mapping.fields,
      time: timeField === undefined ? undefined : parseTime(fieldByName(payload, timeField)),
      isKnown: (field) => field === deviceField || field === timeField,
    }),
  };
}
