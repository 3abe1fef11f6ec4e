import {
  GATEWAY_LIMITS,
  type Adoption,
  type DroppedValues,
  type FieldMapping,
  type GatewayInventory,
  type GatewaySyncRequest,
  type HeardSensor,
  type HeardTopic,
  type SyncedAdoption,
} from '../../../contracts/protocol/gateway.ts';
import type { Misreading } from '../../../core/health/misreadings.ts';
import type { InputMessage } from '../inputs/input.ts';
import {
  MAX_DISCOVERED_DEVICES,
  SHAKE_MODELS,
  type DecodedReading,
  type DecodeResult,
  type DiscoveredDevice,
  type DropReason,
  type MessageDecoder,
  type NameObserver,
} from '../sources/decoder.ts';
import { remapReading } from '../sources/remap-reading.ts';
import { plainIdOf } from '../sources/sensor-ids.ts';
import { clip, clipMessage, clipName } from './clip.ts';
import { ALL_METRICS, DropLog } from './drop-log.ts';
import { FieldLog } from './field-log.ts';
import { MisreadingLog } from './misreading-log.ts';
import { canRenameMetrics, renameMetric } from './rename-metric.ts';
import { isCounter } from '../../../core/telemetry/counter.ts';
import { statedUnitsOf } from '../../../core/telemetry/mapped-units.ts';

/** Shares of a sync request. The rest is for the status. */
const SENSORS_BYTES = GATEWAY_LIMITS.syncBytes * 0.55;
const TOPICS_BYTES = GATEWAY_LIMITS.syncBytes * 0.38;
const MISREADINGS_BYTES = GATEWAY_LIMITS.syncBytes * 0.02;
/** Mosquitto's default queue and the socket buffers hold about 6,000 announcements. It drops the rest without an error. */
const SAFE_ANNOUNCEMENTS = 5000;
const BURST_GAP_S = 10;
const ONGOING_DROPS = 3;
const OVERFLOW_NOTE =
  `The broker sent over ${SAFE_ANNOUNCEMENTS} announcements at once, and may have dropped others. ` +
  "If sensors are missing, raise Mosquitto's max_queued_messages above their number of entities.";

function takeWithin<Item>(items: Iterable<Item>, count: number, bytes: number): Item[] {
  const taken: Item[] = [];
  let room = bytes;
  for (const item of items) {
    room -= Buffer.byteLength(JSON.stringify(item)) + 1;
    if (room < 0 || taken.length === count) break;
    taken.push(item);
  }
  return taken;
}

/** What the gateway hears: the latest values of each sensor, and the last message of each topic with its outcome. */
export class Inventory implements NameObserver {
  /** Advice from the latest message that showed discovery to be off, or possibly incomplete. */
  discoveryNote: { readonly text: string; readonly atS: number } | undefined;
  readonly #decoder: MessageDecoder;
  readonly #values = new Map<string, Map<string, DecodedReading>>();
  readonly #drops = new DropLog();
  readonly #fields = new FieldLog();
  readonly #misreadings: MisreadingLog;
  #burst = { announcements: 0, lastS: 0 };
  /** Least recently heard first. */
  readonly #topics = new Map<string, HeardTopic>();

  constructor(decoder: MessageDecoder) {
    this.#decoder = decoder;
    this.#misreadings = new MisreadingLog(decoder);
    decoder.observer = this;
  }

  sensorMoved(from: string, to: string): void {
    const values = this.latestValues(from).map((reading) => ({ ...reading, device: to }));
    this.#fields.move(from, to);
    this.forget(from);
    this.#setLatestValues(to, values);
  }

  metricsRenamed(sensor: string, names: ReadonlyMap<string, string | undefined>): void {
    const nameOf = (metric: string) => (names.has(metric) ? names.get(metric) : metric);
    const values = this.latestValues(sensor).flatMap((reading) => {
      const metric = nameOf(reading.metric);
      return metric === undefined ? [] : { ...reading, metric };
    });
    this.#setLatestValues(sensor, values);
    this.#fields.renameMetrics(sensor, nameOf);
  }

  forget(sensor: string): void {
    this.#retain((each) => each !== sensor);
  }

