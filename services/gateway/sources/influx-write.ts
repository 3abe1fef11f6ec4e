/** Turns the points of an InfluxDB write request into each device's values. */
import { nameCollectorPoint } from './collector-lines.ts';
import { isWritePath, type DeviceMisreading, type DropReason } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { chooseNames, type FormerPoint } from './former-lines.ts';
import { nameEntityPoint } from './home-assistant-lines.ts';
import { parseLines, precisionOf, withUnreadFields, type ParsedLine, type Point } from './line-protocol.ts';
import { DEVICE_TAGS, nameAnyPoint, type NamedPoint } from './line-series.ts';
import { readPlainFields } from './plain-fields.ts';
import { explainIgnoredPoint, isRtl433Point, readRtl433Point } from './rtl-433-lines.ts';
import { ignoreMetadata } from './rtl-433.ts';
import { MAX_LINES, MAX_VALUES } from './size-limits.ts';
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
import { explainUnreadFormat } from './unread-formats.ts';
import { UnreadValue } from './unread-value.ts';

const SOURCE = 'line-protocol';
const TOO_LARGE = `A request has at most ${MAX_LINES} lines and ${MAX_VALUES} values. Send smaller batches.`;
/** A value takes 1 kB on its way to a reading, so a batch passes in slices. Each counts like a request of its own. */
const SLICE_VALUES = 5000;
const TOO_WIDE = `only its first ${SLICE_VALUES} fields are read`;
const NO_DEVICE = 'no tag names the device. Add the tag device, host or entity_id';
const MAX_NAMED_LINES = 5;
/** The reason for a bad value takes 350 bytes, so those of further lines share one. */
const MAX_EXPLAINED_LINES = 1000;
const FURTHER_BAD_VALUE = new UnreadValue('malformed', `The batch has over ${MAX_EXPLAINED_LINES} bad lines.`);
/** A timestamp that is read in too fine a unit falls into 1970. */
const MIN_TIME_S = 365 * 86_400;
const BEFORE_1971 =
  'the timestamp is before 1971. Set the parameter "precision" to its unit, such as s, and check the clock';

interface CheckedLine {
  readonly point?: Point;
  readonly hardwareId?: string;
  readonly error?: string | undefined;
}

interface GrowingReport extends DeviceReport {
  name?: string;
  readonly values: SourceValue[];
  readonly skipped: SkippedField[];
  readonly misreadings: DeviceMisreading[];
}

export const decodeInfluxWrite: Source = (message, context) => {
  const { path, text, at } = message;
  if (!isWritePath(path)) return undefined;
  const unreadFormat = explainUnreadFormat(message);
  if (unreadFormat !== undefined) return dropMessage(SOURCE, 'malformed', unreadFormat);
  const precision = precisionOf(path);
  if (typeof precision === 'object') {
    const reason = `The precision ${quote(precision.unknown)} is unknown. Use ns, us, ms, s, m or h.`;
    return dropMessage(SOURCE, 'malformed', reason);
  }
  return decodePoints(parseLines(text, precision), at, context);
};

export function decodePoints(parsedLines: Iterable<ParsedLine>, at: number, context: SourceContext): SourceResult {
  const points: Point[] = [];
  const hardwareIds = new Set<string>();
  const dropped: DropReason[] = [];
  let badLines = 0;
  let values = 0;
  let lines = 0;
  for (const parsed of parsedLines) {
    values += parsed.point?.fields.size ?? 0;
    if ((lines += 1) > MAX_LINES || values > MAX_VALUES) return dropMessage(SOURCE, 'too_large', TOO_LARGE);
    const ignored = parsed.point && explainIgnoredPoint(parsed.point);
    if (ignored !== undefined) {
      dropped.push({ code: 'not_a_reading', message: ignored });
      continue;
    }
    const { point, hardwareId, error } = checkLine(parsed, context);
    if (point !== undefined) points.push(badLines < MAX_EXPLAINED_LINES ? point : withSharedReason(point));
    if (hardwareId !== undefined) hardwareIds.add(hardwareId);
    if (error === undefined || (badLines += 1) > MAX_NAMED_LINES) continue;
    const device = hardwareId && context.idOf(hardwareId);
    dropped.push({ code: 'malformed', message: `Line ${parsed.line}: ${error}.`, device });
  }
  if (badLines > MAX_NAMED_LINES) dropped.push({ code: 'malformed', message: `${badLines} lines are bad in all.` });
  // Rules skip a reading that is older than the one before it.
  points.sort((one, other) => (one.time ?? at) - (other.time ?? at));
  const reports = [...hardwareIds].map((hardwareId) => ({ hardwareId }));
  return { source: SOURCE, reports, batch: readInSlices(points, context), dropped, ignores: ignoreMetadata };
}

/** A bad line that names its device keeps its point, so that the loss of each field is reported under its metric. */
function checkLine({ line, point, error }: ParsedLine, context: SourceContext): CheckedLine {
  if (point === undefined) return { error };
  const { measurement, tags, fields, time } = point;
  if (fields.size > SLICE_VALUES) {
    const narrowed = { ...point, fields: new Map([...fields].slice(0, SLICE_VALUES)) };
    return checkLine({ line, point: narrowed, error: TOO_WIDE }, context);
  }
  const isEvent = isRtl433Point(point);
  const { hardwareId } = (isEvent ? readRtl433Point(point, context) : namePoint(point)) ?? {};
  if (hardwareId === undefined) return { error: error ?? NO_DEVICE };
  if ([measurement, ...tags.values(), ...fields.keys()].some((name) => name.includes('\uFFFD')))
    return { error: error ?? 'a name is not UTF-8 text' };
  if (fields.size === 0) return { error };
  if (isEvent || time === undefined || time >= MIN_TIME_S) return { point, hardwareId, error };
  return { point: withUnreadFields(point, line, BEFORE_1971), hardwareId, error: BEFORE_1971 };
}

function withSharedReason(point: Point): Point {
  const fields = new Map(point.fields);
  for (const [name, value] of fields) if (value instanceof UnreadValue) fields.set(name, FURTHER_BAD_VALUE);
  return { ...point, fields };
}

/** The first of the tags that name any sender's device. */
const deviceTagOf = ({ tags }: Point): string | undefined => DEVICE_TAGS.find((key) => tags.has(key));

function namePoint(point: Point): NamedPoint | undefined {
  const deviceTag = deviceTagOf(point);
  const named = nameEntityPoint(point) ?? nameCollectorPoint(point);
  return named ?? (deviceTag === undefined ? undefined : nameAnyPoint(point, deviceTag));
}

/** Empties `points`, so that each can be collected once it is read. */
function* readInSlices(points: Point[], context: SourceContext): Generator<DeviceReport> {
  const reports = new Map<string, GrowingReport>();
  let values = 0;
  for (let point = points.shift(); point !== undefined; point = points.shift()) {
    if (isRtl433Point(point)) yield readRtl433Point(point, context);
    else addPoint(reports, point, context);
    values += point.fields.size;
    if (values < SLICE_VALUES && points.length > 0) continue;
    yield* reports.values();
    reports.clear();
    values = 0;
  }
}

function addPoint(reports: Map<string, GrowingReport>, point: Point, context: SourceContext): void {
  const { time, tags } = point;
  const deviceTag = deviceTagOf(point);
  const named = namePoint(point);
  if (named === undefined) return;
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
