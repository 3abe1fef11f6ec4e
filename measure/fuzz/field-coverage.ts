/** Lists the fields of a sensor's message without the gateway's code, and compares them with the gateway's outcomes. */
import assert from 'node:assert/strict';
import type { DecodeResult, SourceName } from '../../services/gateway/sources/decoder.ts';

type Leaf = readonly [name: string, value: unknown];

const LINE_FIELDS = /^\s*(?:\\.|[^ \\])+ +((?:"(?:\\.|[^"\\])*"|\\.|[^ "\\])+)/;
const LINE_FIELD = /((?:\\.|[^=,\\])+)=(?:"(?:\\.|[^"\\])*"|[^,]*)/g;

function listLeaves(value: unknown, name = ''): Leaf[] {
  if (value === undefined) return [];
  if (Array.isArray(value)) return value.flatMap((each, index) => listLeaves(each, `${name}[${index}]`));
  if (typeof value !== 'object' || value === null) return [[name, value]];
  return Object.entries(value).flatMap(([key, each]) => listLeaves(each, name === '' ? key : `${name}.${key}`));
}

function parseLeniently(payload: string): unknown {
  try {
    return JSON.parse(payload.replace(/\0$/, '').replace(/(?<=:\s*)-?(?:nan|inf)\b/gi, 'null'));
  } catch {
    return payload;
  }
}

const childOf = (value: unknown, key: string): unknown => new Map(Object.entries(value ?? {})).get(key);

/** The envelope of an uplink or a notification is not the sensor's data. */
function listJsonFields(source: SourceName | undefined, json: unknown): Leaf[] {
  if (typeof json !== 'object' || json === null) return [['value', json]];
  if (source === 'shelly') return listLeaves(childOf(json, 'params'));
  if (source === 'chirpstack')
    return childOf(json, 'margin') === undefined ? listLeaves(childOf(json, 'object')) : [['batteryLevel', null]];
  if (source !== 'things-stack') return listLeaves(json);
  const uplink = childOf(json, 'uplink_message') ?? childOf(json, 'uplink_normalized');
  const normalized = listLeaves(childOf(uplink, 'normalized_payload'), 'normalized_payload');
  return [...listLeaves(childOf(uplink, 'decoded_payload')), ...normalized];
}

function listLineFields(payload: string): string[] {
  return payload.split('\n').flatMap((line) => {
    const fields = line.startsWith('#') ? '' : (LINE_FIELDS.exec(line)?.[1] ?? '');
    return [...fields.matchAll(LINE_FIELD)].map(([, name = '']) => name.replaceAll('\\', ''));
  });
}

/** For messages within the limits on size and nesting. A line's tags and timestamp are no fields. */
export function assertEachFieldOnce(payload: string, result: DecodeResult): void {
  const { source, fields = [], readings, dropped, devices, futureAlarms = [] } = result;
  const where = `${source}: ${payload.slice(0, 600)}`;
  assert.ok(!dropped.some(({ message }) => message.startsWith('The decoder failed')), where);
  for (const { device, metric } of fields.filter(({ outcome }) => outcome === 'stored')) {
    const isRead = [...readings, ...futureAlarms].some((each) => each.device === device && each.metric === metric);
    assert.ok(isRead, `${metric} counts as stored, but has no reading. ${where}`);
  }
  for (const { code } of fields.filter(({ outcome }) => outcome === 'lost'))
    assert.ok(code !== undefined && dropped.length > 0, `a loss has no reason. ${where}`);
  if (fields.length === 0) {
    const isAnnouncement = source === 'home-assistant' || source === 'tasmota';
    assert.ok(readings.length === 0 && (dropped.length > 0 || isAnnouncement), `no outcome and no reason. ${where}`);
    return;
  }
  assert.ok(
    fields.every(({ device }) => devices.includes(device)),
    where,
  );
  if (source === 'raspberry-shake') return assert.equal(fields.length, 1, where);
  if (source === 'line-protocol') {
    const names = fields.map(({ field }) => field.slice(field.lastIndexOf('/') + 1));
    return assert.deepEqual(names.sort(), listLineFields(payload).sort(), where);
  }
  const leaves = listJsonFields(source, parseLeniently(payload));
  // A list or an object that is selected as one value answers for all its leaves.
  const covered = fields.flatMap(({ field, value }): Leaf[] => {
    const isJson = Array.isArray(value) || value?.constructor === Object;
    return isJson ? listLeaves(value, field) : [[field, value]];
  });
  // Flat JSON may name the entries of a list by their ids, so its fields are recognized by their values.
  const [actual, expected] =
    source === 'flat-json'
      ? [covered.map(([, value]) => JSON.stringify(value)), leaves.map(([, value]) => JSON.stringify(value))]
      : [covered.map(([name]) => name), leaves.map(([name]) => name)];
  assert.deepEqual(actual.sort(), expected.sort(), where);
}