  record(message: InputMessage, atS: number, result: DecodeResult): void {
    const { readings, dropped } = result;
    this.#drops.record(message.topic, atS, result);
    this.#misreadings.record(result, atS);
    this.#fields.record(result.fields ?? [], atS);
    const latest = new Map<string, DecodedReading>();
    for (const reading of readings) {
      const key = `${reading.device} ${reading.metric}`;
      if (latest.size < GATEWAY_LIMITS.values || latest.has(key)) latest.set(key, reading);
      const values = this.#values.get(reading.device) ?? new Map<string, DecodedReading>();
      this.#values.set(reading.device, values.set(reading.metric, reading));
    }
    const { trimmed } = result;
    if (trimmed !== undefined) this.forgetRemovedMetrics((sensor) => trimmed.includes(sensor));
    const sensors = Math.max(this.#values.size, this.#drops.size, this.#fields.size);
    if (sensors > 2 * MAX_DISCOVERED_DEVICES + GATEWAY_LIMITS.adoptedSensors)
      this.#retain((sensor) => this.#decoder.device(sensor) !== undefined);
    const off = dropped.find(({ code }) => code === 'discovery_off');
    if (off !== undefined) this.discoveryNote = { text: off.message, atS };
    if (message.retained === true && message.topic?.endsWith('/config') === true) this.#countAnnouncement(atS);
    // Announcements that were understood appear as sensors, and would push the state topics out of the list.
    const name = message.topic ?? [message.path, message.from].filter(Boolean).join(' ');
    const topic = clip(name, GATEWAY_LIMITS.topicChars);
    // Radio sensors send every message several times. The first copy shows what it became.
    const isRepeat = readings.length === 0 && dropped.some(({ code }) => code === 'repeat');
    if (isRepeat && this.#topics.has(topic)) return;
    this.#topics.delete(topic);
    if (readings.length === 0 && dropped.length === 0) return;
    this.#topics.set(topic, {
      topic,
      at: atS,
      payload: clip(message.payload.toString('utf8', 0, 4 * GATEWAY_LIMITS.payloadChars), GATEWAY_LIMITS.payloadChars),
      readings: [...latest.values()].map(({ device, metric, value, unit }) => ({
        sensor: device,
        metric,
        value,
        unit,
      })),
      dropped: [...new Set(dropped.map(({ message: reason }) => clipMessage(reason)))].slice(
        0,
        GATEWAY_LIMITS.messages,
      ),
    });
    for (const oldest of this.#topics.keys()) {
      if (this.#topics.size <= GATEWAY_LIMITS.topics) break;
      this.#topics.delete(oldest);
    }
  }

  recordDrop(sensor: string, atS: number, { code, message }: DropReason): void {
    const dropped = [{ code, message: clipMessage(message) }];
    this.#drops.record(undefined, atS, { source: undefined, readings: [], devices: [sensor], dropped });
  }

  latestValues(sensor: string): DecodedReading[] {
    return [...(this.#values.get(sensor)?.values() ?? [])];
  }

  /** Forgets the last values of metrics that the decoder has given up, so that an adoption does not store them. */
  forgetRemovedMetrics(isAffected: (sensor: string) => boolean): void {
    for (const [sensor, values] of this.#values) {
      if (!isAffected(sensor)) continue;
      const names = new Set(this.#decoder.device(sensor)?.metrics.map(({ name }) => name));
      for (const metric of values.keys()) if (!names.has(metric)) values.delete(metric);
      this.#fields.renameMetrics(sensor, (metric) => (names.has(metric) ? metric : undefined));
    }
  }

  /** The last values have the names and guessed units that a new mapping may just have corrected. */
  remapLatestValues(sensor: string, fields: FieldMapping): void {
    const device = this.#decoder.device(sensor);
    this.#drops.forgetUnmapped(sensor);
    if (device === undefined || canRenameMetrics(device)) return;
    const remapped = this.latestValues(sensor).flatMap((reading) => {
      const origin = this.#fields.originOf(sensor, reading.metric);
      return (origin && remapReading(reading, { ...origin, source: device.source }, fields)) ?? [];
    });
    const reread = this.#fields.sentValuesOf(sensor).flatMap(({ field, value, time }) => {
      const reading = { device: sensor, metric: field, value, unit: null, time, timeSource: 'arrival' } as const;
      const origin = { source: device.source, field, unitSource: undefined };
      return (Object.hasOwn(fields, field) ? remapReading(reading, origin, fields) : undefined) ?? [];
    });
    this.#setLatestValues(
      sensor,
      [...remapped, ...reread].sort((one, other) => one.time - other.time),
    );
  }

