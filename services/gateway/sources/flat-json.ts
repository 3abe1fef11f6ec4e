/** A JSON object of readings, from `POST /sensors/<device>` or the topic `sensors/<device>`. */
import { readCollectdJson } from './collectd-json.ts';
import { deviceOfPath } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { decodePoints } from './influx-write.ts';
import { formatFieldPath, isObject, leavesOf, parseTime, type JsonObject } from './json-fields.ts';
import { isInList, readLists, TIME_FIELD, type Leaf } from './json-lists.ts';
import { findSender } from './json-sender.ts';
import { readPlainFields, suggestMetric, type PlainField } from './plain-fields.ts';
import { explainSizeLimit, MAX_MESSAGE_BYTES, MAX_VALUES } from './size-limits.ts';
import { dropMessage, type SkippedField, type Source } from './source.ts';
import { readTelegrafJson } from './telegraf-json.ts';
import { explainUnreadFormat } from './unread-formats.ts';

const SOURCE = 'flat-json';
export const FLAT_JSON_TOPICS = ['sensors/+'];
const TOPIC = /^sensors\/([^/]+)$/;
const IDENTITY_FIELD = /^(?:id|device|device_id)$/i;
const NOT_AN_OBJECT =
  'The payload is not a JSON object, such as {"temperature": 0.5}. Each name needs double quotes and a value, and a number starts with a digit and has no decimal comma. A bare value needs the gateway\'s --mappings.';

export const decodeFlatJson: Source = (message, context) => {
  const hardwareId = TOPIC.exec(message.topic)?.[1] ?? deviceOfPath(message.path);
  if (hardwareId === '') return undefined;
  const json = message.json();
  const points = readCollectdJson(json) ?? readTelegrafJson(json, hardwareId, context);
  if (points !== undefined) return decodePoints(points, message.at, context);
  // It only began like a batch of Telegraf.
  if (Buffer.byteLength(message.text) > MAX_MESSAGE_BYTES)
    return dropMessage(SOURCE, 'too_large', explainSizeLimit(message.path));
  if (!isObject(json)) {
    const reason = explainUnreadFormat(message) ?? NOT_AN_OBJECT;
    const device = context.isKnown(hardwareId) ? context.idOf(hardwareId) : undefined;
    return { source: SOURCE, reports: [], dropped: [{ code: 'malformed', message: reason, device }] };
  }
  const timeName = Object.keys(json).find((field) => TIME_FIELD.test(field));
  const time = timeName === undefined ? undefined : parseTime(json[timeName]);
  const timeField = timeName === undefined ? undefined : { field: timeName, value: json[timeName], seconds: time };
  const given: PlainField[] = [];
  const metadata: SkippedField[] = [];
  const listed: Leaf[] = [];
  for (const leaf of leavesOfMessage(json)) {
    const { path, value } = leaf;
    const field = formatFieldPath(path);
    if (isInList(leaf)) listed.push(leaf);
    else if (TIME_FIELD.test(field) || IDENTITY_FIELD.test(field)) metadata.push({ field, value, code: 'metadata' });
    else given.push({ field, value, ...suggestMetric(field) });
  }
  const mapping = configuredFields(hardwareId, context);
  const hasFormerMetric = context.formerMetricsOf(hardwareId);
  const metricNames = () => context.metricNamesOf(hardwareId);
  const listOptions = { json, at: message.at, mapping, hasFormerMetric, metricNames };
  const { fields, warnings, misreadings } = readLists(listed, listOptions);
  const { values, skipped } = readPlainFields([...fields, ...given], {
    fields: mapping,
    time,
    sender: findSender(json),
  });
  const report = { hardwareId, timeField, values, skipped: [...metadata, ...skipped], misreadings };
  return { source: SOURCE, reports: [report], dropped: warnings };
};

/** A list of dated entries is a backlog, which repeats a few fields many times. */
function leavesOfMessage(json: JsonObject): readonly Leaf[] {
  const leaves = leavesOf(json);
  const isBacklog = leaves.some((leaf) => isInList(leaf) && TIME_FIELD.test(String(leaf.path.at(-1))));
  return isBacklog ? leavesOf(json, MAX_VALUES) : leaves;
}
