/** Tasmota's `SENSOR` telemetry, switch actions and discovery. `Time` is local by default, and 1970 until NTP answers. */
import { z } from 'zod';
import type { DropReason } from './decoder.ts';
import type { DropCode } from './drop-codes.ts';
import {
  fieldAt,
  formatFieldPath,
  isObject,
  leavesOf,
  listOf,
  namedLeavesOf,
  textAt,
  type FieldPath,
  type JsonObject,
} from './json-fields.ts';
import { parseScalar } from './scalar.ts';
import { parseSensorTime } from './sensor-clock.ts';
import {
  dropMessage,
  dropNonObject,
  quote,
  truncate,
  type DeviceReport,
  type SourceContext,
  type SourceField,
  type SourceResult,
  type SourceValue,
  type TextMessage,
} from './source.ts';
import { hasWildcard, isTopicFilter } from './topic-filter.ts';
import { UnreadValue } from './unread-value.ts';

const SOURCE = 'tasmota';
export const TASMOTA_TOPICS = [
  'tasmota/discovery/+/config',
  'tele/+/SENSOR',
  'tele/+/+/SENSOR',
  '+/tele/SENSOR',
  'stat/+/RESULT',
  '+/stat/RESULT',
];
const DISCOVERY_TOPIC = /^tasmota\/discovery\/([^/]+)\/(config|sensors)$/;
const SENSOR_TOPIC = /^(?:tele\/(.+)|(.+)\/tele)\/SENSOR$/;
const RESULT_TOPIC = /^(?:stat\/(.+)|(.+)\/stat)\/(?:RESULT|SWITCH\d+)$/;
const MAX_TOPIC_LENGTH = 256;
const MAX_NAME_LENGTH = 64;
/** Identifiers and settings, which may look like numbers. */
const METADATA = /^(?:Time|Epoch|Id|UID|mac|TotalStartTime|\w+Unit)$/;
/** Bridges that relay other devices' messages under addresses that change. */
const BRIDGES = /^(?:Zb|Ir|Rf|Serial|SSerial|Tuya|Lw)(?:Received|Info)$/;

const RELAYED: DropReason = {
  code: 'not_understood',
  message: 'Messages that Tasmota relays for other devices need a field mapping.',
};

const UNITS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '%RH': 'humidity',
    '%': 'battery moisture',
    V: 'voltage',
    A: 'current currentneutral',
    W: 'power activepower',
    VA: 'apparentpower',
    var: 'reactivepower',
    Wh: 'period',
    kWh: 'total today yesterday energy totaltariff exportactive importactive exporttariff todaysumimport todaysumexport',
    kvarh: 'exportreactive importreactive',
    Hz: 'frequency',
    deg: 'phaseangle',
    lx: 'illuminance ambient',
    cm: 'distance',
    kg: 'weight',
    ppm: 'carbondioxide co2 eco2',
    ppb: 'tvoc',
    'ug/m3': 'pm1 pm2.5 pm4 pm10 cf1 cf2.5 cf10',
    'g/m3': 'ahum',
    dBm: 'rssi',
    pH: 'ph',
  }).flatMap(([unit, quantities]) => quantities.split(' ').map((quantity) => [quantity, unit] as const)),
);

const routeSchema = z.object({
  sensorTopic: z.string().refine(isTopicFilter),
  /** Where switch actions appear. It ends in a wildcard if each switch has its own topic. */
  resultTopic: z.string().refine(isTopicFilter).optional(),
  hardwareId: z.string(),
  name: z.string().optional(),
  /** The texts for off and on, which a person can change. */
  states: z.array(z.string()),
});
type Route = z.infer<typeof routeSchema>;

export class TasmotaSource {
  revision = 0;
  /** By device id. */
  readonly #routes = new Map<string, Route>();
  /** In the order of their announcements. */
  readonly #byTopic = new Map<string, readonly Route[]>();
  /** Announced since the start. A stored announcement may have been cleared while the gateway was down. */
  readonly #confirmed = new Set<string>();

