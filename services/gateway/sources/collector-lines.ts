/** The points of Telegraf's inputs and of Tasmota whose tags do not mean what they mean elsewhere. */
import type { Point } from './line-protocol.ts';
import { describeField, nameFields, type FieldMeaning, type NamedPoint, type TagRole } from './line-series.ts';
import { suggestMetric } from './plain-fields.ts';
import { unitOfTasmotaQuantity } from './tasmota.ts';

/** Here the tag `device` is a part of the computer `host`, such as a disk. */
const PART_MEASUREMENT =
  /^(?:disk|smart_device|smart_attribute|hddtemp|dmcache|infiniband|interrupts|docker_container_blkio)$/;
/** These follow the part's condition, or only describe it. */
const PART_DETAIL = /^(?:host|mode|fstype|label|enabled|power|fail|flags|status|capacity|model|wwn|unit)$/;
const UPS_MEASUREMENT = /^(?:upsd|apcupsd)$/;
const UPS_STATUS = /^status(?:_[A-Z]+)?$/;
/** The names of common chips in Tasmota, and its own groups. An index or an address may follow. */
const TASMOTA_SENSOR =
  /^(?:(?:am|aht|bh|bm[ep]|ccs|dht|ds|hdc|htu|ina|lm|max|mcp|mhz|pms|scd|sds|sgp|sht|si|sr|tsl|veml)\d[\w-]*|esp32|energy|analog|counter)$/i;

/** Returns undefined for a point of another sender. */
export function nameCollectorPoint(point: Point): NamedPoint | undefined {
  return nameModbusPoint(point) ?? namePartPoint(point) ?? nameUpsPoint(point) ?? nameTasmotaPoint(point);
}

/** The same point as a UPS sends it while it has mains power. Undefined for other senders. */
export function withMainsPower(point: Point): Point | undefined {
  if (!UPS_MEASUREMENT.test(point.measurement)) return undefined;
  const tags = new Map([...point.tags].filter(([tag]) => !UPS_STATUS.test(tag)));
  return {
    ...point,
    tags: point.measurement === 'upsd' ? tags.set('status_OL', 'true') : tags.set('status', 'ONLINE'),
  };
}

/** `host` is the computer that polls the bus. One `name` may cover several units. */
function nameModbusPoint(point: Point): NamedPoint | undefined {
  const { measurement, tags } = point;
  const name = tags.get('name');
  if (name === undefined || !tags.has('slave_id') || tags.has('device')) return undefined;
  const roleOf = (tag: string): TagRole => {
    if (tag === 'name' || tag === 'host') return 'none';
    return tag === 'slave_id' || tag === 'type' ? 'series' : 'name';
  };
  const describe = measurement === 'modbus' ? suggestMetric : describeField;
  return {
    hardwareId: name,
    sender: tags.get('host'),
    fields: nameFields(point, { stem: measurement, roleOf, describe }),
  };
}

function namePartPoint(point: Point): NamedPoint | undefined {
  const { measurement, tags, fields } = point;
  const host = tags.get('host');
  const isChip = measurement === 'temp' && fields.has('temp') && tags.has('sensor');
  if (host === undefined || !tags.has('device') || !(isChip || PART_MEASUREMENT.test(measurement))) return undefined;
  const roleOf = (tag: string): TagRole => {
    if (PART_DETAIL.test(tag)) return 'none';
    return tag === 'device' || tag === 'name' || tag === 'sensor' ? 'name' : 'series';
  };
  return { hardwareId: host, fields: nameFields(point, { stem: measurement, roleOf, describe: describeField }) };
}

/** The status is in the tags, which change in a power cut. The field `status_flags` has it too. */
function nameUpsPoint(point: Point): NamedPoint | undefined {
  const { measurement, tags } = point;
  const host = tags.get('host');
  if (host === undefined || tags.has('device') || !UPS_MEASUREMENT.test(measurement)) return undefined;
  const roleOf = (tag: string): TagRole => {
    if (tag === 'host' || tag === 'model' || UPS_STATUS.test(tag)) return 'none';
    return tag === 'serial' ? 'series' : 'name';
  };
  return { hardwareId: host, fields: nameFields(point, { stem: measurement, roleOf, describe: describeField }) };
}

/** Gives the names that the same sensor has over MQTT. Here, Tasmota states no units. */
function nameTasmotaPoint(point: Point): NamedPoint | undefined {
  const { measurement, tags, fields } = point;
  const device = tags.get('device');
  const sensor = tags.get('sensor');
  const id = tags.get('id');
  const hasOtherTags = tags.size > (id === undefined ? 2 : 3);
  if (device === undefined || sensor === undefined || hasOtherTags) return undefined;
  if (fields.size !== 1 || !fields.has('value') || !TASMOTA_SENSOR.test(sensor)) return undefined;
  const quantity = measurement.toLowerCase();
  const isChip = /^esp32$/i.test(sensor) && quantity === 'temperature';
  const { unit, guessedUnit } = unitOfTasmotaQuantity(quantity, {});
  const describe = (): FieldMeaning => ({
    metric: isChip ? 'device_temperature' : quantity,
    guessedUnit: unit ?? guessedUnit,
  });
  // Tasmota numbers the probes that answer, so only the id tells them apart.
  const isProbe = id !== undefined && /^ds18/i.test(sensor);
  const roleOf = (tag: string): TagRole => (tag === 'sensor' && !isProbe ? 'series' : 'none');
  const series = isProbe ? 'ds18b20' : sensor.toLowerCase();
  return {
    hardwareId: isProbe ? `ds18b20-${id.toLowerCase()}` : device,
    fields: nameFields(point, { stem: measurement, roleOf, describe, series }),
  };
}
