/** Turns the points of an InfluxDB write request into each device's values. */
import { nameCollectorPoint } from './collector-lines.ts';
import { isWritePath, type DeviceMisreading, type DropReason } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { chooseNames, type FormerPoint } from './former-lines.ts';
import { nameEntityPoint } from './home-assistant-lines.ts';
import { parseLines, precisionOf, withUnreadFields, type ParsedLine, type Point } from './line-protocol.ts';
import { DEVICE_TAGS, nameAnyPoint, type NamedPoint } from './line-series.ts';
import { readPlainFields } from './plain-fields.ts';
import {
  dropMessage,
  quote,
  type DeviceReport,
  type SkippedField,
  type Source,
  type SourceContext,
  type SourceResult,
  type SourceValue,
} from './source.ts';

const SOURCE = 'line-protocol';
/** These bound the time for which one request keeps the gateway busy. */
const MAX_LINES = 20_000;
const MAX_VALUES = 100_000;
const TOO_LARGE = `A request has at most ${MAX_LINES} lines and ${MAX_VALUES} values. Send smaller batches.`;
const MAX_NAMED_LINES = 5;
/** A timestamp that is read in too fine a unit falls into 1970. */
const MIN_TIME_S = 365 * 86_400;
const BEFORE_1971 =
  'the timestamp is before 1971. Set the parameter "precision" to its unit, such as s, and check the clock';

interface DevicePoint extends Point {
  /** The first of the tags that name any sender's device. */
  readonly deviceTag: string | undefined;
  readonly named: NamedPoint;
}

interface GrowingReport extends DeviceReport {
  name?: string;
  readonly values: SourceValue[];
  readonly skipped: SkippedField[];
  readonly misreadings: DeviceMisreading[];
}

export const decodeInfluxWrite: Source = ({ path, text, at }, context) => {
  if (!isWritePath(path)) return undefined;
  const precision = precisionOf(path);
  if (typeof precision === 'object') {
    const reason = `The precision ${quote(precision.unknown)} is unknown. Use ns, us, ms, s, m or h.`;
    return dropMessage(SOURCE, 'malformed', reason);
  }
  return decodePoints(parseLines(text, precision), at, context);
};

export function decodePoints(parsedLines: Iterable<ParsedLine>, at: number, context: SourceContext): SourceResult {
  const points: DevicePoint[] = [];
  const errors: DropReason[] = [];
  let badLines = 0;
  let values = 0;
  let lines = 0;
  for (const parsed of parsedLines) {
    values += parsed.point?.fields.size ?? 0;
    if ((lines += 1) > MAX_LINES || values > MAX_VALUES) return dropMessage(SOURCE, 'too_large', TOO_LARGE);
    const { point, error } = checkLine(parsed);
    if (point !== undefined) points.push(point);
    if (error === undefined || (badLines += 1) > MAX_NAMED_LINES) continue;
    const device = point && context.idOf(point.named.hardwareId);
    errors.push({ code: 'malformed', message: `Line ${parsed.line}: ${error}.`, device });
  }
  if (badLines > MAX_NAMED_LINES) errors.push({ code: 'malformed', message: `${badLines} lines are bad in all.` });
  // Rules skip a reading that is older than the one before it.
  points.sort((one, other) => (one.time ?? at) - (other.time ?? at));
  return { source: SOURCE, reports: groupByDevice(points, context), dropped: errors };
}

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
  const named = nameEntityPoint(point) ?? nameCollectorPoint(point) ?? (deviceTag && nameAnyPoint(point, deviceTag));
  if (!named) return 'no tag names the device. Add the tag device, host or entity_id';
  if ([measurement, ...tags.values(), ...fields.keys()].some((name) => name.includes('\uFFFD')))
    return 'a name is not UTF-8 text';
  return { measurement, tags, fields, time, deviceTag, named };
}

function groupByDevice(points: readonly DevicePoint[], context: SourceContext): DeviceReport[] {
  const reports = new Map<string, GrowingReport>();
  for (const point of points) {
    const { time, tags, deviceTag, named } = point;
    const namings: FormerPoint[] = deviceTag === undefined ? [named] : chooseNames(point, deviceTag, named, context);
    for (const { hardwareId, name, fields: given, sender, misreading } of namings) {
      const report: GrowingReport = reports.get(hardwareId) ?? { hardwareId, values: [], skipped: [], misreadings: [] };
      reports.set(hardwareId, report);
      if (name !== undefined) report.name = name;
      const fields = configuredFields(hardwareId, context);
      const { values, skipped } = readPlainFields(given, { fields, time, sender, unitTag: tags.get('unit') });
      for (const value of values) report.values.push(value);
      for (const field of skipped) report.skipped.push(field);
      if (misreading !== undefined) report.misreadings.push(misreading);
    }
  }
  return [...reports.values()];
}