  constructor(stored: readonly unknown[]) {
    for (const entry of stored) {
      const route = routeSchema.safeParse(entry).data;
      if (route !== undefined) this.#add(route);
    }
  }

  stateTopics(): string[] {
    return [...this.#byTopic.keys()];
  }

  stateTopicsOf(device: string): string[] {
    const route = this.#routes.get(device);
    return route === undefined ? [] : [route.sensorTopic];
  }

  removeDevice(device: string): void {
    const route = this.#routes.get(device);
    if (route === undefined) return;
    this.#routes.delete(device);
    this.#confirmed.delete(device);
    for (const topic of topicsOf(route)) {
      const rest = this.#byTopic.get(topic)?.filter((each) => each !== route) ?? [];
      if (rest.length === 0) this.#byTopic.delete(topic);
      else this.#byTopic.set(topic, rest);
    }
    this.revision += 1;
  }

  snapshot(): Route[] {
    return [...this.#routes.values()];
  }

  decode(message: TextMessage, context: SourceContext): SourceResult | undefined {
    const discovery = DISCOVERY_TOPIC.exec(message.topic);
    if (discovery?.[2] === 'sensors')
      return dropMessage(SOURCE, 'not_a_reading', 'This lists the sensors with old values. Readings come on SENSOR.');
    if (discovery !== null) return this.#announce(discovery[1] ?? '', message);
    const routes = this.#routesOf(message.topic);
    const route = routes.at(-1);
    const isResult = !message.topic.endsWith('/SENSOR');
    const named = (isResult ? RESULT_TOPIC : SENSOR_TOPIC).exec(message.topic);
    if (route === undefined && named === null) return undefined;
    const json = isResult ? switchActionsOf(message.json()) : message.json();
    if (!isObject(json)) return isResult ? undefined : dropNonObject(SOURCE);
    const topic = named?.[1] ?? named?.[2];
    const byName = { hardwareId: `tasmota-${topic}`, name: topic, states: route?.states ?? [] };
    // A device that was adopted before its announcement was understood keeps its id.
    const isAdopted = ({ hardwareId }: typeof byName | Route) =>
      context.settings.adopted?.includes(context.idOf(hardwareId)) === true;
    const sender = route === undefined || (named !== null && isAdopted(byName) && !isAdopted(route)) ? byName : route;
    const sensorTime = parseSensorTime(fieldAt(message.json(), 'Time'));
    const reports = readSensors(sender, json, isResult ? '.Action' : '').map((report) => ({ ...report, sensorTime }));
    const [own, ...probes] = reports;
    const relayed = Object.keys(json).some((key) => BRIDGES.test(key)) ? [RELAYED] : [];
    const read = { source: SOURCE, fields: namedLeavesOf(message.json()), ignores: explainUnread } as const;
    if (routes.length > 1 && own?.hardwareId === sender.hardwareId) {
      // A mixed series would raise and clear false alerts. Switches are kept, because each change may be an alarm.
      const { values: given = [] } = own;
      const isSwitch = ({ value }: SourceValue): boolean => typeof parseScalar(value) !== 'number';
      const dropped = explainSharedTopic(routes, message.topic, given.some(isSwitch) ? own.hardwareId : undefined);
      const unread = new UnreadValue('conflict', dropped.at(-1)?.message ?? '');
      const values = given.map((each) => (isSwitch(each) ? each : { ...each, value: unread }));
      return { ...read, reports: [{ ...own, values }, ...probes], dropped: [...dropped, ...relayed] };
    }
    if (reports.length === 0 && relayed.length === 0)
      return dropMessage(SOURCE, 'no_value', 'The message has no sensor values.');
    return { ...read, reports, dropped: relayed };
  }

  #routesOf(topic: string): readonly Route[] {
    const routes = this.#byTopic.get(topic) ?? this.#byTopic.get(topic.replace(/\/SWITCH\d+$/, '/+')) ?? [];
    const confirmed = routes.filter(({ hardwareId }) => this.#confirmed.has(hardwareId));
    return confirmed.length > 0 ? confirmed : routes;
  }

  #announce(topicMac: string, message: TextMessage): SourceResult {
    const config = message.json();
    const mac = (textAt(config, 'mac') ?? topicMac).replaceAll(':', '');
    const hardwareId = `tasmota-${mac.toLowerCase()}`;
    if (message.text.trim() === '') {
      this.removeDevice(hardwareId);
      return { source: SOURCE, reports: [], dropped: [] };
    }
    if (!isObject(config)) return dropNonObject(SOURCE);
    const [sensorTopic, result] = [topicOf(config, mac, 'SENSOR'), topicOf(config, mac, 'RESULT')];
    // `SetOption4 1` replaces RESULT with the name of the command.
    const resultTopic = fieldAt(config, 'so', '4') === 1 ? result?.replace(/RESULT$/, '+') : result;
    if (sensorTopic === undefined || !/^[0-9a-f]{12}$/i.test(mac))
      return dropMessage(SOURCE, 'not_understood', 'The announcement has no valid MAC address and topic.');
    const states = listOf(config['state'])
      .slice(0, 2)
      .map((state) => truncate(textAt(state) ?? '', 32));
    const [deviceName, topic] = [textAt(config, 'dn'), textAt(config, 't')];
    const name = deviceName === 'Tasmota' ? topic : deviceName;
    const route = { sensorTopic, resultTopic, hardwareId, name: name && truncate(name, MAX_NAME_LENGTH), states };
    if (JSON.stringify(route) !== JSON.stringify(this.#routes.get(hardwareId))) {
      this.removeDevice(hardwareId);
      this.#add(route);
    }
    this.#confirmed.add(hardwareId);
    const report = { hardwareId, name, model: textAt(config, 'md') };
    return { source: SOURCE, reports: [report], dropped: [] };
  }

  #add(route: Route): void {
    this.#routes.set(route.hardwareId, route);
    for (const topic of topicsOf(route)) this.#byTopic.set(topic, [...(this.#byTopic.get(topic) ?? []), route]);
    this.revision += 1;
  }
}

/** Every field is read, except for metadata and what a bridge relays. */
function explainUnread({ field }: SourceField): DropCode {
  return BRIDGES.test(field.split(/[.[]/, 1)[0] ?? '') ? 'not_understood' : 'metadata';
}

function topicsOf({ sensorTopic, resultTopic }: Route): string[] {
  return resultTopic === undefined ? [sensorTopic] : [sensorTopic, resultTopic];
}

function explainSharedTopic(routes: readonly Route[], topic: string, switchesOf: string | undefined): DropReason[] {
  const devices = routes.map(({ hardwareId }) => hardwareId);
  const outcome = switchesOf === undefined ? '' : ` and switches count as ${switchesOf}`;
  return devices.map((device) => {
    const pair = device === devices.at(-1) ? devices.slice(-2) : [device, devices.at(-1)];
    const message =
      `${pair.join(' and ')} share the topic ${quote(topic)}, so measurements are dropped${outcome}. ` +
      'Give each its own Topic, or clear the retained announcement of one that is gone.';
    return { code: 'conflict', message, device };
  });
}

/** Rewrites `{"Switch1":{"Action":"ON"}}` as `SENSOR` has it. A switch may have any name, and a button has no state. */
function switchActionsOf(json: unknown): JsonObject | undefined {
  const actions = Object.keys(isObject(json) ? json : {}).flatMap((name) => {
    const action = fieldAt(json, name, 'Action');
    return typeof action !== 'string' || /^(?:Button|Timer)\d+$/.test(name) ? [] : [[name, action] as const];
  });
  return actions.length === 0 ? undefined : Object.fromEntries(actions);
}

function topicOf(config: JsonObject, mac: string, suffix: 'SENSOR' | 'RESULT'): string | undefined {
  const pattern = textAt(config, 'ft') ?? '%prefix%/%topic%/';
  const parts = new Map([
    ['%prefix%', suffix === 'SENSOR' ? (textAt(config, 'tp', 2) ?? 'tele') : (textAt(config, 'tp', 1) ?? 'stat')],
    ['%topic%', textAt(config, 't')],
    ['%hostname%', textAt(config, 'hn')],
    ['%id%', mac.toUpperCase()],
  ]);
  if (pattern.length > MAX_TOPIC_LENGTH) return undefined;
  // A missing part becomes a wildcard, which makes the topic invalid.
  const base = pattern.replace(/%(?:prefix|topic|hostname|id)%/g, (token) => parts.get(token) ?? '#');
  const topic = `${base.replaceAll('//', '/').replace(/\/$/, '')}/${suffix}`;
  return topic.length <= MAX_TOPIC_LENGTH && isTopicFilter(topic) && !hasWildcard(topic) ? topic : undefined;
}

/** @param ending the part of each field's name that `json` lacks */
function readSensors(
  { hardwareId, name = hardwareId, states }: Pick<Route, 'hardwareId' | 'name' | 'states'>,
  json: JsonObject,
  ending: string,
): DeviceReport[] {
  const own: SourceValue[] = [];
  const probes = new Map<string, DeviceReport>();
  for (const { path, value: given } of leavesOf(json)) {
    const sensor = String(path[0]);
    if (BRIDGES.test(sensor) || path.some((step) => METADATA.test(String(step)))) continue;
    const isSwitch = /^Switch\d+$/.test(sensor);
    const state = (isSwitch || path.length === 1) && typeof given === 'string' ? states.indexOf(given) : -1;
    const value = state < 0 ? given : state === 1;
    const quantity = isSwitch || typeof path[1] !== 'string' ? path.slice(0, isSwitch ? 1 : undefined) : path.slice(1);
    const field = `${formatFieldPath(path)}${ending}`;
    const metric = nameOf(quantity);
    const { unit, guessedUnit } = unitOfTasmotaQuantity(String(quantity[0]).toLowerCase(), json);
    const probeId = fieldAt(json, sensor, 'Temperature') === undefined ? undefined : textAt(json, sensor, 'Id');
    if (probeId !== undefined) {
      // Tasmota numbers the probes that answer, so their names swap when one fails.
      const id = `ds18b20-${probeId.toLowerCase()}`;
      const values = [...(probes.get(id)?.values ?? []), { field, key: metric, metric, value, unit, guessedUnit }];
      probes.set(id, { hardwareId: id, name: `${sensor} on ${name}`, model: sensor.replace(/[-_]\d+$/, ''), values });
    } else {
      const isChip = /^ESP32/.test(sensor) && metric === 'temperature';
      const key = nameOf(path);
      own.push({
        field,
        key,
        metric: isChip ? 'device_temperature' : metric,
        fallbackMetric: key,
        value,
        unit,
        guessedUnit,
      });
    }
  }
  const values = own.map((value) =>
    own.some((other) => other !== value && other.metric === value.metric) ? { ...value, metric: value.key } : value,
  );
  return [...(values.length === 0 ? [] : [{ hardwareId, values }]), ...probes.values()];
}

/** Array elements count from 1, like Tasmota's phases. */
function nameOf(path: FieldPath): string {
  return path.map((step) => (typeof step === 'number' ? step + 1 : step.toLowerCase())).join('_');
}

export function unitOfTasmotaQuantity(quantity: string, json: JsonObject): Pick<SourceValue, 'unit' | 'guessedUnit'> {
  const statedOr = (field: string, guessedUnit?: string) => {
    const unit = textAt(json, field);
    return unit === undefined ? { guessedUnit } : { unit };
  };
  if (/^(?:dewpoint|heatindex|objtmp|ambtmp|\w{0,20}temperature)\d*$/.test(quantity)) return statedOr('TempUnit', 'C');
  if (/^(?:sea)?pressure\d*$/.test(quantity)) return statedOr('PressureUnit', 'hPa');
  if (quantity === 'speed') return statedOr('SpeedUnit');
  return { unit: UNITS.get(quantity) ?? UNITS.get(quantity.replace(/\d$/, '')) };
}
