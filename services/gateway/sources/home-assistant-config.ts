/** Parses Home Assistant's MQTT discovery messages, per entity and per device. */
import { z } from 'zod';
import { CONTROL_VALUES, guessControlUnit } from './home-assistant-controls.ts';
import { fieldAt, isObject, listOf, textAt, type JsonObject } from './json-fields.ts';
import { fingerprint, isOutsideAscii } from './names.ts';
import { parseScalar, parseStateWord } from './scalar.ts';
import { quote, truncate } from './source.ts';
import { isTopicFilter } from './topic-filter.ts';
import { MAX_TEMPLATE_LENGTH, parseValueTemplate, toPythonText } from './value-template.ts';
import { counterOfClass } from './home-assistant-names.ts';

export const MAX_TOPIC_LENGTH = 256;
const MAX_TEXT_LENGTH = 100;
const MAX_ALIASES = 4;
const TEXT_CLASSES: ReadonlySet<string> = new Set(['date', 'enum', 'timestamp']);

export const entitySchema = z.object({
  /** Identifies the entity within its device. */
  key: z.string(),
  objectId: z.string(),
  /** Its name, if an object id cannot spell that. */
  title: z.string().optional(),
  stateTopic: z.string().refine(isTopicFilter),
  template: z.string().optional(),
  unit: z.string().optional(),
  deviceClass: z.string().optional(),
  isCounter: z.boolean().optional(),
  isDiagnostic: z.boolean(),
  /** Present for a binary sensor. */
  payloads: z.object({ on: z.string(), off: z.string() }).optional(),
  /** Present for one value of a control, such as a thermostat. */
  control: z.object({ metric: z.string(), guessedUnit: z.string().optional() }).optional(),
});
export type Entity = z.infer<typeof entitySchema>;

export const skippedEntitySchema = z.object({
  objectId: z.string(),
  code: z.enum(['not_understood', 'disabled', 'text']),
  reason: z.string(),
});
type SkippedEntity = z.infer<typeof skippedEntitySchema>;

export interface DiscoveryConfig {
  readonly hardwareId: string | undefined;
  /** Its further identifiers, or else its connections. */
  readonly aliases: string[];
  readonly name: string | undefined;
  readonly model: string | undefined;
  readonly isZigbee2Mqtt: boolean;
  readonly entities: Entity[];
  readonly skipped: readonly SkippedEntity[];
}

export function isReadComponent(component: string): boolean {
  return component === 'sensor' || component === 'binary_sensor' || CONTROL_VALUES.has(component);
}

/** @param address the topic's levels between the prefix and `config`: component, optional node, object id */
export function parseDiscoveryConfig(address: readonly string[], config: JsonObject): DiscoveryConfig {
  const device = option(config, 'device', 'dev');
  const identifiers = option(device, 'identifiers', 'ids');
  const connections = listOf(option(device, 'connections', 'cns')).map((connection) => fieldAt(connection, 1));
  const names = Array.isArray(identifiers) ? listOf(identifiers) : [identifiers];
  const hardwareId = textAt(names, 0) ?? textAt(connections, 0);
  const aliases = (names.length > 1 ? names.slice(1) : connections)
    .slice(0, MAX_ALIASES)
    .map((alias) => truncate(textAt(alias) ?? '', MAX_TEXT_LENGTH));
  const model = [option(device, 'manufacturer', 'mf'), option(device, 'model', 'mdl')].flatMap(
    (part) => textAt(part) ?? [],
  );
  const parsed =
    address[0] === 'device'
      ? parseComponents(config)
      : parseComponent(address[0] ?? '', address.at(-1) ?? '', address.join('/'), config, undefined);
  return {
    hardwareId,
    aliases,
    name: textAt(device, 'name'),
    model: model.length === 0 ? undefined : model.join(' '),
    isZigbee2Mqtt:
      textAt(option(config, 'origin', 'o'), 'name') === 'Zigbee2MQTT' || /^zigbee2mqtt_/.test(hardwareId ?? ''),
    entities: parsed.filter((each) => 'key' in each),
    skipped: parsed.filter((each) => 'code' in each),
  };
}

function parseComponents(config: JsonObject): readonly (Entity | SkippedEntity)[] {
  const components = option(config, 'components', 'cmps');
  return Object.entries(isObject(components) ? components : {}).flatMap(([objectId, entry]) => {
    const component = textAt(option(entry, 'platform', 'p')) ?? '';
    // An entry that has nothing but its platform withdraws the entity.
    if (!isObject(entry) || !isReadComponent(component) || Object.keys(entry).length === 1) return [];
    return parseComponent(component, objectId, `${component}/${objectId}`, entry, config);
  });
}

