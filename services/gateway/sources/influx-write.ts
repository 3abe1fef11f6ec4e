/** Turns the points of an InfluxDB write request into each device's values. */
import { isWritePath, type DropReason } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { parseLines, precisionOf, withUnreadFields, type ParsedLine, type Point } from './line-protocol.ts';
import { fingerprint, toMetricName } from './names.ts';
import { readPlainFields, suggestMetric, USUAL_METRIC, type PlainField } from './plain-fields.ts';
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import {
  dropMessage,
  quote,
  type DeviceReport,
  type SkippedField,
  type Source,
  type SourceContext,
  type SourceValue,
} from './source.ts';

const SOURCE = 'line-protocol';
const DEVICE_TAGS = ['device', 'host', 'entity_id'];
/** These bound the time for which one request keeps the gateway busy. */
const MAX_LINES = 20_000;
const MAX_VALUES = 100_000;
const TOO_LARGE = `A request has at most ${MAX_LINES} lines and ${MAX_VALUES} values. Send smaller batches.`;
const MAX_NAMED_LINES = 5;
const MAX_FIELD_LENGTH = 100;
/** Bounds the text that is repeated in the name of each of a line's fields. */
const MAX_SERIES_LENGTH = 64;
/** A timestamp that is read in too fine a unit falls into 1970. */
const MIN_TIME_S = 365 * 86_400;
const BEFORE_1971 =
  'the timestamp is before 1971. Set the parameter "precision" to its unit, such as s, and check the clock';

interface DevicePoint extends Point {
  readonly hardwareId: string;
  /** Sorted by key, and without the tag that names the device. */
  readonly otherTags: readonly (readonly [key: string, value: string])[];
}

export const decodeInfluxWrite: Source = ({ path, text, at }, context) => {
  if (!isWritePath(path)) return undefined;
  const precision = precisionOf(path);
  if (typeof precision === 'object') {
    const reason = `The precision ${quote(precision.unknown)} is unknown. Use ns, us, ms, s, m or h.`;
    return dropMessage(SOURCE, 'malformed', reason);
  }
  const points: DevicePoint[] = [];
  const errors: DropReason[] = [];
  let badLines = 0;
  let values = 0;
  let lines = 0;
  for (const parsed of parseLines(text, precision)) {
    values += parsed.point?.fields.size ?? 0;
    if ((lines += 1) > MAX_LINES || values > MAX_VALUES) return dropMessage(SOURCE, 'too_large', TOO_LARGE);
    const { point, error } = checkLine(parsed);
    if (point !== undefined) points.push(point);
    if (error === undefined || (badLines += 1) > MAX_NAMED_LINES) continue;
    const device = point && context.idOf(point.hardwareId);
    errors.push({ code: 'malformed', message: `Line ${parsed.line}: ${error}.`, device });
  }
  if (badLines > MAX_NAMED_LINES) errors.push({ code: 'malformed', message: `${badLines} lines are bad in all.` });
  // Rules skip a reading that is older than the one before it.
  points.sort((one, other) => (one.time ?? at) - (other.time ?? at));
  return { source: SOURCE, reports: groupByDevice(points, context), dropped: errors };
};

/** A bad line that names its device keeps its point, so that the loss of each field is reported under its metric. */
function checkLine({ line, point: given, error }: ParsedLine): { point?: DevicePoint; error?: string | undefined } {
  if (given === undefined) return { error };
  const isUndated = given.time !== undefined && given.time < MIN_TIME_S;
  const point = toDevicePoint(isUndated ? withUnreadFields(given, line, BEFORE_1971) : given);
  if (typeof point === 'string') return { error: error ?? point };
  const fault = isUndated ? BEFORE_1971 : error;
  return point.fields.size === 0 ? { error: fault } : { point, error: fault };
}

