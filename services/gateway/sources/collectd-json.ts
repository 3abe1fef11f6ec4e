/** The format "JSON" of collectd's `write_http`: a list of value lists, each of which becomes a point. */
import { fieldAt, listOf, parseTime, textAt } from './json-fields.ts';
import type { ParsedLine } from './line-protocol.ts';

const TAGS = ['host', 'plugin_instance', 'type_instance'];
const NO_VALUE_LIST = 'the entry needs a plugin, a type, a time, and one of "dsnames" for each of its "values"';

/** Returns undefined for other JSON. */
export function readCollectdJson(json: unknown): ParsedLine[] | undefined {
  if (fieldAt(json, 0, 'dsnames') === undefined) return undefined;
  return listOf(json).map((entry, index) => ({ line: index + 1, ...readValueList(entry) }));
}

function readValueList(entry: unknown): Omit<ParsedLine, 'line'> {
  const plugin = textAt(entry, 'plugin');
  const type = textAt(entry, 'type');
  const time = parseTime(fieldAt(entry, 'time'));
  const names = listOf(fieldAt(entry, 'dsnames')).filter((name) => typeof name === 'string');
  const values = listOf(fieldAt(entry, 'values'));
  if (plugin === undefined || type === undefined || time === undefined || names.length !== values.length)
    return { error: NO_VALUE_LIST };
  const tags = new Map<string, string>();
  for (const tag of TAGS) {
    const value = textAt(entry, tag);
    if (value !== undefined) tags.set(tag, value);
  }
  // collectd sends null for a value that it could not measure.
  const numbers = values.map((value) => (typeof value === 'number' ? value : Number.NaN));
  const fields = new Map(names.map((name, at) => [nameField(plugin, type, name), numbers[at] ?? Number.NaN]));
  return { point: { measurement: plugin, tags, fields, time } };
}

/** Leaves out what says nothing: a type that repeats its plugin, as in `load/load`, and the usual source name `value`. */
function nameField(plugin: string, type: string, source: string): string {
  if (type === plugin) return source;
  return source === 'value' ? type : `${type}_${source}`;
}
