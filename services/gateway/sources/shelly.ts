/** RPC notifications of Shelly Gen2 and later. `ts` is Unix time, or seconds since boot. */
import { configuredFields, mapFields } from './field-mapping.ts';
import { fieldAt, formatFieldPath, isObject, namedLeavesOf, textAt, type FieldPath } from './json-fields.ts';
import { parseSensorTime } from './sensor-clock.ts';
import { dropMessage, dropNonObject, quote, type Source, type SourceField, type SourceValue } from './source.ts';

const SOURCE = 'shelly';
/** The topic prefix is free text, and may have several levels. */
export const SHELLY_TOPICS = ['+/events/rpc', '+/+/events/rpc', '+/+/+/events/rpc', '+/+/+/+/events/rpc'];
const COMPONENT = /^([a-z][a-z0-9]{0,31}):(\d{1,5})$/;
/** Identifiers, and other forms of values that are read. */
const METADATA =
  /\.(?:id|source|tag|tF|by_minute|minute_ts|last_updated_ts|timer_\w+|external\.present|errors)(?:\[|$)/;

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
  { path: ['percent'], metric: 'analog', unit: '%', type: 'input' },
  { path: ['lux'], metric: 'illuminance', unit: 'lx' },
  { path: ['total_act'], metric: 'energy', unit: 'Wh' },
  { path: ['total_act_energy'], metric: 'energy', unit: 'Wh' },
  // Meters of one phase, the totals of three, and each of those.
  ...['', 'total_', 'a_', 'b_', 'c_'].flatMap((prefix) => {
    const phase = prefix.length === 2 ? `_${prefix[0]}` : '';
    return [
      { path: [`${prefix}act_power`], metric: `power${phase}`, unit: 'W' },
      { path: [`${prefix}aprt_power`], metric: `apparent_power${phase}`, unit: 'VA' },
      ...(prefix === '' ? [] : [{ path: [`${prefix}current`], metric: `current${phase}`, unit: 'A' }]),
      ...(phase === '' ? [] : [{ path: [`${prefix}voltage`], metric: `voltage${phase}`, unit: 'V' }]),
    ];
  }),
];

/** Add-ons number their components from 100, and rule templates watch the plain names. */
export function suggestShellyNames(metrics: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    ['temperature', 'humidity'].flatMap((usual) => {
      const [only, ...others] = metrics.filter((metric) => metric.replace(/_\d+$/, '') === usual);
      return only === undefined || only === usual || others.length > 0 ? [] : [[only, usual]];
    }),
  );
}

/** Whether a mapping's field is a path in a component, such as `bthomesensor:200.value`, and not a metric to rename. */
export const isShellyField = (field: string): boolean => COMPONENT.test(field.split('.')[0] ?? '');

export const decodeShelly: Source = (message, context) => {
  if (!message.topic.endsWith('/events/rpc')) return undefined;
  const json = message.json();
  if (!isObject(json)) return dropNonObject(SOURCE);
  const [hardwareId, method = '', params] = [textAt(json, 'src'), textAt(json, 'method'), json['params']];
  if (method !== 'NotifyStatus' && method !== 'NotifyFullStatus')
    return dropMessage(SOURCE, 'not_a_reading', `The method ${quote(method)} is not a status notification.`);
  if (hardwareId === undefined || !isObject(params))
    return dropMessage(SOURCE, 'malformed', 'The notification lacks "src" or "params".');
  const payload = Object.fromEntries(Object.entries(params).filter(([component]) => COMPONENT.test(component)));
  const configured = Object.entries(configuredFields(hardwareId, context) ?? {});
  const fields = Object.fromEntries(configured.filter(([field]) => isShellyField(field)));
  const preset = Object.entries(payload).flatMap(([component, status]) => readComponent(component, status));
  const device = {
    hardwareId,
    model: /^(shelly\w{1,40})-/i.exec(hardwareId)?.[1],
    sensorTime: parseSensorTime(params['ts']),
  };
  if (Object.keys(payload).length === 0)
    return { ...dropMessage(SOURCE, 'not_a_reading', 'The notification has no sensor values.'), reports: [device] };
  const unitOf = (name: string) => preset.find(({ field }) => field === name)?.unit ?? undefined;
  const report = { ...device, ...mapFields({ payload, fields, preset, unitOf }) };
  return { source: SOURCE, reports: [report], dropped: [], fields: namedLeavesOf(params), ignores };
};

function ignores({ field }: SourceField): 'metadata' | undefined {
  // A battery's percentage is unread only if the device has external power.
  return !isShellyField(field) || METADATA.test(field) || field.endsWith('.battery.percent') ? 'metadata' : undefined;
}

function readComponent(component: string, status: unknown): SourceValue[] {
  const [, type, index] = COMPONENT.exec(component) ?? [];
  return FIELDS.flatMap(({ path, metric: name, unit, type: only = type }) => {
    const value = only === type ? fieldAt(status, ...path) : undefined;
    if (value === undefined) return [];
    const field = formatFieldPath([component, ...path]);
    // A device on external power reports an empty battery.
    if (name === 'battery' && value === 0 && fieldAt(status, 'external', 'present') !== false) return [];
    const metric = index === '0' ? name : `${name}_${index}`;
    const key = `${type}_${metric}`;
    return [{ field, key, metric, fallbackMetric: key, value, unit, isAlarm: path[0] === 'alarm' }];
  });
}
