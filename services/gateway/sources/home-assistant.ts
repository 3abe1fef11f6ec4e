/** Home Assistant MQTT discovery, which Zigbee2MQTT and ESPHome use: announcements, and the states they describe. */
import { z } from 'zod';
import type { DiscoveredDevice, DropReason } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import {
  entitySchema,
  isReadComponent,
  MAX_TOPIC_LENGTH,
  parseDiscoveryConfig,
  skippedEntitySchema,
  type Entity,
} from './home-assistant-config.ts';
import { CHIP_TEMPERATURE, usualNameOfClass } from './home-assistant-names.ts';
import { fieldAt, formatFieldPath, isObject, namedLeavesOf, parseTime } from './json-fields.ts';
import { fingerprint, toMetricName } from './names.ts';
import { parseScalar, parseStateWord } from './scalar.ts';
import {
  dropMessage,
  dropNonObject,
  explainMissingTime,
  quote,
  textOf,
  type SourceContext,
  type SourceResult,
  type SourceValue,
  type TextMessage,
} from './source.ts';
import { hasWildcard, matchTopic } from './topic-filter.ts';
import { UnreadValue } from './unread-value.ts';
import { matchesPayload, parseValueTemplate, selectValue, type ValueTemplate } from './value-template.ts';

const SOURCE = 'home-assistant';
export const DEFAULT_DISCOVERY_PREFIX = 'homeassistant';
export const MAX_ENTITIES_PER_DEVICE = 256;
/** Adopted devices may exceed it, so that a flood of announcements cannot silence them. */
export const MAX_ENTITIES = 12_000;
/** Each is matched against every message. */
const MAX_WILDCARD_TOPICS = 500;
/** Rule templates watch metrics with these names. */
const NAMED_CLASSES: ReadonlySet<string> = new Set(['temperature', 'humidity', 'smoke', 'door']);
const ALARM_CLASSES: ReadonlySet<string> = new Set(['smoke', 'moisture', 'gas', 'carbon_monoxide']);
const CONTACT_CLASSES: ReadonlySet<string> = new Set(['door', 'garage_door', 'opening', 'window']);
/** The name of a payload that is one value. */
const BARE_FIELD = 'value';

const announcementSchema = z.object({
  topic: z.string(),
  device: z.string(),
  hardwareId: z.string(),
  aliases: z.array(z.string()).optional(),
  isZigbee2Mqtt: z.boolean(),
  entities: z.array(entitySchema),
  skipped: z.array(skippedEntitySchema),
});
type Announcement = z.infer<typeof announcementSchema>;

interface Subscriber {
  readonly announcement: Announcement;
  readonly entity: Entity;
  readonly template: ValueTemplate;
}

export class HomeAssistantSource {
  revision = 0;
  /** By discovery topic. */
  readonly #announcements = new Map<string, Announcement>();
  readonly #byDevice = new Map<string, readonly Announcement[]>();
  readonly #byTopic = new Map<string, readonly Subscriber[]>();
  readonly #byWildcard = new Map<string, readonly Subscriber[]>();
  #entityCount = 0;
  #zigbee2MqttCount = 0;

