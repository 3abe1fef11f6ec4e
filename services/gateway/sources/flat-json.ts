/** A JSON object of readings, from `POST /sensors/<device>` or the topic `sensors/<device>`. */
import { deviceOfPath } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { decodePoints } from './influx-write.ts';
import { formatFieldPath, isObject, leavesOf, parseTime } from './json-fields.ts';
import { isInList, readLists, TIME_FIELD, type Leaf } from './json-lists.ts';
import { findSender } from './json-sender.ts';
import { readPlainFields, suggestMetric, type PlainField } from './plain-fields.ts';
import type { SkippedField, Source } from './source.ts';
import { readTelegrafJson } from './telegraf-json.ts';

const SOURCE = 'flat-json';
export const FLAT_JSON_TOPICS = ['sensors/+'];
const TOPIC = /^sensors\/([^/]+)$/;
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
  const points = readTelegrafJson(json, hardwareId, context);
  if (points !== undefined) return decodePoints(points, message.at, context);
  const timeName = Object.keys(json).find((field) => TIME_FIELD.test(field));
  const time = timeName === undefined ? undefined : parseTime(json[timeName]);
  const timeField = timeName === undefined ? undefined : { field: timeName, value: json[timeName], seconds: time };
  const given: PlainField[] = [];
  const metadata: SkippedField[] = [];
  const listed: Leaf[] = [];
  for (const leaf of leavesOf(json)) {
    const { path, value } = leaf;
    const field = formatFieldPath(path);
    if (isInList(leaf)) listed.push(leaf);
    else if (TIME_FIELD.test(field) || IDENTITY_FIELD.test(field)) metadata.push({ field, value, code: 'metadata' });
    else given.push({ field, value, ...suggestMetric(field) });
  }
  const mapping = configuredFields(hardwareId, context);
  const hasFormerMetric = context.formerMetricsOf(hardwareId);
  const { fields, warnings, misreadings } = readLists(listed, { json, at: message.at, mapping, hasFormerMetric });
  const { values, skipped } = readPlainFields([...fields, ...given], {
    fields: mapping,
    time,
    sender: findSender(json),
  });
  const report = { hardwareId, timeField, values, skipped: [...metadata, ...skipped], misreadings };
  return { source: SOURCE, reports: [report], dropped: warnings };
};
