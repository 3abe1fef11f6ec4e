/** Events of ChirpStack v4 with the JSON marshaler, by MQTT or HTTP. */
import { fieldAt, isObject, listOf, parseTime, textAt } from './json-fields.ts';
import { idOfEui, mapUplink } from './lorawan.ts';
import { dropMessage, dropNonObject, quote, truncate, type Source } from './source.ts';

const SOURCE = 'chirpstack';
export const CHIRPSTACK_TOPICS = ['application/+/device/+/event/+'];
const TOPIC = /(?:^|\/)application\/[^/]+\/device\/([^/]+)\/event\/([^/]+)$/;
const V3_TOPIC = /(?:^|\/)application\/[^/]+\/device\/[0-9a-f]{16}\/rx$/i;
const V3_REASON = 'ChirpStack v3 is not supported. Upgrade to v4.';

export const decodeChirpStack: Source = (message, context) => {
  const topic = TOPIC.exec(message.topic);
  const event = topic?.[2] ?? /[?&]event=([^&]*)/.exec(message.path)?.[1];
  if (event === undefined)
    return V3_TOPIC.test(message.topic) ? dropMessage(SOURCE, 'not_understood', V3_REASON) : undefined;
  const json = message.json();
  if (!isObject(json)) return dropNonObject(SOURCE);
  const info = json['deviceInfo'];
  if (info === undefined && (json['devEUI'] ?? json['applicationID']) !== undefined)
    return dropMessage(SOURCE, 'not_understood', V3_REASON);
  const hardwareId = idOfEui(textAt(info, 'devEui')) ?? idOfEui(topic?.[1]);
  if (hardwareId === undefined) return dropMessage(SOURCE, 'malformed', 'The event has no valid DevEUI.');
  const device = { hardwareId, name: textAt(info, 'deviceName'), model: textAt(info, 'deviceProfileName') };
  const reports = [device];
  switch (event) {
    case 'up': {
      // `time` may come from a radio gateway's clock; `nsTime` is the network server's.
      const times = listOf(json['rxInfo']).flatMap((reception) => parseTime(fieldAt(reception, 'nsTime')) ?? []);
      const time = times.length === 0 ? undefined : times.reduce((a, b) => Math.min(a, b));
      const hasData = json['fPort'] !== 0 && json['data'] !== '' && (json['fPort'] ?? json['data']) !== undefined;
      return { source: SOURCE, ...mapUplink(device, { payload: json['object'], time, hasData }, context) };
    }
    case 'status': {
      const hasLevel = json['batteryLevelUnavailable'] !== true && json['externalPowerSource'] !== true;
      const value = hasLevel ? json['batteryLevel'] : null;
      const values = [{ field: 'batteryLevel', key: 'battery', metric: 'battery', value, unit: '%' }];
      return { source: SOURCE, reports: [{ ...device, values }], dropped: [] };
    }
    case 'log': {
      const text = ['level', 'code', 'description'].flatMap((field) => textAt(json, field) ?? []).join(', ');
      return { ...dropMessage(SOURCE, 'source_error', `ChirpStack reports: ${truncate(text, 200)}`), reports };
    }
    default:
      return { ...dropMessage(SOURCE, 'not_a_reading', `The event ${quote(event)} is not an uplink.`), reports };
  }
};
