/** Routes each message to the source that knows its format, and applies the common rules to what it returns. */
import { AbandonedMetrics } from './abandoned-metrics.ts';
import { FieldAccount } from './account-fields.ts';
import { CHIRPSTACK_TOPICS, decodeChirpStack } from './chirpstack.ts';
import {
  isPlainSource,
  isWritePath,
  MAX_DISCOVERED_DEVICES,
  type DecodedReading,
  type DecodeResult,
  type DecoderSettings,
  type DecoderSnapshot,
  type DeviceMisreading,
  type DiscoveredDevice,
  type DropReason,
  type MessageDecoder,
  type NameObserver,
  type SensorOrigins,
  type SourceMessage,
} from './decoder.ts';
import { sensorOriginOf, type DeviceState } from './device-state.ts';
import { DeviceTable } from './device-table.ts';
import { traitsOf, type DropCode } from './drop-codes.ts';
import { decodeFlatJson, FLAT_JSON_TOPICS } from './flat-json.ts';
import { CONTROL_VALUES } from './home-assistant-controls.ts';
import { DEFAULT_DISCOVERY_PREFIX, HomeAssistantSource } from './home-assistant.ts';
import { decodeInfluxWrite } from './influx-write.ts';
import { fieldAt, listOf, parseJson } from './json-fields.ts';
import { decodeMappedJson } from './mapped-json.ts';
import { metricOriginOf } from './metric-names.ts';
import { followSeries } from './moved-series.ts';
import { fingerprint } from './names.ts';
import { decodeRaspberryShake, offeredShakeId } from './raspberry-shake.ts';
import { decodeRtl433, RTL_433_TOPICS } from './rtl-433.ts';
import { decodeShelly, SHELLY_TOPICS, suggestShellyNames } from './shelly.ts';
import { isTooLarge, tooLarge } from './size-limits.ts';
import { dropMessage, truncate, type SourceContext, type SourceResult, type TextMessage } from './source.ts';
import { TASMOTA_TOPICS, TasmotaSource } from './tasmota.ts';
import { decodeThingsStack, THINGS_STACK_TOPICS } from './things-stack.ts';
import { hasWildcard, isTopicFilter, matchTopic } from './topic-filter.ts';

const SNAPSHOT_VERSION = 2;
/** Releases up to 0.6.0 wrote this version, and named some series of plain senders differently. */
const FORMER_SNAPSHOT_VERSION = 1;
const MAX_ADDRESS_LENGTH = 1024;
const MAX_DROP_REASONS = 64;
/** Beyond this many reasons, a batch keeps only those with a new code. */
const MAX_HELD_REASONS = 5000;
const MAX_REASON_LENGTH = 300;
/** Mosquitto's default `max_queued_messages`. */
const LARGE_INSTALLATION_ENTITIES = 1000;
const STATUS_TOPIC = /\/(?:availability|status|online|debug|set|get|LWT|STATE|RESULT|INFO\d)(?:\/|$)/;
const STATUS_REASON = 'The topic carries a status, a log or a command.';
const LOSSY_UTF8 = new TextDecoder();
const UTF8 = new TextDecoder('utf-8', { fatal: true });

/** @param snapshot a stored `DecoderSnapshot`; parts that cannot be read are ignored */
export function createMessageDecoder(settings: DecoderSettings = {}, snapshot?: unknown): MessageDecoder {
  return new SourceRouter(settings, snapshot);
}

class SourceRouter implements MessageDecoder {
  observer: NameObserver | undefined;
  readonly #table: DeviceTable;
  readonly #abandoned: AbandonedMetrics;
  readonly #homeAssistant: HomeAssistantSource;
  readonly #tasmota: TasmotaSource;
  #context: SourceContext;
  #configurations = 0;

