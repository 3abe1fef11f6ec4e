/** Turns the points of an InfluxDB write request into each device's values. */
import { isWritePath, type DiscoveredDevice, type DropReason } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { parseLines, PRECISIONS, type Point } from './line-protocol.ts';
import { fingerprint, toMetricName } from './names.ts';
import { readPlainFields, suggestMetric, USUAL_METRIC, type PlainField } from './plain-fields.ts';
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import { dropMessage, quote, type Source, type SourceContext, type SourceResult, type SourceValue } from './source.ts';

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

interface DevicePoint extends Point {
  readonly hardwareId: string;
  /** Sorted by key, and without the tag that names the device. */
  readonly otherTags: readonly (readonly [key: string, value: string])[];
}

export const decodeInfluxWrite: Source = ({ path, text, at }, context) => {
  if (!isWritePath(path)) return undefined;
  const precision = new URLSearchParams(path.split('?')[1]).get('precision') || 'ns';
  const nsPerUnit = PRECISIONS.get(precision);
  if (nsPerUnit === undefined)
    return dropMessage(SOURCE, 'malformed', `The precision ${quote(precision)} is unknown. Use ns, us, ms, s, m or h.`);
  const points: DevicePoint[] = [];
  const errors: DropReason[] = [];
  let badLines = 0;
  let values = 0;
  for (const parsed of parseLines(text, nsPerUnit)) {
    if ('point' in parsed) values += parsed.point.fields.size;
    if (points.length + badLines >= MAX_LINES || values > MAX_VALUES)
      return dropMessage(SOURCE, 'too_large', TOO_LARGE);
    const point = 'point' in parsed ? toDevicePoint(parsed.point) : parsed.error;
    if (typeof point !== 'string') points.push(point);
    else if ((badLines += 1) <= MAX_NAMED_LINES)
      errors.push({ code: 'malformed', message: `Line ${parsed.line}: ${point}.` });
  }
  if (badLines > MAX_NAMED_LINES) errors.push({ code: 'malformed', message: `${badLines} lines are bad in all.` });
  // Rules skip a reading that is older than the one before it.
  points.sort((one, other) => (one.time ?? at) - (other.time ?? at));
  const { reports, dropped } = groupByDevice(points, context);
  return { source: SOURCE, reports, dropped: [...errors, ...dropped] };
};

/** Returns a string that explains why the point cannot be used. */
function toDevicePoint(point: Point): DevicePoint | string {
  const { measurement, tags, fields, time } = point;
  const deviceTag = DEVICE_TAGS.find((key) => tags.has(key));
  const hardwareId = tags.get(deviceTag ?? '');
  if (hardwareId === undefined) return 'no tag names the device. Add the tag device, host or entity_id';
  if ([measurement, ...tags.values(), ...fields.keys()].some((name) => name.includes('\uFFFD')))
    return 'a name is not UTF-8 text';
  if (time !== undefined && time < MIN_TIME_S)
    return 'the timestamp is before 1971. Set the parameter "precision" to its unit, such as s, and check the clock';
  const otherTags = [...tags].filter(([key]) => key !== deviceTag).sort(([one], [other]) => (one < other ? -1 : 1));
  return { measurement, tags, fields, time, hardwareId, otherTags };
}

function groupByDevice(points: readonly DevicePoint[], context: SourceContext): Omit<SourceResult, 'source'> {
  type Unmapped = DiscoveredDevice['unmapped'][number];
  const devices = new Map<string, { values: SourceValue[]; unmapped: Map<string, Unmapped> }>();
  const dropped = new Map<string, DropReason>();
  for (const point of points) {
    const { hardwareId, time } = point;
    const fields = configuredFields(hardwareId, context);
    const result = readPlainFields(fieldsOf(point), { device: { hardwareId }, fields, time });
    const device = devices.get(hardwareId) ?? { values: [], unmapped: new Map<string, Unmapped>() };
    devices.set(hardwareId, device);
    for (const value of result.reports[0]?.values ?? []) device.values.push(value);
    for (const each of result.reports[0]?.unmapped ?? []) device.unmapped.set(each.field, each);
    for (const reason of result.dropped) {
      const id = context.idOf(hardwareId);
      dropped.set(`${id} ${reason.code}`, { ...reason, device: id });
    }
  }
  const reports = [...devices].map(([hardwareId, { values, unmapped }]) => {
    return { hardwareId, values, unmapped: [...unmapped.values()] };
  });
  return { reports, dropped: [...dropped.values()] };
}

function fieldsOf(point: DevicePoint): PlainField[] {
  const { measurement, tags, otherTags, fields } = point;
  const domain = tags.has('entity_id') ? tags.get('domain') : undefined;
  const isHomeAssistant = domain !== undefined;
  const seriesTags = otherTags.filter(([key]) => !isHomeAssistant || key !== 'domain');
  const stem = shorten(domain ?? measurement, MAX_SERIES_LENGTH);
  const prefix = shorten([stem, ...seriesTags.map((tag) => tag.join(':'))].join('/'), MAX_SERIES_LENGTH);
  const suffix = shorten(seriesTags.map(([, value]) => `_${value}`).join(''), MAX_SERIES_LENGTH);
  const tagsHash = seriesTags.length === 0 ? '' : `_${fingerprint(JSON.stringify(seriesTags)).slice(0, 6)}`;
  const series = `${stem}${tagsHash}`;
  // Home Assistant writes each attribute that is a text as a field with this ending.
  const given = [...fields].filter(([name]) => !isHomeAssistant || !name.endsWith('_str'));
  return given.map(([name, value]) => {
    const { metric, unit } = isHomeAssistant && name === 'value' ? describeEntity(point) : describeField(stem, name);
    return { field: shorten(`${prefix}/${name}`, MAX_FIELD_LENGTH), metric: `${metric}${suffix}`, unit, series, value };
  });
}

function describeField(measurement: string, name: string): ReturnType<typeof suggestMetric> {
  if (name === 'value') return suggestMetric(measurement);
  const { metric, unit } = suggestMetric(name);
  return { metric: USUAL_METRIC.test(metric) ? metric : `${measurement}_${metric}`, unit };
}

/** Home Assistant's measurement is the entity's unit, if it has one. */
function describeEntity({ measurement, fields }: Point): ReturnType<typeof suggestMetric> {
  const deviceClass = fields.get('device_class_str');
  const metric = typeof deviceClass === 'string' ? deviceClass : 'value';
  if (parseSourceUnit(measurement) === undefined) return { metric };
  return { metric, unit: metric === 'humidity' && measurement === '%' ? '%RH' : measurement };
}

/** A name that is too long gets a hash, so that it stays distinct. */
function shorten(name: string, maxLength: number): string {
  return name.length <= maxLength ? name : toMetricName(name);
}
