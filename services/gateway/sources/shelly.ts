/** RPC notifications of Shelly Gen2 and later. `ts` is ignored: it may be seconds since boot. */
import { fieldAt, isObject, textAt, type FieldPath } from './json-fields.ts';
import { dropMessage, dropNonObject, quote, type Source, type SourceValue } from './source.ts';

const SOURCE = 'shelly';
/** The topic prefix is free text, and may have several levels. */
export const SHELLY_TOPICS = ['+/events/rpc', '+/+/events/rpc', '+/+/+/events/rpc', '+/+/+/+/events/rpc'];
const COMPONENT = /^([a-z][a-z0-9]{0,31}):(\d{1,5})$/;

interface Field {
  readonly path: FieldPath;
  readonly metric: string;
  readonly unit?: string;
  /** Restricts the field to one type of component. */
  readonly type?: string;
}

const FIELDS: readonly Field[] = [
  { path: ['tC'], metric: 'temperature', unit: 'Cel' },
  { path: ['temperature', 'tC'], metric: 'device_temperature', unit: 'Cel' },
  { path: ['rh'], metric: 'humidity', unit: '%RH' },
  { path: ['battery', 'percent'], metric: 'battery', unit: '%' },
  { path: ['alarm'], metric: 'smoke', type: 'smoke' },
  { path: ['alarm'], metric: 'water_leak', type: 'flood' },
  { path: ['state'], metric: 'input', type: 'input' },
  { path: ['output'], metric: 'switch' },
  { path: ['apower'], metric: 'power', unit: 'W' },
  { path: ['voltage'], metric: 'voltage', unit: 'V' },
  { path: ['current'], metric: 'current', unit: 'A' },
  { path: ['aenergy', 'total'], metric: 'energy', unit: 'Wh' },
];

export const decodeShelly: Source = (message) => {
  if (!message.topic.endsWith('/events/rpc')) return undefined;
  const json = message.json();
  if (!isObject(json)) return dropNonObject(SOURCE);
  const [hardwareId, method = '', params] = [textAt(json, 'src'), textAt(json, 'method'), json['params']];
  if (method !== 'NotifyStatus' && method !== 'NotifyFullStatus')
    return dropMessage(SOURCE, 'not_a_reading', `The method ${quote(method)} is not a status notification.`);
  if (hardwareId === undefined || !isObject(params))
    return dropMessage(SOURCE, 'malformed', 'The notification lacks "src" or "params".');
  const values = Object.entries(params).flatMap(([component, status]) => readComponent(component, status));
  const reports = [{ hardwareId, model: /^(shelly\w{1,40})-/i.exec(hardwareId)?.[1], values }];
  if (values.length > 0) return { source: SOURCE, reports, dropped: [] };
  return { ...dropMessage(SOURCE, 'not_a_reading', 'The notification has no sensor values.'), reports };
};

function readComponent(component: string, status: unknown): SourceValue[] {
  const [, type, index] = COMPONENT.exec(component) ?? [];
  if (type === undefined) return [];
  return FIELDS.flatMap(({ path, metric: name, unit, type: only = type }) => {
    const value = only === type ? fieldAt(status, ...path) : undefined;
    if (value === undefined) return [];
    // A device on external power reports an empty battery.
    if (name === 'battery' && value === 0 && fieldAt(status, 'external', 'present') !== false) return [];
    const metric = index === '0' ? name : `${name}_${index}`;
    const key = `${type}_${metric}`;
    return [{ key, metric, fallbackMetric: key, value, unit, isAlarm: path[0] === 'alarm' }];
  });
}