  constructor(settings: DecoderSettings, snapshot: unknown) {
    this.#homeAssistant = new HomeAssistantSource(listOf(fieldAt(snapshot, 'homeAssistant')));
    this.#tasmota = new TasmotaSource(listOf(fieldAt(snapshot, 'tasmota')));
    const isFormer = fieldAt(snapshot, 'version') === FORMER_SNAPSHOT_VERSION;
    this.#table = new DeviceTable(listOf(fieldAt(snapshot, 'devices')), isFormer, {
      sensorRemoved: (id) => this.#removeAnnouncements(id),
      announcedKeysOf: (id) => this.#homeAssistant.entitiesOf(id).map(({ key }) => key),
      sensorMoved: (from, to) => {
        this.#homeAssistant.moveDevice(from, to);
        this.observer?.sensorMoved(from, to);
      },
      metricsRenamed: (sensor, names) => this.observer?.metricsRenamed(sensor, names),
    });
    this.#abandoned = new AbandonedMetrics(this.#table);
    this.#context = {
      settings,
      idOf: (hardwareId) => this.#table.idOf(hardwareId),
      isKnown: (hardwareId) => this.#table.find(this.#table.idOf(hardwareId)) !== undefined,
      isAdopted: (hardwareId) => this.#table.adopted.has(this.#table.idOf(hardwareId)),
      metricNamesOf: (hardwareId) => this.#table.metricNamesOf(this.#table.idOf(hardwareId)),
      formerMetricsOf: (hardwareId) => this.#table.formerMetricsOf(this.#table.idOf(hardwareId)),
    };
    this.configure(settings);
  }

  get revision(): number {
    return this.#configurations + this.#table.revision + this.#homeAssistant.revision + this.#tasmota.revision;
  }

  configure(settings: DecoderSettings): void {
    this.#context = { ...this.#context, settings };
    const shakes = Object.entries(settings.shakes ?? {});
    const adopted = new Set([...(settings.adopted ?? []), ...shakes.map(([, { device }]) => device)]);
    this.#table.setAdopted(adopted, settings);
    for (const [address] of shakes) {
      const offered = this.#table.idOf(offeredShakeId(address));
      if (!this.#table.adopted.has(offered)) this.#table.remove(offered);
    }
    this.#configurations += 1;
  }

  decode(message: SourceMessage): DecodeResult {
    const { at, topic = '', path = '', from, payload } = message;
    if (isTooLarge(message)) return tooLarge(path);
    if (topic.length + path.length > MAX_ADDRESS_LENGTH)
      return unrouted('too_large', `The topic or path is longer than ${MAX_ADDRESS_LENGTH} characters.`);
    // In a batch, bytes that are not UTF-8 cost only their own line.
    const text = decodePayload(payload, isWritePath(path) ? LOSSY_UTF8 : UTF8);
    if (text === undefined) return unrouted('malformed', 'The payload is not UTF-8 text.');
    let parsed: { readonly value: unknown } | undefined;
    const json = (): unknown => (parsed ??= { value: parseJson(text) }).value;
    try {
      const result = this.#route({ at, topic, path, from, text, json });
      if (result !== undefined) return this.#normalize(this.#withInferredBacklog(message, result), result);
    } catch (error) {
      // A decoder's fault must not stop the other sensors.
      return unrouted('malformed', truncate(`The decoder failed: ${String(error)}`, MAX_REASON_LENGTH));
    }
    if (topic.startsWith('shellies/'))
      return unrouted('unrecognized', 'Shelly Gen1 has no built-in decoder. Add a field mapping for this topic.');
    return STATUS_TOPIC.test(topic)
      ? unrouted('not_a_reading', STATUS_REASON)
      : unrouted('unrecognized', 'No usable announcement, built-in format or field mapping covers this message.');
  }

  device(id: string): DiscoveredDevice | undefined {
    const device = this.#table.find(id);
    return device && this.#describe(device);
  }

  devices(): DiscoveredDevice[] {
    return this.#table.all().map((device) => this.#describe(device));
  }

  originsOf(id: string): SensorOrigins | undefined {
    const device = this.#table.find(id);
    if (device === undefined || device.source === 'raspberry-shake') return undefined;
    const metrics = [...device.metrics.values()];
    return { origin: sensorOriginOf(device), metrics: metrics.map((metric) => [metric.name, metricOriginOf(metric)]) };
  }

  forgetMetrics(id: string): void {
    const device = this.#table.find(id);
    if (device !== undefined) this.#table.removeMetrics(device, [...device.metrics.values()]);
  }

  misreadingsOf(id: string): DeviceMisreading[] {
    const device = this.#table.find(id);
    if (device === undefined) return [];
    const misreadings = this.#table.misreadingsOf(device);
    const hasBatteryState = [...device.metrics.values()].some(
      ({ name, kind }) => name === 'battery' && kind === 'boolean',
    );
    // Rules take `battery` for a level, so its state "off" would count as an empty battery.
    if (hasBatteryState && this.#describe(device).suggestedNames['battery'] === 'battery_low')
      misreadings.push({
        kind: 'name',
        metric: 'battery',
        detail: 'battery_low',
        fields: { battery: ['battery_low', null] },
      });
    return misreadings;
  }

  subscriptions(): string[] {
    const { discoveryPrefix = DEFAULT_DISCOVERY_PREFIX } = this.#context.settings;
    const announcements = (component: string) =>
      ['+', '+/+'].map((id) => `${discoveryPrefix}/${component}/${id}/config`);
    // Announcements precede the states that they explain. But once they fill the broker's queue, it drops retained alarms.
    const isLarge = this.#homeAssistant.entityCount > LARGE_INSTALLATION_ENTITIES;
    // Sensors precede controls, whose values must not take their names.
    const numeric = ['sensor', ...CONTROL_VALUES.keys()];
    const fixed = [
      ...['binary_sensor', 'device', ...(isLarge ? [] : numeric)].flatMap(announcements),
      'zigbee2mqtt/#',
      ...[TASMOTA_TOPICS, SHELLY_TOPICS, THINGS_STACK_TOPICS, CHIRPSTACK_TOPICS, RTL_433_TOPICS].flat(),
      ...FLAT_JSON_TOPICS,
    ];
    const learned = [
      ...this.#mappedTopics(),
      ...this.#homeAssistant.stateTopics(),
      ...this.#tasmota.stateTopics(),
    ].filter((topic) => hasWildcard(topic) || !fixed.some((filter) => matchTopic(filter, topic)));
    return [...new Set([...fixed, ...learned, ...numeric.flatMap(announcements)])].filter(isTopicFilter);
  }

  neededTopics(): string[] {
    const ofDevices = [...this.#table.adopted].flatMap((id) => this.topicsOf(id));
    return [...new Set([...ofDevices, ...this.#mappedTopics()])];
  }

  topicsOf(id: string): readonly string[] {
    const announced = [...this.#homeAssistant.stateTopicsOf(id), ...this.#tasmota.stateTopicsOf(id)];
    return announced.length > 0 ? announced : (this.#table.find(id)?.topics ?? []);
  }

  snapshot(): DecoderSnapshot {
    return {
      version: SNAPSHOT_VERSION,
      devices: this.#table.snapshot(),
      homeAssistant: this.#homeAssistant.snapshot(),
      tasmota: this.#tasmota.snapshot(),
    };
  }

  #mappedTopics(): string[] {
    return (this.#context.settings.mappings ?? []).map(({ topic }) => topic).filter((topic) => !topic.startsWith('/'));
  }

  #route(message: TextMessage): SourceResult | undefined {
    const context = this.#context;
    const explicit =
      decodeRaspberryShake(message, context) ??
      this.#homeAssistant.decodeAnnouncement(message, context) ??
      decodeMappedJson(message, context);
    if (explicit !== undefined) return explicit;
    // An announcement wins over a built-in format, so that one sensor does not become two devices.
    const announced = this.#homeAssistant.decodeState(message, context);
    if (announced !== undefined && announced.reports.length > 0) return announced;
    return (
      this.#tasmota.decode(message, context) ??
      decodeShelly(message, context) ??
      decodeThingsStack(message, context) ??
      decodeChirpStack(message, context) ??
      decodeRtl433(message, context) ??
      announced ??
      decodeFlatJson(message, context) ??
      decodeInfluxWrite(message, context) ??
      this.#explainZigbee2Mqtt(message.topic)
    );
  }

  #explainZigbee2Mqtt(topic: string): SourceResult | undefined {
    if (!topic.startsWith('zigbee2mqtt/')) return undefined;
    if (this.#homeAssistant.hasZigbee2Mqtt) {
      const isStatus = topic.startsWith('zigbee2mqtt/bridge/') || STATUS_TOPIC.test(topic);
      return dropMessage(
        'home-assistant',
        'not_a_reading',
        isStatus ? STATUS_REASON : 'No announced sensor uses this topic.',
      );
    }
    const advice = 'Set "homeassistant: enabled: true" in its configuration.yaml; discovery is off by default.';
    return dropMessage('home-assistant', 'discovery_off', `Zigbee2MQTT has announced no sensors. ${advice}`);
  }

  #withInferredBacklog(message: SourceMessage, { reports }: SourceResult): SourceMessage {
    if (message.infersBacklog !== true) return message;
    return { ...message, isBacklog: reports.some((report) => this.#table.isDelayed(report, message.at)) };
  }

  #normalize(message: SourceMessage, result: SourceResult): DecodeResult {
    const { source, reports, dropped: early } = result;
    const account = new FieldAccount(result);
    const table = this.#table;
    const readings: DecodedReading[] = [];
    const dropped: DropReason[] = [...early];
    const retainedStates: string[] = [];
    const futureAlarms: DecodedReading[] = [];
    const devices = new Set<string>();
    const trimmed: string[] = [];
    let forgotten = 0;
    const isBatch = source === 'line-protocol';
    // The payload is hashed for each device, and a batch can have thousands.
    const hashed = isBatch ? { ...message, payload: fingerprint(message.payload) } : message;
    if (reports.length > 1) table.admit(reports);
    for (const report of result.batch ?? reports) {
      const device = table.record(report.source ?? source, report, message);
      if (device === undefined) {
        const id = table.idOf(report.hardwareId);
        const reason = `The gateway already has ${MAX_DISCOVERED_DEVICES} adopted devices.`;
        this.#removeAnnouncements(id);
        account.refuse(report, id, reason);
        dropped.push({ code: 'limit', message: reason });
        continue;
      }
      devices.add(device.id);
      const { sensorTime, values = [] } = report;
      const context = { message: hashed, table, device, sensorTime, readings, dropped, retainedStates, futureAlarms };
      // Equal values in quick succession are a radio's repeats, but in a batch they are measurements.
      if (isBatch && report.source === undefined) device.previous = undefined;
      // Nothing depends on the names of a sensor that is not adopted.
      const mayTrim = isPlainSource(device.source) && !table.adopted.has(device.id);
      const abandoned = mayTrim ? this.#abandoned.find(device, values) : [];
      if (abandoned.length > 0) {
        table.removeMetrics(device, abandoned);
        trimmed.push(device.id);
      }
      const earlierReadings = readings.length;
      const earlierMetrics = device.metrics.size;
      account.add(report, context);
      if (dropped.length > 2 * MAX_HELD_REASONS) forgotten += forgetFurtherReasons(dropped);
      if (mayTrim) this.#abandoned.record(device, values);
      if (isBatch)
        dropped.push(
          ...followSeries(device, { readings: readings.slice(earlierReadings), at: message.at, earlierMetrics }),
        );
    }
    const reasons = limitReasons(dropped, forgotten).map((reason) => ({
      ...reason,
      message: truncate(reason.message, MAX_REASON_LENGTH),
      device: reason.device ?? (devices.size === 1 ? [...devices][0] : undefined),
    }));
    return {
      source,
      readings,
      dropped: reasons,
      fields: account.outcomes,
      losses: account.losses,
      devices: [...devices],
      ...(trimmed.length > 0 && { trimmed }),
      ...(retainedStates.length > 0 && { retainedStates }),
      ...(futureAlarms.length > 0 && { futureAlarms }),
    };
  }

  #removeAnnouncements(id: string): void {
    this.#homeAssistant.removeDevice(id);
    this.#tasmota.removeDevice(id);
  }

  #describe(device: DeviceState): DiscoveredDevice {
    const { id, source, name, model, address, needs, successorOf, lastSeen } = device;
    const fields = this.#context.settings.fields?.[id] ?? {};
    const unmapped = device.unmapped.filter(({ field }) => !Object.hasOwn(fields, field));
    const metrics = [...device.metrics.values()].map((metric) => ({
      name: metric.name,
      unit: metric.unit,
      kind: metric.kind,
      ...(metric.title !== undefined && { title: metric.title }),
      ...(metric.isCounter !== undefined && { isCounter: metric.isCounter }),
      ...(metric.rateHz !== undefined && { rateHz: metric.rateHz }),
    }));
    const notUnderstood = this.#homeAssistant.notUnderstood(id);
    const suggestedNames =
      source === 'shelly'
        ? suggestShellyNames(metrics.map((metric) => metric.name))
        : this.#homeAssistant.suggestedNames(id, (key) => device.metrics.get(key)?.name);
    return {
      id,
      source,
      name,
      model,
      address,
      needs,
      successorOf,
      metrics,
      unmapped,
      notUnderstood,
      suggestedNames,
      lastSeen,
    };
  }
}

/** Keeps the first reason of each code, and says how many others are left out. */
function limitReasons(reasons: readonly DropReason[], forgotten: number): readonly DropReason[] {
  if (reasons.length <= MAX_DROP_REASONS) return reasons;
  const kept = new Set(new Map(reasons.toReversed().map((reason) => [reason.code, reason])).values());
  for (const reason of reasons) if (kept.size < MAX_DROP_REASONS - 1) kept.add(reason);
  const omitted = reasons.filter((reason) => !kept.has(reason));
  const example = omitted.find(({ code }) => traitsOf(code).kind === 'lost') ?? omitted[0];
  const message = `${omitted.length + forgotten} further reasons are not listed.`;
  const summary = { code: example?.code ?? 'limit', message, device: example?.device };
  return [...reasons.filter((reason) => kept.has(reason)), summary];
}

/** Returns how many it has removed. */
function forgetFurtherReasons(reasons: DropReason[]): number {
  const further = reasons.splice(MAX_HELD_REASONS);
  const byCode = new Map(further.toReversed().map((reason) => [reason.code, reason]));
  reasons.push(...byCode.values());
  return further.length - byCode.size;
}

function decodePayload(payload: Uint8Array | string, decoder: typeof UTF8): string | undefined {
  try {
    // Some firmware publishes a C string with its terminator.
    return (typeof payload === 'string' ? payload : decoder.decode(payload)).replace(/^\uFEFF|\0$/g, '');
  } catch {
    return undefined;
  }
}

function unrouted(code: DropCode, message: string): DecodeResult {
  return { source: undefined, readings: [], dropped: [{ code, message }], devices: [] };
}
