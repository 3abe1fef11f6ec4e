/** The JSON events of rtl_433. `time` is local by default. */
import { deviceOfPath, isSensorsPath } from './decoder.ts';
import { configuredFields, mapFields } from './field-mapping.ts';
import { fieldAt, isObject, namedLeavesOf, textAt, type JsonObject } from './json-fields.ts';
import { parseSensorTime } from './sensor-clock.ts';
import {
  dropMessage,
  dropNonObject,
  type DeviceReport,
  type Source,
  type SourceContext,
  type SourceResult,
  type SourceValue,
  type TextMessage,
} from './source.ts';

const SOURCE = 'rtl_433';
/** Disjoint, and too short for the default per-field topics, `rtl_433/<host>/devices/<model>/<id>/<field>`. */
export const RTL_433_TOPICS = ['+', '+/+', '+/+/+', '+/+/+/+', '+/events/+/+/+/#'].map((levels) => `rtl_433/${levels}`);
const EVENTS_TOPIC = /(?:^|\/)rtl_433\/(?:[^/]+\/)?events$/;
/** Identity, integrity and radio details. */
const METADATA =
  /^(?:time|model|id|channel|type|subtype|mic|protocol|message_type|sequence_num|mod|freq\d?|rssi|snr|noise)$/;

const WHOLE_NAMES = new Map<string, readonly [metric: string, unit?: string]>([
  ['humidity', ['humidity', '%RH']],
  ['moisture', ['moisture', '%']],
  ['battery_ok', ['battery_ok']],
  ['battery_mV', ['battery_voltage', 'mV']],
  ['battery_V', ['battery_voltage', 'V']],
]);

const SUFFIXES = Object.entries({
  _C: 'Cel',
  _F: 'degF',
  _km_h: 'km/h',
  _m_s: 'm/s',
  _mi_h: 'mph',
  _mm_h: 'mm/h',
  _in_h: 'in/h',
  _mm: 'mm',
  _in: 'in',
  _hPa: 'hPa',
  _kPa: 'kPa',
  _inHg: 'inHg',
  _psi: 'psi',
  _PSI: 'psi',
  _deg: 'deg',
});

export const decodeRtl433: Source = (message, context) => {
  const isEvent =
    EVENTS_TOPIC.test(message.topic) ||
    (/^$|(?:^|\/)rtl_433(?:\/|$)/.test(message.topic) && typeof fieldAt(message.json(), 'model') === 'string');
  if (!isEvent) {
    if (!message.topic.startsWith('rtl_433/')) return undefined;
    return dropMessage(
      SOURCE,
      'not_a_reading',
      'Only the JSON of rtl_433\'s "events" output is read. It has all values.',
    );
  }
  const json = message.json();
  if (!isObject(json)) return dropNonObject(SOURCE);
  const model = textAt(json, 'model');
  if (model === undefined) return dropMessage(SOURCE, 'not_a_reading', 'The event names no model.');
  const ignored = explainIgnoredType(json['type']);
  if (ignored !== undefined) return dropMessage(SOURCE, 'not_a_reading', ignored);
  const report = readEvent(model, json, context);
  if (isFromPlainSender(message, report.hardwareId, context)) return undefined;
  return { source: SOURCE, reports: [report], dropped: [], fields: namedLeavesOf(json), ignores: ignoreMetadata };
};

export const ignoreMetadata: SourceResult['ignores'] = ({ field }) => (METADATA.test(field) ? 'metadata' : undefined);

export const explainIgnoredType = (type: unknown): string | undefined =>
  type === 'TPMS' ? 'Tyre pressure sensors are ignored: most belong to passing cars.' : undefined;

/** Names an event's device and values, by whichever output it came. */
export function readEvent(model: string, event: JsonObject, context: SourceContext): DeviceReport {
  const [channel, id] = ['channel', 'id'].map((field) => textAt(event, field));
  const family = channel === undefined ? model : `${model}-${channel}`;
  const hardwareId = id === undefined ? family : `${family}-${id}`;
  const fields = configuredFields(hardwareId, context) ?? {};
  const preset = Object.entries(event).flatMap(([field, value]): SourceValue[] => {
    const [metric, unit] = (Object.hasOwn(fields, field) ? undefined : presetOf(field)) ?? [];
    return metric === undefined ? [] : [{ field, key: metric, metric, value, unit }];
  });
  const read = mapFields({ payload: event, fields, preset, unitOf: (field) => presetOf(field)?.[1] });
  return { source: SOURCE, hardwareId, model, family, sensorTime: parseSensorTime(event['time']), ...read };
}

/**
 * A plain sender may name its model too, and rtl_433 may post to a plain sender's path. Whichever is adopted gets the
 * message. If neither is, it must have what every event has: a time, and an id, a channel or a checksum.
 */
function isFromPlainSender(message: TextMessage, hardwareId: string, context: SourceContext): boolean {
  const { path } = message;
  if (!isSensorsPath(path)) return false;
  const isAdopted = (id: string): boolean => context.settings.adopted?.includes(context.idOf(id)) === true;
  if (isAdopted(deviceOfPath(path))) return true;
  if (isAdopted(hardwareId)) return false;
  const has = (field: string): boolean => fieldAt(message.json(), field) !== undefined;
  return !has('time') || !['id', 'channel', 'mic'].some(has);
}

export function presetOf(field: string): readonly [metric: string, unit?: string] | undefined {
  const [suffix, unit] = SUFFIXES.find(([ending]) => field.length > ending.length && field.endsWith(ending)) ?? [];
  return suffix === undefined || unit === undefined ? WHOLE_NAMES.get(field) : [field.slice(0, -suffix.length), unit];
}