  constructor(stored: readonly unknown[]) {
    for (const entry of stored) {
      const announcement = announcementSchema.safeParse(entry).data;
      if (announcement !== undefined && !this.#announcements.has(announcement.topic)) this.#add(announcement);
    }
  }

  get entityCount(): number {
    return this.#entityCount;
  }

  get hasZigbee2Mqtt(): boolean {
    return this.#zigbee2MqttCount > 0;
  }

  stateTopics(): string[] {
    return [...this.#byTopic.keys(), ...this.#byWildcard.keys()];
  }

  stateTopicsOf(device: string): string[] {
    return this.entitiesOf(device).map(({ stateTopic }) => stateTopic);
  }

  entitiesOf(device: string): Entity[] {
    return (this.#byDevice.get(device) ?? []).flatMap(({ entities }) => entities);
  }

  notUnderstood(device: string): DiscoveredDevice['notUnderstood'] {
    return (this.#byDevice.get(device) ?? [])
      .flatMap(({ skipped }) => skipped)
      .map(({ objectId, reason }) => ({ entity: objectId, reason }));
  }

  /** @param fixedName the metric name of an entity that has had a reading */
  suggestedNames(device: string, fixedName: (key: string) => string | undefined): Record<string, string> {
    const entities = this.entitiesOf(device);
    const nameOf = ({ key, objectId }: Entity) => fixedName(key) ?? toMetricName(objectId);
    return Object.fromEntries(
      entities.flatMap((entity) => {
        const usual = usualNameOf(entity);
        if (usual === undefined) return [];
        const isTaken = entities.some(
          (other) => nameOf(other) === usual || (other !== entity && usualNameOf(other) === usual),
        );
        return isTaken ? [] : [[nameOf(entity), usual]];
      }),
    );
  }

  removeDevice(device: string): void {
    for (const { topic } of this.#byDevice.get(device) ?? []) this.#withdraw(topic);
  }

  moveDevice(from: string, to: string): void {
    for (const announcement of this.#byDevice.get(from) ?? []) {
      this.#withdraw(announcement.topic);
      this.#add({ ...announcement, device: to });
    }
  }

  snapshot(): Announcement[] {
    return [...this.#announcements.values()];
  }

  decodeAnnouncement(message: TextMessage, context: SourceContext): SourceResult | undefined {
    const { topic } = message;
    const prefix = `${context.settings.discoveryPrefix ?? DEFAULT_DISCOVERY_PREFIX}/`;
    if (!topic.startsWith(prefix) || !topic.endsWith('/config')) return undefined;
    const address = topic.slice(prefix.length).split('/').slice(0, -1);
    if (address.length < 2 || address.length > 3) return undefined;
    const [component = ''] = address;
    if (component !== 'device' && !isReadComponent(component))
      return dropMessage(SOURCE, 'not_a_reading', `The announcement is of a ${quote(component)}, not of a sensor.`);
    const json = message.json();
    if (message.text.trim() === '' || (fieldAt(json, 'migrate_discovery') ?? fieldAt(json, 'migr_discvry')) === true) {
      this.#withdraw(topic);
      return { source: SOURCE, reports: [], dropped: [] };
    }
    if (!isObject(json)) return dropNonObject(SOURCE);
    const { hardwareId: identifier, aliases, name, model, ...config } = parseDiscoveryConfig(address, json);
    if (identifier === undefined || Math.max(identifier.length, topic.length) > MAX_TOPIC_LENGTH) {
      this.#withdraw(topic);
      const fault = identifier === undefined ? 'names no device identifier or connection' : 'has too long a name';
      return dropMessage(SOURCE, 'not_understood', `The announcement ${fault}, so its sensor has no id.`);
    }
    const { hardwareId, collision } = this.#identify(topic, identifier, aliases, context);
    const device = context.idOf(hardwareId);
    const dropped: DropReason[] = config.skipped.map(({ objectId, code, reason }) => ({
      code,
      message: `The entity ${quote(objectId)} is left out. ${reason}`,
      device,
      metric: code === 'not_understood' ? objectId : undefined,
    }));
    if (collision !== undefined) dropped.push({ code: 'shared_identity', message: collision, device });
    const former = this.#announcements.get(topic)?.device ?? device;
    if (former !== device) {
      const reason = `${device} has replaced ${former} on ${quote(topic)}. If both are in use, give each its own name.`;
      dropped.push({ code: 'shared_identity', message: reason, device: former });
    }
    const skipped = config.skipped.filter(({ code }) => code === 'not_understood');
    const announced = { topic, device, hardwareId, aliases, ...config, skipped };
    const announcement = this.#withStableKeys(this.#withinLimits(announced, context));
    if (sizeOf(announcement) < sizeOf(announced)) {
      const limits = `${MAX_ENTITIES_PER_DEVICE} per device, ${MAX_ENTITIES} in all, ${MAX_WILDCARD_TOPICS} with wildcards`;
      dropped.unshift({ code: 'limit', message: `Entities are left out. The limits are ${limits}.`, device });
    }
    if (JSON.stringify(announcement) !== JSON.stringify(this.#announcements.get(topic))) {
      this.#withdraw(topic);
      if (sizeOf(announcement) > 0) this.#add(announcement);
    }
    return { source: SOURCE, reports: sizeOf(announcement) > 0 ? [{ hardwareId, name, model }] : [], dropped };
  }

  decodeState(message: TextMessage, context: SourceContext): SourceResult | undefined {
    if (message.topic === '') return undefined;
    const subscribers = [...(this.#byTopic.get(message.topic) ?? [])];
    for (const [filter, each] of this.#byWildcard) if (matchTopic(filter, message.topic)) subscribers.push(...each);
    if (subscribers.length === 0) return undefined;
    // Diagnostics last: they are the first to go if the device has too many metrics.
    subscribers.sort((a, b) => Number(a.entity.isDiagnostic) - Number(b.entity.isDiagnostic));
    const byDevice = new Map<string, SourceValue[]>();
    const dropped: DropReason[] = [];
    for (const subscriber of subscribers) {
      const value = this.#valueOf(subscriber, message, context);
      if (value === undefined) continue;
      const { hardwareId } = subscriber.announcement;
      byDevice.set(hardwareId, [...(byDevice.get(hardwareId) ?? []), value]);
    }
    if (byDevice.size > 1) dropped.push(...explainSharedState(subscribers, message.topic));
    const lastSeen =
      subscribers[0]?.announcement.isZigbee2Mqtt === true ? fieldAt(message.json(), 'last_seen') : undefined;
    if (byDevice.size > 0 && lastSeen !== undefined && parseTime(lastSeen) === undefined)
      dropped.push(explainMissingTime('last_seen', lastSeen));
    if (byDevice.size === 0 && dropped.length === 0) {
      return message.text.trim() !== '' && message.json() === undefined
        ? dropMessage(SOURCE, 'malformed', 'The payload is not JSON, which its announcement says it is.')
        : dropMessage(SOURCE, 'no_value', 'The message has none of the announced fields.');
    }
    const isBare = subscribers.every(({ template }) => (template.path?.length ?? 0) === 0);
    return {
      source: SOURCE,
      reports: [...byDevice].map(([hardwareId, values]) => ({ hardwareId, values })),
      dropped,
      fields: isBare ? [{ field: BARE_FIELD, value: message.text }] : namedLeavesOf(message.json()),
      ignores: ({ field }) => (field === 'last_seen' ? 'metadata' : 'unannounced'),
    };
  }

  /** Some programs announce a first identifier that all their devices share, and a unique one after it. */
  #identify(topic: string, identifier: string, aliases: readonly string[], context: SourceContext) {
    const known = this.#announcements.get(topic);
    const separate = aliases.map((alias) => `${identifier}-${alias}`).find((id) => context.isKnown(id));
    if (separate !== undefined && known?.hardwareId !== identifier) return { hardwareId: separate };
    const members = (this.#byDevice.get(context.idOf(identifier)) ?? []).filter((each) => each !== known);
    const lacking = (some: readonly string[] = [], other: readonly string[] = []) =>
      some.find((alias) => !other.includes(alias));
    const rival = members.find((each) => lacking(each.aliases, aliases) && lacking(aliases, each.aliases));
    if (rival === undefined) return { hardwareId: identifier };
    const [own = '', other = ''] = [lacking(aliases, rival.aliases), lacking(rival.aliases, aliases)];
    if (known?.hardwareId !== identifier && members.every((each) => lacking(aliases, each.aliases)))
      return { hardwareId: `${identifier}-${own}` };
    // An entity stays with the device that it was stored under. One whose own identifiers changed is no second sensor.
    if (lacking(known?.aliases, aliases) !== undefined) return { hardwareId: identifier };
    const collision = `${quote(other)} and ${quote(own)} share the identifier ${quote(identifier)}, so they are one device. Give each its own first identifier.`;
    return { hardwareId: identifier, collision };
  }

  #valueOf(subscriber: Subscriber, message: TextMessage, context: SourceContext): SourceValue | undefined {
    const { announcement, entity, template } = subscriber;
    const { key, objectId, payloads, deviceClass = '' } = entity;
    let value = selectValue(template, message);
    if (value === undefined) return undefined;
    if (payloads !== undefined) {
      if (matchesPayload(template, value, payloads.on)) value = true;
      else if (matchesPayload(template, value, payloads.off)) value = false;
      else if (payloads.on === 'ON' && payloads.off === 'OFF' && parseStateWord(value) !== undefined)
        value = parseStateWord(value);
      else if (/^true false$/i.test(`${payloads.on} ${payloads.off}`) && /^(?:[01]|on|off)$/i.test(textOf(value)))
        value = Boolean(parseScalar(value));
      else if (typeof value !== 'object' && parseScalar(value) !== 'no_value') {
        const reason = `${quote(objectId)} is ${quote(textOf(value))}, which is neither ${quote(payloads.on)} nor ${quote(payloads.off)}.`;
        value = new UnreadValue('text', reason);
      }
    }
    const isHumidity = deviceClass === '' ? /humidity$/i.test(objectId) : deviceClass === 'humidity';
    // Zigbee2MQTT repeats cached values without the retained flag.
    const time = announcement.isZigbee2Mqtt ? parseTime(fieldAt(message.json(), 'last_seen')) : undefined;
    const metric = this.#proposeControlName(subscriber, context) ?? this.#proposeName(announcement.device, entity);
    return {
      field: formatFieldPath(template.path ?? []) || BARE_FIELD,
      key,
      metric,
      title: metric === objectId ? entity.title : undefined,
      isCounter: entity.isCounter,
      fallbackMetric: objectId,
      value,
      unit: isHumidity && entity.unit === '%' ? '%RH' : entity.unit,
      guessedUnit: entity.control?.guessedUnit,
      isNumberOnly: entity.control !== undefined,
      time,
      isAlarm: payloads !== undefined && ALARM_CLASSES.has(deviceClass),
      mayTimeOut: announcement.isZigbee2Mqtt && !ALARM_CLASSES.has(deviceClass) && !CONTACT_CLASSES.has(deviceClass),
    };
  }

  /** Names a thermostat's or other control's value. Falls back to the object id if a sensor or a mapping uses the usual name. */
  #proposeControlName({ announcement, entity }: Subscriber, context: SourceContext): string | undefined {
    const metric = entity.control?.metric;
    if (metric === undefined) return undefined;
    const renames = Object.values(configuredFields(announcement.hardwareId, context) ?? {});
    const sensorNames = (this.#byDevice.get(announcement.device) ?? [])
      .flatMap(({ entities }) => entities.filter(({ control }) => control === undefined))
      .map((sensor) => this.#proposeName(announcement.device, sensor));
    const isTaken = sensorNames.includes(metric) || renames.some(([name]) => name === metric);
    return isTaken ? entity.objectId : metric;
  }

  #proposeName(device: string, entity: Entity): string {
    const { objectId, deviceClass = '', isDiagnostic } = entity;
    if (isDiagnostic && objectId === 'temperature') return 'device_temperature';
    if (!NAMED_CLASSES.has(deviceClass) || !isPrimary(entity)) return objectId;
    const hasRival = (this.#byDevice.get(device) ?? []).some(({ entities }) =>
      entities.some((other) => other.key !== entity.key && other.deviceClass === deviceClass && isPrimary(other)),
    );
    return hasRival ? objectId : deviceClass;
  }

  #withinLimits(announcement: Announcement, { settings }: SourceContext): Announcement {
    const { topic, device } = announcement;
    const replaced = this.#announcements.get(topic);
    const others = (this.#byDevice.get(device) ?? []).filter((each) => each !== replaced);
    const isAdopted = settings.adopted?.includes(device) === true;
    const room = Math.min(
      MAX_ENTITIES_PER_DEVICE - others.reduce((sum, each) => sum + sizeOf(each), 0),
      isAdopted ? Infinity : MAX_ENTITIES - this.#entityCount + (replaced === undefined ? 0 : sizeOf(replaced)),
    );
    let wildcardRoom = isAdopted ? Infinity : MAX_WILDCARD_TOPICS - this.#byWildcard.size;
    const entities = announcement.entities
      .filter(({ stateTopic }) => !hasWildcard(stateTopic) || this.#byWildcard.has(stateTopic) || wildcardRoom-- > 0)
      .slice(0, Math.max(0, room));
    return { ...announcement, entities, skipped: announcement.skipped.slice(0, Math.max(0, room - entities.length)) };
  }

  /** An entity keeps its key when only its unique id changes, and two entities never share one. */
  #withStableKeys(announcement: Announcement): Announcement {
    const { topic, device } = announcement;
    const known = this.#byDevice.get(device) ?? [];
    const before = known.find((each) => each.topic === topic)?.entities ?? [];
    const others = known.flatMap((each) => (each.topic === topic ? [] : each.entities));
    const taken = new Map(others.map((entity) => [entity.key, entity]));
    const entities = announcement.entities.map((entity) => {
      let key = before.find(({ objectId }) => objectId === entity.objectId)?.key ?? entity.key;
      const holder = taken.get(key);
      // The same source under two discovery topics is one entity, as during a migration.
      if (holder !== undefined && (holder.stateTopic !== entity.stateTopic || holder.template !== entity.template))
        key = fingerprint(`${topic}/${entity.objectId}`);
      taken.set(key, entity);
      return { ...entity, key };
    });
    return { ...announcement, entities };
  }

  #add(announcement: Announcement): void {
    this.#announcements.set(announcement.topic, announcement);
    append(this.#byDevice, announcement.device, announcement);
    for (const entity of announcement.entities) {
      const template = parseValueTemplate(entity.template);
      if (template !== undefined) append(this.#indexOf(entity), entity.stateTopic, { announcement, entity, template });
    }
    this.#count(announcement, 1);
  }

  /** The device and its metric names stay: a rename withdraws the announcements and sends them again. */
  #withdraw(topic: string): void {
    const announcement = this.#announcements.get(topic);
    if (announcement === undefined) return;
    this.#announcements.delete(topic);
    removeWhere(this.#byDevice, announcement.device, (each) => each === announcement);
    for (const entity of announcement.entities)
      removeWhere(this.#indexOf(entity), entity.stateTopic, (each) => each.entity === entity);
    this.#count(announcement, -1);
  }

  #count(announcement: Announcement, sign: 1 | -1): void {
    this.#entityCount += sign * sizeOf(announcement);
    if (announcement.isZigbee2Mqtt) this.#zigbee2MqttCount += sign;
    this.revision += 1;
  }

  #indexOf({ stateTopic }: Entity): Map<string, readonly Subscriber[]> {
    return hasWildcard(stateTopic) ? this.#byWildcard : this.#byTopic;
  }
}

/** Devices that announce the same field of the same topic get each other's values. */
function explainSharedState(subscribers: readonly Subscriber[], topic: string): DropReason[] {
  const owners = new Map<string, string>();
  for (const { announcement, template } of subscribers) {
    const [field, { device }] = [JSON.stringify(template.path ?? null), announcement];
    const owner = owners.get(field) ?? device;
    owners.set(field, owner);
    if (owner === device) continue;
    const message = `${owner} and ${device} share the topic ${quote(topic)}, so both get its values. Give each its own topic.`;
    return [owner, device].map((each) => ({ code: 'shared_identity', message, device: each }));
  }
  return [];
}

function usualNameOf({ payloads, deviceClass = '' }: Entity): string | undefined {
  return usualNameOfClass(deviceClass, payloads !== undefined);
}

function isPrimary({ isDiagnostic, objectId }: Entity): boolean {
  return !isDiagnostic && !CHIP_TEMPERATURE.test(objectId);
}

function sizeOf({ entities, skipped }: Announcement): number {
  return entities.length + skipped.length;
}

function append<T>(lists: Map<string, readonly T[]>, key: string, item: T): void {
  lists.set(key, [...(lists.get(key) ?? []), item]);
}

function removeWhere<T>(lists: Map<string, readonly T[]>, key: string, isRemoved: (item: T) => boolean): void {
  const rest = (lists.get(key) ?? []).filter((item) => !isRemoved(item));
  if (rest.length === 0) lists.delete(key);
  else lists.set(key, rest);
}