/** A sensor is one entity. Each value of a control is read as a sensor of its own. */
function parseComponent(
  component: string,
  objectId: string,
  address: string,
  config: JsonObject,
  parent: JsonObject | undefined,
): (Entity | SkippedEntity)[] {
  const values = CONTROL_VALUES.get(component);
  if (values === undefined) return [parseEntity(component, objectId, address, config, parent)];
  const temperatureUnit = option(config, 'temperature_unit', 'temp_unit');
  const limitAt = (name: string): number => Number(parseScalar(fieldAt(config, name)));
  const guess = guessControlUnit(component, limitAt('min_temp'), limitAt('max_temp'));
  return values.flatMap(({ metric, topic, template }) => {
    if (textAt(option(config, ...topic)) === undefined) return [];
    const isHumidity = metric.endsWith('humidity');
    const sensor = {
      '~': config['~'],
      enabled_by_default: option(config, 'enabled_by_default', 'en'),
      unique_id: option(config, 'unique_id', 'uniq_id'),
      state_topic: option(config, ...topic),
      value_template: option(config, ...template) ?? option(config, 'value_template', 'val_tpl'),
      unit_of_measurement: isHumidity ? '%RH' : temperatureUnit,
    };
    const entity = parseEntity(
      `${component}/${metric}`,
      `${objectId}_${metric}`,
      `${address}/${metric}`,
      sensor,
      parent,
    );
    const control = isHumidity ? { metric } : { metric, guessedUnit: guess };
    return 'key' in entity ? { ...entity, control } : entity;
  });
}

function parseEntity(
  component: string,
  fullObjectId: string,
  address: string,
  config: JsonObject,
  parent: JsonObject | undefined,
): Entity | SkippedEntity {
  const objectId = truncate(fullObjectId, MAX_TEXT_LENGTH);
  const skip = (code: SkippedEntity['code'], reason: string): SkippedEntity => ({ objectId, code, reason });
  const text = (long: string, short: string): string | undefined => {
    const value = toPythonText(option(config, long, short));
    return value === undefined ? undefined : truncate(value, MAX_TEXT_LENGTH);
  };
  if (/^(?:false|0|no|off)$/i.test(text('enabled_by_default', 'en') ?? ''))
    return skip('disabled', 'It is disabled by default.');
  const deviceClass = text('device_class', 'dev_cla');
  const options = listOf(option(config, 'options', 'ops'));
  const isState =
    options.length > 0 && options.every((word) => parseScalar(word) !== 'text' || parseStateWord(word) !== undefined);
  if (TEXT_CLASSES.has(deviceClass ?? '') && !isState)
    return skip('text', `Its class is ${deviceClass}, which is no number.`);
  const stateTopic = stateTopicOf(config, parent);
  if (stateTopic === undefined) return skip('not_understood', 'It has no valid state topic.');
  const template = textAt(option(config, 'value_template', 'val_tpl'));
  if (parseValueTemplate(template) === undefined) {
    const fault = (template?.length ?? 0) > MAX_TEMPLATE_LENGTH ? 'is too long' : 'does more than select a value';
    return skip('not_understood', `Its template ${quote(template ?? '')} ${fault}, and templates are never executed.`);
  }
  const uniqueId = textAt(option(config, 'unique_id', 'uniq_id'));
  const name = textAt(config, 'name') ?? '';
  const payloads = { on: text('payload_on', 'pl_on') ?? 'ON', off: text('payload_off', 'pl_off') ?? 'OFF' };
  return {
    // The unique id survives a move to another discovery topic.
    key: fingerprint(uniqueId === undefined ? address : `${component}:${uniqueId}`),
    objectId,
    title: isOutsideAscii(name) ? truncate(name, MAX_TEXT_LENGTH) : undefined,
    stateTopic,
    template,
    unit: text('unit_of_measurement', 'unit_of_meas'),
    deviceClass,
    isCounter: counterOfClass(text('state_class', 'stat_cla'), deviceClass),
    isDiagnostic: text('entity_category', 'ent_cat') === 'diagnostic',
    payloads: component === 'binary_sensor' ? payloads : undefined,
  };
}

function stateTopicOf(config: JsonObject, parent: JsonObject | undefined): string | undefined {
  let topic = textAt(option(config, 'state_topic', 'stat_t') ?? option(parent, 'state_topic', 'stat_t'));
  const base = textAt(config, '~') ?? textAt(parent, '~');
  if (topic === undefined) return undefined;
  if (base !== undefined && topic.startsWith('~')) topic = base + topic.slice(1);
  else if (base !== undefined && topic.endsWith('~')) topic = topic.slice(0, -1) + base;
  return topic.length <= MAX_TOPIC_LENGTH && isTopicFilter(topic) ? topic : undefined;
}

function option(config: unknown, long: string, short: string): unknown {
  return fieldAt(config, short) ?? fieldAt(config, long);
}
