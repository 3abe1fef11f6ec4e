/** Telegraf's JSON has the points of line protocol. Read as flat JSON, all its disks or processors would be one series. */
import { configuredFields } from './field-mapping.ts';
import { fieldAt, isObject, namedLeavesOf, parseTime, textAt } from './json-fields.ts';
import type { ParsedLine, Point } from './line-protocol.ts';
import { DEVICE_TAGS } from './line-series.ts';
import { suggestMetric } from './plain-fields.ts';
import type { SourceContext } from './source.ts';

const POINT_KEYS = 'fields,name,tags,timestamp';
const NO_POINT = { error: 'the entry needs a "name", "tags", "fields" and a "timestamp", and nothing else' };

/**
 * Returns undefined for other JSON, and for a sender whose metrics an earlier release has named after their place in this JSON.
 * @param sender the device of the topic or path, which stands in for a missing tag `host`
 */
export function readTelegrafJson(json: unknown, sender: string, context: SourceContext): ParsedLine[] | undefined {
  const batch = fieldAt(json, 'metrics');
  const isBatch = Array.isArray(batch) && isObject(json) && Object.keys(json).length === 1;
  const entries: readonly unknown[] = isBatch ? batch : [json];
  if (!entries.some(isPoint) || isReadAsFlatJson(json, sender, context)) return undefined;
  return entries.map((entry, index) => ({
    line: index + 1,
    ...(isPoint(entry) ? { point: toPoint(entry, sender) } : NO_POINT),
  }));
}

function isPoint(entry: unknown): boolean {
  if (!isObject(entry) || !isObject(entry['fields']) || !isObject(entry['tags'])) return false;
  const isDated = parseTime(entry['timestamp']) !== undefined;
  return isDated && textAt(entry, 'name') !== undefined && Object.keys(entry).sort().join(',') === POINT_KEYS;
}

function isReadAsFlatJson(json: unknown, sender: string, context: SourceContext): boolean {
  const mapping = configuredFields(sender, context);
  const hasFormerMetric = context.formerMetricsOf(sender);
  if (mapping === undefined && hasFormerMetric === undefined) return false;
  return namedLeavesOf(json).some(
    ({ field }) => Object.hasOwn(mapping ?? {}, field) || hasFormerMetric?.(suggestMetric(field).metric) === true,
  );
}

function toPoint(entry: unknown, sender: string): Point {
  const tags = new Map<string, string>();
  for (const tag of keysAt(entry, 'tags')) {
    const value = textAt(entry, 'tags', tag);
    if (value !== undefined) tags.set(tag, value);
  }
  if (!DEVICE_TAGS.some((tag) => tags.has(tag))) tags.set('host', sender);
  return {
    measurement: textAt(entry, 'name') ?? '',
    tags,
    fields: new Map(keysAt(entry, 'fields').map((field) => [field, toFieldValue(fieldAt(entry, 'fields', field))])),
    time: parseTime(fieldAt(entry, 'timestamp')),
  };
}

const keysAt = (entry: unknown, name: string): string[] => Object.keys(fieldAt(entry, name) ?? {});

function toFieldValue(value: unknown): number | boolean | string {
  return typeof value === 'number' || typeof value === 'boolean' || typeof value === 'string' ? value : Number.NaN;
}
