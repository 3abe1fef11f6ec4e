/** JSON on a topic or path that the file of mappings names. */
import type { DropReason, FieldMap, JsonMapping } from './decoder.ts';
import { configuredFields, mapFields } from './field-mapping.ts';
import { fieldByName, namedLeavesOf, parseTime, textAt } from './json-fields.ts';
import { readStatedUnits } from './plain-fields.ts';
import { dropMessage, quote, type Source } from './source.ts';
import { matchTopic } from './topic-filter.ts';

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
  const leaves = namedLeavesOf(payload);
  const { unitOf, isStatement } = readStatedUnits(leaves);
  const reports = [...devices].map(([hardwareId, { deviceField, timeField: field, fields }]) => {
    const value = field === undefined ? undefined : fieldByName(payload, field);
    const time = parseTime(value);
    const sender = deviceField === undefined ? address : undefined;
    const timeField = field === undefined ? undefined : { field, value, seconds: time };
    return { hardwareId, timeField, ...mapFields({ payload, fields, time, sender, unitOf }) };
  });
  return {
    source: 'json',
    reports,
    dropped,
    fields: leaves,
    ignores: ({ field }) => (used.has(field) || isStatement(field) ? 'metadata' : undefined),
  };
};
