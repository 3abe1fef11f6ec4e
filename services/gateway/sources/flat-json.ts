/** A JSON object of readings, from `POST /sensors/<device>` or the topic `sensors/<device>`. */
import { deviceOfPath } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { formatFieldPath, isObject, leavesOf, parseTime } from './json-fields.ts';
import { readPlainFields, suggestMetric } from './plain-fields.ts';
import { dropMessage, explainMissingTime, type Source } from './source.ts';

const SOURCE = 'flat-json';
export const FLAT_JSON_TOPICS = ['sensors/+'];
const TOPIC = /^sensors\/([^/]+)$/;
const TIME_FIELD = /^(?:time|timestamp|ts)$/i;
const IDENTITY_FIELD = /^(?:id|device|device_id)$/i;
/** A time before 2001 is an uptime, or comes from a clock that was never set. */
const MIN_TIME_S = 1e9;
const NOT_AN_OBJECT =
  'The payload is not a JSON object, such as {"temperature": 0.5}. Each name needs double quotes and a value, and a number starts with a digit and has no decimal comma.';

export const decodeFlatJson: Source = (message, context) => {
  const hardwareId = TOPIC.exec(message.topic)?.[1] ?? deviceOfPath(message.path);
  if (hardwareId === '') return undefined;
  const json = message.json();
  if (!isObject(json)) return dropMessage(SOURCE, 'malformed', NOT_AN_OBJECT);
  const timeField = Object.keys(json).find((field) => TIME_FIELD.test(field));
  const statedTime = timeField === undefined ? 0 : (parseTime(json[timeField]) ?? 0);
  const time = statedTime >= MIN_TIME_S ? statedTime : undefined;
  const given = leavesOf(json).flatMap(({ path, value }) => {
    const field = formatFieldPath(path);
    return TIME_FIELD.test(field) || IDENTITY_FIELD.test(field) ? [] : [{ field, value, ...suggestMetric(field) }];
  });
  const fields = configuredFields(hardwareId, context);
  const { reports, dropped } = readPlainFields(given, { device: { hardwareId }, fields, time });
  const warnings =
    timeField !== undefined && time === undefined ? [explainMissingTime(timeField, json[timeField])] : [];
  return { source: SOURCE, reports, dropped: [...dropped, ...warnings] };
};