  /** @param isWatched whether a rule reads the metric */
  droppedValues(
    adopted: readonly Pick<Adoption, 'sensor' | 'device' | 'fields'>[],
    isWatched: (metric: string) => boolean,
    rejected: DroppedValues = [],
  ): DroppedValues {
    return adopted
      .flatMap(({ sensor, device, fields }): DroppedValues =>
        this.#latestLossesOf(sensor).map(([own, { reason, count }]) => {
          const heard = fields && this.#decoder.device(sensor);
          const metric = fields && heard ? renameMetric(heard, fields, own) : own;
          return { device, metric: clipName(metric), reason: clipMessage(reason), ongoing: count >= ONGOING_DROPS };
        }),
      )
      .concat(rejected.map((each) => ({ ...each, reason: clipMessage(each.reason) })))
      .filter(({ metric }) => isWatched(metric))
      .slice(0, GATEWAY_LIMITS.droppedValues);
  }

  /** The adopted sensors that are sending, but of which nothing can be stored. The platform would take them for silent. */
  discardedSensors(adopted: readonly Pick<Adoption, 'sensor' | 'device'>[], nowS: number): DroppedValues {
    return adopted.flatMap(({ sensor, device }) => {
      const reason = this.#drops.ongoingLossOf(sensor, nowS);
      return reason === undefined ? [] : { device, metric: ALL_METRICS, reason: clipMessage(reason) };
    });
  }

  /** The stated units that the platform lacks, and the announced counters that it would guess wrongly. */
  descriptions(adopted: readonly SyncedAdoption[]): GatewaySyncRequest['descriptions'] {
    return adopted
      .flatMap(({ sensor, device, fields, stated_units: known, counters }) => {
        if (known === undefined) return [];
        const values = this.latestValues(sensor).map((value) => this.#withOrigin(sensor, value));
        const announced = this.#unexpectedCounters(sensor, fields);
        return [...statedUnitsOf(values, fields)].flatMap(([metric, unit]) => {
          const counter = counters && announced.get(metric);
          if (known[metric] === unit && counters?.[metric] === counter) return [];
          return { device, metric, unit, ...(counter !== undefined && { counter }) };
        });
      })
      .slice(0, GATEWAY_LIMITS.descriptions);
  }

  /** By the platform's metric names. */
  #unexpectedCounters(sensor: string, fields: FieldMapping | null): ReadonlyMap<string, boolean> {
    const heard = this.#decoder.device(sensor);
    const entries = heard?.metrics.flatMap(({ name: own, unit, isCounter: announced }) => {
      const name = renameMetric(heard, fields ?? {}, own);
      return announced === undefined || announced === isCounter({ name, unit }) ? [] : [[name, announced] as const];
    });
    return new Map(entries);
  }

  /** Those that fit into a sync request. */
  misreadings(adopted: readonly Adoption[], isWatched: (metric: string) => boolean, nowS: number): Misreading[] {
    const all = this.#misreadings.list(adopted, isWatched, nowS);
    // The first of each kind must fit, because health names it.
    const firsts = new Set(new Map(all.toReversed().map((each) => [each.kind, each])).values());
    const ordered = [...firsts, ...all.filter((each) => !firsts.has(each))];
    return takeWithin(ordered, GATEWAY_LIMITS.misreadings, MISREADINGS_BYTES);
  }

  /** The most recently heard sensors and topics that fit into a sync request. */
  report(stations: readonly HeardSensor[] = []): GatewayInventory {
    const devices = this.#decoder.devices().sort((one, other) => other.lastSeen - one.lastSeen);
    const sensors = devices.slice(0, GATEWAY_LIMITS.heardSensors).map((device) => this.#describe(device));
    const listed = takeWithin([...stations, ...sensors], GATEWAY_LIMITS.heardSensors, SENSORS_BYTES);
    // Details get the room that is left, so that they displace no sensor.
    const room = SENSORS_BYTES - Buffer.byteLength(JSON.stringify(listed));
    const details = takeWithin(
      listed.map((sensor) => this.#detailsOf(sensor)),
      listed.length,
      room,
    );
    return {
      sensors: listed.map((sensor, index) => ({ ...sensor, ...details[index] })),
      topics: takeWithin([...this.#topics.values()].reverse(), GATEWAY_LIMITS.topics, TOPICS_BYTES),
    };
  }

  /** A message that could not be read counts as a loss of each of its sensor's metrics. */
  #latestLossesOf(sensor: string): ReturnType<DropLog['latestOf']> {
    const losses = new Map(this.#drops.latestOf(sensor));
    const unread = losses.get(ALL_METRICS);
    if (unread === undefined) return [...losses];
    losses.delete(ALL_METRICS);
    for (const { name } of this.#decoder.device(sensor)?.metrics ?? []) losses.set(name, unread);
    return [...losses];
  }

  #detailsOf({ sensor, values }: HeardSensor): Partial<HeardSensor> {
    const dropped = this.#drops.of(sensor);
    const entities = (this.#decoder.device(sensor)?.notUnderstood ?? []).map(({ entity, reason }) => ({
      field: clipName(entity),
      code: 'not_understood',
      reason: clipMessage(reason),
    }));
    const notUnderstood = [...this.#fields.notUnderstoodOf(sensor), ...entities].slice(0, GATEWAY_LIMITS.notUnderstood);
    return {
      values: values.map((value) => this.#withOrigin(sensor, value)),
      ...(dropped.length > 0 && { dropped }),
      ...(notUnderstood.length > 0 && { not_understood: notUnderstood }),
    };
  }

  #withOrigin<Value extends Pick<DecodedReading, 'metric' | 'unit'>>(sensor: string, value: Value) {
    const { field, unitSource, statedUnit } = this.#fields.originOf(sensor, value.metric) ?? {};
    return {
      ...value,
      ...(field !== undefined && { field }),
      ...(unitSource && { unit_source: unitSource }),
      ...(statedUnit !== undefined && value.unit !== null && { stated_unit: statedUnit }),
    };
  }

  #countAnnouncement(atS: number): void {
    const { announcements, lastS } = this.#burst;
    this.#burst = { announcements: atS - lastS > BURST_GAP_S ? 1 : announcements + 1, lastS: atS };
    if (this.#burst.announcements > SAFE_ANNOUNCEMENTS) this.discoveryNote = { text: OVERFLOW_NOTE, atS };
  }

  #describe(device: DiscoveredDevice): HeardSensor {
    const values = this.latestValues(device.id).slice(0, GATEWAY_LIMITS.values);
    const fields = device.unmapped.filter(({ field }) => field.length <= GATEWAY_LIMITS.nameChars);
    const hasUnreadFields = this.#fields.notUnderstoodOf(device.id).length > 0;
    const hasSent = values.length > 0 || fields.length > 0 || hasUnreadFields || device.needs !== undefined;
    const origin = this.#decoder.originsOf(device.id)?.origin;
    const plainId = origin === undefined ? undefined : plainIdOf(device.id, origin);
    const titles = new Map(device.metrics.map(({ name, title }) => [name, title]));
    return {
      sensor: device.id,
      ...(origin !== undefined && { origin }),
      ...(plainId !== undefined && { plain_id: plainId }),
      // The format is Home Assistant's, but its users need not run Home Assistant.
      source: device.source === 'home-assistant' ? 'mqtt-discovery' : device.source,
      name: device.name === undefined ? null : clipName(device.name),
      product: device.model === undefined ? null : clipName(device.model),
      last_seen: hasSent ? Math.max(0, device.lastSeen) : null,
      values: values.map(({ metric, value, unit, raw }) => ({
        metric,
        value,
        unit,
        ...(raw !== undefined && { raw }),
        ...(titles.get(metric) !== undefined && { label: titles.get(metric) }),
      })),
      ...(device.source === 'raspberry-shake' && { models: [...SHAKE_MODELS] }),
      ...(canRenameMetrics(device) && { suggested_names: device.suggestedNames }),
      ...(fields.length > 0 && {
        fields: fields.slice(0, GATEWAY_LIMITS.values).map(({ field, value }) => ({ field: clipName(field), value })),
      }),
    };
  }

  #setLatestValues(sensor: string, readings: readonly DecodedReading[]): void {
    this.#values.set(sensor, new Map(readings.map((reading) => [reading.metric, reading])));
  }

  #retain(isKept: (sensor: string) => boolean): void {
    this.#fields.retain(isKept);
    this.#drops.retain(isKept);
    for (const sensor of this.#values.keys()) if (!isKept(sensor)) this.#values.delete(sensor);
  }
}