/** Returns a string that explains why the point cannot be used. */
function toDevicePoint(point: Point): DevicePoint | string {
  const { measurement, tags, fields, time } = point;
  const deviceTag = DEVICE_TAGS.find((key) => tags.has(key));
  const hardwareId = tags.get(deviceTag ?? '');
  if (hardwareId === undefined) return 'no tag names the device. Add the tag device, host or entity_id';
  if ([measurement, ...tags.values(), ...fields.keys()].some((name) => name.includes('\uFFFD')))
    return 'a name is not UTF-8 text';
  const otherTags = [...tags].filter(([key]) => key !== deviceTag).sort(([one], [other]) => (one < other ? -1 : 1));
  return { measurement, tags, fields, time, hardwareId, otherTags };
}

function groupByDevice(points: readonly DevicePoint[], context: SourceContext): DeviceReport[] {
  const reports = new Map<string, { hardwareId: string; values: SourceValue[]; skipped: SkippedField[] }>();
  for (const point of points) {
    const { hardwareId, time, tags } = point;
    const report = reports.get(hardwareId) ?? { hardwareId, values: [], skipped: [] };
    reports.set(hardwareId, report);
    const fields = configuredFields(hardwareId, context);
    const { values, skipped } = readPlainFields(fieldsOf(point, report.skipped), {
      fields,
      time,
      unitTag: tags.get('unit'),
    });
    for (const value of values) report.values.push(value);
    for (const field of skipped) report.skipped.push(field);
  }
  return [...reports.values()];
}

/** @param skipped receives the fields that are not read */
function fieldsOf(point: DevicePoint, skipped: SkippedField[]): PlainField[] {
  const { measurement, tags, otherTags, fields } = point;
  const domain = tags.has('entity_id') ? tags.get('domain') : undefined;
  const isHomeAssistant = domain !== undefined;
  const seriesTags = otherTags.filter(([key]) => !isHomeAssistant || key !== 'domain');
  const stem = shorten(domain ?? measurement, MAX_SERIES_LENGTH);
  const prefix = shorten([stem, ...seriesTags.map((tag) => tag.join(':'))].join('/'), MAX_SERIES_LENGTH);
  const suffix = shorten(seriesTags.map(([, value]) => `_${value}`).join(''), MAX_SERIES_LENGTH);
  const tagsHash = seriesTags.length === 0 ? '' : `_${fingerprint(JSON.stringify(seriesTags)).slice(0, 6)}`;
  const series = `${stem}${tagsHash}`;
  return [...fields].flatMap(([name, value]) => {
    const field = shorten(`${prefix}/${name}`, MAX_FIELD_LENGTH);
    // Home Assistant writes each attribute that is a text as a field with this ending.
    if (isHomeAssistant && name.endsWith('_str')) {
      skipped.push({ field, value, code: 'metadata' });
      return [];
    }
    const described = isHomeAssistant && name === 'value' ? describeEntity(point) : describeField(stem, name);
    return { ...described, field, metric: `${described.metric}${suffix}`, series, value };
  });
}

function describeField(measurement: string, name: string): ReturnType<typeof suggestMetric> {
  if (name === 'value') return suggestMetric(measurement);
  const { metric, ...units } = suggestMetric(name);
  return { metric: USUAL_METRIC.test(metric) ? metric : `${measurement}_${metric}`, ...units };
}

/** Home Assistant's measurement is the entity's unit, unless it is set to write that as a field. */
function describeEntity({ measurement, fields }: Point): ReturnType<typeof suggestMetric> {
  const deviceClass = fields.get('device_class_str');
  const metric = typeof deviceClass === 'string' ? deviceClass : 'value';
  const stated = fields.get('unit_of_measurement_str');
  const unit = typeof stated === 'string' ? stated : measurement;
  if (parseSourceUnit(unit) === undefined) return { metric };
  return { metric, unit: metric === 'humidity' && unit === '%' ? '%RH' : unit };
}

/** A name that is too long gets a hash, so that it stays distinct. */
function shorten(name: string, maxLength: number): string {
  return name.length <= maxLength ? name : toMetricName(name);
}
