/** A JSON object of readings, from `POST /sensors/<device>` or the topic `sensors/<device>`. */
import { deviceOfPath } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { isObject, namedLeavesOf, parseTime } from './json-fields.ts';
import { readPlainFields, suggestMetric, type PlainField } from './plain-fields.ts';
import type { SkippedField, Source } from './source.ts';

const SOURCE = 'flat-json';
export const FLAT_JSON_TOPICS = ['sensors/+'];
const TOPIC = /^sensors\/([^/]+)$/;
const TIME_FIELD = /^(?:time|timestamp|ts)$/i;
const IDENTITY_FIELD = /^(?:id|device|device_id)$/i;
const NOT_AN_OBJECT =
  'The payload is not a JSON object, such as {"temperature": 0.5}. Each name needs double quotes and a value, and a number starts with a digit and has no decimal comma.';

export const decodeFlatJson: Source = (message, context) => {
  const hardwareId = TOPIC.exec(message.topic)?.[1] ?? deviceOfPath(message.path);
  if (hardwareId === '') return undefined;
  const json = message.json();
  if (!isObject(json)) {
    const device = context.isKnown(hardwareId) ? context.idOf(hardwareId) : undefined;
    return { source: SOURCE, reports: [], dropped: [{ code: 'malformed', message: NOT_AN_OBJECT, device }] };
  }
  const timeName = Object.keys(json).find((field) => TIME_FIELD.test(field));
  const time = timeName === undefined ? undefined : parseTime(json[timeName]);
  const timeField = timeName === undefined ? undefined : { field: timeName, value: json[timeName], seconds: time };
  const given: PlainField[] = [];
  const metadata: SkippedField[] = [];
  for (const { field, value } of namedLeavesOf(json)) {
    if (TIME_FIELD.test(field) || IDENTITY_FIELD.test(field)) metadata.push({ field, value, code: 'metadata' });
    else given.push({ field, value, ...suggestMetric(field) });
  }
  const { values, skipped } = readPlainFields(given, { fields: configuredFields(hardwareId, context), time });
  const report = { hardwareId, timeField, values, skipped: [...metadata, ...skipped] };
  return { source: SOURCE, reports: [report], dropped: [] };
};
