/** Reads the entries of a list in flat JSON by their id and time. Their position changes whenever one is missing. */
import type { DeviceMisreading, DropReason, FieldMap } from './decoder.ts';
import {
  fieldAt,
  formatFieldPath,
  isObject,
  parseTime,
  textAt,
  type FieldPath,
  type JsonObject,
} from './json-fields.ts';
import { toMappingEntry } from './mapping-entry.ts';
import { isOutsideAscii, toMetricName, toPlainMetricName } from './names.ts';
import { suggestMetric, type PlainField } from './plain-fields.ts';
import { parseScalar } from './scalar.ts';
import { followTimeField } from './sensor-clock.ts';
import { explainMissingTime } from './source.ts';
import { findStatedUnits } from './stated-units.ts';

export const TIME_FIELD = /^(?:time|timestamp|ts)$/i;
/** In order of preference. */
const ID_FIELDS = ['id', 'sensor_id', 'device_id', 'sensor', 'device', 'address', 'name'];

export interface Leaf {
  readonly path: FieldPath;
  readonly value: unknown;
}

interface ListOptions {
  readonly json: JsonObject;
  readonly at: number;
  readonly mapping: FieldMap | undefined;
  /** The metrics of an adopted sender. */
  readonly metricNames: () => readonly string[];
  /** Set for an adopted sender that may have metrics which are named by position. */
  readonly hasFormerMetric: ((name: string) => boolean) | undefined;
}

export interface ReadLists {
  /** Entries with a time are in the order of their times. */
  readonly fields: PlainField[];
  readonly warnings: DropReason[];
  readonly misreadings: DeviceMisreading[];
}

export const isInList = ({ path }: Leaf): boolean => path.some((step) => typeof step === 'number');

export function readLists(leaves: readonly Leaf[], options: ListOptions): ReadLists {
  const read: ReadLists = { fields: [], warnings: [], misreadings: [] };
  for (const [list, members] of Map.groupBy(leaves, ({ path }) => formatFieldPath(path.slice(0, depthOfList(path))))) {
    const warnings: DropReason[] = [];
    const positional = members.map(byPosition);
    const current = readEntries(list, members, options, warnings);
    if (!keepsPositions(list, positional, options)) {
      read.fields.push(...current);
      read.warnings.push(...warnings.slice(0, 1));
      continue;
    }
    read.fields.push(...positional);
    const index = current.findIndex((each, place) => each.field !== positional[place]?.field && isReading(each));
    const [before, now] = [positional[index], current[index]];
    if (before === undefined || now === undefined) continue;
    const entry = toMappingEntry(now.field, now.metric, now.unit ?? now.guessedUnit);
    const names = { metric: toPlainMetricName(before.metric), detail: toMetricName(now.metric) };
    read.misreadings.push({ kind: 'position', ...names, fields: Object.fromEntries([entry]) });
  }
  read.fields.sort((one, other) => (one.time ?? options.at) - (other.time ?? options.at));
  return read;
}

const depthOfList = (path: FieldPath): number => path.findIndex((step) => typeof step === 'number');
const isReading = ({ value, ignoredAs }: PlainField): boolean =>
  ignoredAs === undefined && typeof parseScalar(value) !== 'string';

function byPosition({ path, value }: Leaf): PlainField {
  const field = formatFieldPath(path);
  return { field, value, ...suggestMetric(field) };
}

/** A sender that was adopted with positions keeps them, until a person maps a field of the list by id or time. */
function keepsPositions(list: string, fields: readonly PlainField[], options: ListOptions): boolean {
  const { mapping = {}, hasFormerMetric } = options;
  if (Object.keys(mapping).some((field) => field.startsWith(`${list}[id:`) || field.startsWith(`${list}[]`)))
    return false;
  return fields.some(({ field, metric }) => Object.hasOwn(mapping, field) || hasFormerMetric?.(metric) === true);
}

/** Returns a field for each leaf, in their order. */
function readEntries(list: string, leaves: readonly Leaf[], options: ListOptions, warnings: DropReason[]) {
  const { json, at } = options;
  const takenIds = new Set<string>();
  const textsById = new Map<string, string>();
  const entries = Map.groupBy(leaves, ({ path }) => String(path[depthOfList(path)]));
  return [...entries.values()].flatMap((members): PlainField[] => {
    const path = members[0]?.path ?? [];
    const depth = depthOfList(path) + 1;
    const entry = fieldAt(json, ...path.slice(0, depth));
    if (!isObject(entry)) return members.map(byPosition);
    const idField = ID_FIELDS.find((name) => textAt(entry, name) !== undefined);
    const timeField = Object.keys(entry).find((name) => TIME_FIELD.test(name));
    const text = idField === undefined ? '' : (textAt(entry, idField) ?? '');
    const id = idField === undefined ? undefined : toEntryId(text, textsById, options);
    if (timeField === undefined && (id === undefined || takenIds.has(id))) return members.map(byPosition);
    if (id !== undefined) takenIds.add(id);
    const time = timeField === undefined ? undefined : readTime(entry[timeField], at);
    if (timeField !== undefined && time === undefined) warnings.push(explainMissingTime(timeField, entry[timeField]));
    const fields = members.map(({ path: whole, value }): PlainField => {
      const name = formatFieldPath(whole.slice(depth));
      const field = `${list}[${id === undefined ? '' : `id:${id}`}].${name}`;
      if (name === idField || name === timeField) return { field, value, metric: name, ignoredAs: 'metadata' };
      const title = isOutsideAscii(text) ? nameEntryField(name, text).metric : undefined;
      return { field, value, time, title, series: toPlainMetricName(list), ...nameEntryField(name, id) };
    });
    return withEntryUnits(fields);
  });
}

/** An adopted sender keeps an id without a hash, as release 0.7.0 made it. Two texts of one message never share an id. */
function toEntryId(text: string, textsById: Map<string, string>, { mapping = {}, metricNames }: ListOptions): string {
  const plain = toPlainMetricName(text);
  const isInUse = (): boolean =>
    Object.keys(mapping).some((field) => field.includes(`[id:${plain}]`)) ||
    metricNames().some((name) => name === plain || name.endsWith(`_${plain}`));
  const id = isOutsideAscii(text) && !isInUse() ? toMetricName(text) : plain;
  if (!textsById.has(id)) textsById.set(id, text);
  return textsById.get(id) === text ? id : toMetricName(text, true);
}

function readTime(value: unknown, at: number): number | undefined {
  const seconds = parseTime(value);
  return seconds !== undefined && followTimeField(undefined, seconds, at).isClock ? seconds : undefined;
}

/** The id follows the quantity, as a tag's value does in line protocol. */
function nameEntryField(name: string, id: string | undefined): ReturnType<typeof suggestMetric> {
  if (id === undefined) return suggestMetric(name);
  if (name === 'value') return suggestMetric(id);
  const suggested = suggestMetric(name);
  return { ...suggested, metric: `${suggested.metric}_${id}` };
}

/** Dated entries share their fields' names, so a unit must be applied within its own entry. */
function withEntryUnits(fields: readonly PlainField[]): PlainField[] {
  const { units, statements } = findStatedUnits(fields);
  return fields.map((each) =>
    statements.has(each) ? { ...each, ignoredAs: 'metadata' } : { ...each, unit: each.unit ?? units.get(each) },
  );
}
