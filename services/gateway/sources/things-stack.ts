/** Uplinks of The Things Stack v3, by MQTT or webhook. */
import {
  fieldAt,
  formatFieldPath,
  isObject,
  leavesOf,
  listOf,
  parseTime,
  textAt,
  type JsonObject,
} from './json-fields.ts';
import { idOfEui, mapUplink } from './lorawan.ts';
import { dropMessage, dropNonObject, truncate, type Source, type SourceField, type SourceValue } from './source.ts';
import { UnreadValue } from './unread-value.ts';

const SOURCE = 'things-stack';
export const THINGS_STACK_TOPICS = ['v3/+/devices/+/up'];
const TOPIC = /(?:^|\/)v3\/[^/]+\/devices\/[^/]+\/(.+)$/;
const MAX_MEASUREMENTS = 64;
const TOO_MANY = new UnreadValue('limit', `Only the first ${MAX_MEASUREMENTS} normalized measurements are read.`);
const MAX_LABEL_LENGTH = 24;

const USUAL_NAMES: ReadonlyMap<string, string> = new Map([
  ['relativeHumidity', 'humidity'],
  ['action_contactState', 'door'],
]);

/** The fixed units of the normalized payload, by metric. */
const UNITS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    humidity: '%RH',
    pressure: 'hPa',
    co2: 'ppm',
    lightIntensity: 'lx',
    battery: 'V',
    soil_depth: 'cm',
    soil_moisture: '%',
    soil_ec: 'dS/m',
    soil_pH: 'pH',
    soil_n: 'ppm',
    soil_p: 'ppm',
    soil_k: 'ppm',
    wind_speed: 'm/s',
    wind_direction: 'deg',
    rain_intensity: 'mm/h',
    rain_cumulative: 'mm',
    metering_water_total: 'l',
    position_latitude: 'deg',
    position_longitude: 'deg',
  }),
);

export const decodeThingsStack: Source = (message, context) => {
  const event = TOPIC.exec(message.topic)?.[1];
  if (event === undefined && (message.topic !== '' || fieldAt(message.json(), 'end_device_ids') === undefined))
    return undefined;
  const json = message.json();
  if (!isObject(json)) return dropNonObject(SOURCE);
  const uplink = fieldAt(json, 'uplink_message') ?? fieldAt(json, 'uplink_normalized');
  if ((event ?? 'up') !== 'up' || !isObject(uplink))
    return dropMessage(SOURCE, 'not_a_reading', 'The event is not an uplink.');
  if (json['simulated'] === true) return dropMessage(SOURCE, 'not_a_reading', 'The uplink is simulated.');
  const ids = json['end_device_ids'];
  const [application, name] = [textAt(ids, 'application_ids', 'application_id'), textAt(ids, 'device_id')];
  const hardwareId = idOfEui(textAt(ids, 'dev_eui')) ?? (application && name && `${application}.${name}`);
  if (hardwareId === undefined) return dropMessage(SOURCE, 'malformed', 'The uplink names no device.');
  const device = { hardwareId, name, model: textAt(uplink, 'version_ids', 'model_id') };
  // The times in `rx_metadata` come from the radio gateways' clocks.
  const time = parseTime(json['received_at']);
  const { preset, normalized } = readNormalized(uplink['normalized_payload'], time);
  // Empty fields, and port 0, are omitted.
  const hasData = Boolean(uplink['f_port']) && Boolean(uplink['frm_payload']);
  return {
    source: SOURCE,
    ...mapUplink(device, { payload: uplink['decoded_payload'], time, hasData, preset, normalized }, context),
  };
};

function readNormalized(payload: unknown, receivedAt: number | undefined) {
  const preset: SourceValue[] = [];
  const normalized: SourceField[] = [];
  for (const [index, measurement] of (isObject(payload) ? [payload] : listOf(payload)).entries()) {
    const name = isObject(payload) ? 'normalized_payload' : `normalized_payload[${index}]`;
    if (index >= MAX_MEASUREMENTS) normalized.push({ field: name, value: TOO_MANY });
    else if (!isObject(measurement)) normalized.push({ field: name, value: measurement });
    else preset.push(...readMeasurement(measurement, { name, receivedAt }, normalized));
  }
  return { preset, normalized };
}

/** @param fields receives all fields of the measurement */
function readMeasurement(
  measurement: JsonObject,
  { name: prefix, receivedAt }: { readonly name: string; readonly receivedAt: number | undefined },
  fields: SourceField[],
): SourceValue[] {
  const time = parseTime(measurement['time']) ?? receivedAt;
  return leavesOf(measurement).flatMap(({ path, value }) => {
    const field = formatFieldPath([prefix, ...path]);
    fields.push({ field, value });
    if (path[0] === 'time' || (path[0] === 'air' && path[1] === 'location')) return [];
    const name = (path[0] === 'air' && path.length > 1 ? path.slice(1) : path).join('_');
    const metric = USUAL_NAMES.get(name) ?? name;
    const unit = path.includes('temperature') ? 'Cel' : UNITS.get(metric);
    return [
      {
        field,
        key: metric,
        metric,
        label: labelOf(measurement, path[0]),
        value,
        unit,
        time,
        isAlarm: metric === 'water_leak',
      },
    ];
  });
}

/** A device with several probes sends one measurement for each. */
function labelOf(measurement: unknown, group: string | number | undefined): SourceValue['label'] {
  const depthCm = group === 'soil' ? textAt(measurement, 'soil', 'depth') : undefined;
  if (depthCm !== undefined) return { text: truncate(`${depthCm}cm`, MAX_LABEL_LENGTH), mayHavePlainName: true };
  if (group !== 'air') return undefined;
  const text = truncate(textAt(measurement, 'air', 'location') ?? 'indoor', MAX_LABEL_LENGTH);
  return { text, mayHavePlainName: text === 'indoor' };
}
