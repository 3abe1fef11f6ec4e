/** Reads the text format of the FDSN event service, and validates the events of any format. */
import type { Position } from '../geo/position.ts';
import { successResult, type Result } from '../result.ts';
import type { Origin } from '../seismology/arrival.ts';
import { classifyEventType } from './event-type.ts';
import { parseFdsnTime } from './fdsn-time.ts';
import { isPlaceholderPosition } from './placeholder-position.ts';
import { readTextTable, type TextRow } from './read-text-table.ts';
import type { EntryDefect, UnusableEntry } from './unusable-entry.ts';

export interface ListedEarthquake {
  /** Opaque: it may be a URL. */
  readonly id: string;
  readonly origin: Origin;
  readonly magnitude: number;
  readonly region: string;
  readonly isDepthAssumed?: true;
}

/** Each entry of a catalogue is in exactly one of these lists. */
export interface EventListing {
  readonly earthquakes: ListedEarthquake[];
  readonly unusable: UnusableEntry[];
  /** Known not to be earthquakes, such as blasts and deleted events. */
  readonly dismissed: { readonly id: string; readonly type: string }[];
}

type TextField = 'id' | 'type' | 'time' | 'lat' | 'lon' | 'depth' | 'magnitude' | 'region';

/** An event of any format, as text. */
export interface EventFields extends Readonly<Record<TextField, string>> {
  readonly line: number;
  readonly metresPerDepthUnit: number;
}

export const ASSUMED_DEPTH_M = 10_000;
const MAX_DEPTH_M = 800_000;
/** Outside this range, a magnitude is a placeholder such as -9 or 9.99. */
const MAGNITUDES = { min: -5, max: 9.9 };

const DECIMAL = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;
/** SCEDC writes slashes and a space. Without its seconds, a time is too coarse to match an alert. */
const ORIGIN_TIME = /^(?<year>\d{4})[-/](?<month>\d\d)[-/](?<day>\d\d)[T ](?<clock>\d\d:\d\d:\d\d.*)$/;
/** SCEDC's spelling. */
const MISSPELT_LONGITUDE = /longtitude/i;
const LINE_BREAK = /\r\n?|\n/;
const REQUIRED_COLUMNS = ['eventid', 'time', 'latitude', 'longitude', 'magnitude'];

const parseDecimal = (text: string): number => (DECIMAL.test(text) ? Number(text) : NaN);

/** Removes control characters and line breaks, because catalogue text is shown in terminals and email subjects. */
const toLine = (text: string): string =>
  text
    .replace(/[\p{Cc}\p{Cf}\p{Cs}\s]+/gu, ' ')
    .trim()
    .slice(0, 200);

function parseOriginTime(text: string): number | undefined {
  const parts = ORIGIN_TIME.exec(text)?.groups;
  return parts && parseFdsnTime(`${parts['year']}-${parts['month']}-${parts['day']}T${parts['clock']}`);
}

function parsePosition(fields: EventFields): Position | undefined {
  const lat = parseDecimal(fields.lat);
  const lon = parseDecimal(fields.lon);
  // Some catalogues count longitudes from 0° to 360°.
  const isValid = Math.abs(lat) <= 90 && Math.abs(lon) <= 360;
  if (!isValid || isPlaceholderPosition({ lat, lon })) return undefined;
  return { lat, lon: Math.abs(lon) > 180 ? lon - 360 * Math.sign(lon) : lon };
}

function parseDepthM({ depth, metresPerDepthUnit }: EventFields): number | undefined {
  const depthM = depth === '' ? ASSUMED_DEPTH_M : parseDecimal(depth) * metresPerDepthUnit;
  return Math.abs(depthM) <= MAX_DEPTH_M ? depthM : undefined;
}

/** Several catalogues write 0 until they have a magnitude. */
function parseMagnitude(text: string): number | undefined {
  const magnitude = parseDecimal(text);
  return magnitude !== 0 && magnitude >= MAGNITUDES.min && magnitude <= MAGNITUDES.max ? magnitude : undefined;
}

function parseEvent(fields: EventFields, isTypeUncertain: boolean): ListedEarthquake | UnusableEntry {
  const id = toLine(fields.id);
  const timeMs = parseOriginTime(fields.time);
  const position = parsePosition(fields);
  const depthM = parseDepthM(fields);
  const magnitude = parseMagnitude(fields.magnitude);
  const defects: EntryDefect[] = [];
  if (id === '') defects.push('id');
  if (timeMs === undefined) defects.push('time');
  if (position === undefined) defects.push('position');
  if (depthM === undefined) defects.push('depth');
  if (magnitude === undefined) defects.push('magnitude');
  if (isTypeUncertain) defects.push('type');
  const hasValues = timeMs !== undefined && position !== undefined && depthM !== undefined && magnitude !== undefined;
  if (!hasValues || defects.length > 0) return { id, defects, line: fields.line, timeMs, position, magnitude };
  const origin = { time_us: Math.round(timeMs * 1000), ...position, depth_m: depthM };
  return { id, origin, magnitude, region: toLine(fields.region), ...(fields.depth === '' && { isDepthAssumed: true }) };
}

export function collectEarthquakes(events: Iterable<EventFields>): EventListing {
  const listing: EventListing = { earthquakes: [], unusable: [], dismissed: [] };
  for (const fields of events) {
    const type = toLine(fields.type);
    const eventClass = classifyEventType(type);
    if (eventClass === 'other') {
      listing.dismissed.push({ id: toLine(fields.id), type });
      continue;
    }
    const event = parseEvent(fields, eventClass === 'uncertain');
    if ('defects' in event) listing.unusable.push(event);
    else listing.earthquakes.push(event);
  }
  return listing;
}

function toFields(row: TextRow): EventFields {
  return {
    line: row.line,
    id: row.text('eventid'),
    type: row.text('eventtype') || row.text('et'),
    time: row.text('time'),
    lat: row.text('latitude'),
    lon: row.text('longitude'),
    depth: row.text('depth/km') || row.text('depth'),
    metresPerDepthUnit: 1000,
    magnitude: row.text('magnitude'),
    region: row.text('eventlocationname'),
  };
}

/**
 * Whether the last row stops early, or is an error message that a failing service has appended. A short row that ends
 * its line and has a magnitude only omits empty fields.
 */
function endsInCutRow(text: string, rows: readonly TextRow[]): boolean {
  const last = rows.at(-1);
  if (last === undefined) return false;
  const lines = text.split(LINE_BREAK);
  const countFields = (line = ''): number => line.split('|').length;
  const inHeader = countFields(lines.find((line) => line.includes('|')));
  const previous = rows.at(-2);
  const expected = previous === undefined ? inHeader : Math.min(inHeader, countFields(lines[previous.line - 1]));
  if (countFields(lines[last.line - 1]) >= expected) return false;
  return last.line === lines.length || last.text('magnitude') === '';
}

export function readEventText(text: string): Result<EventListing, string> {
  const table = readTextTable(text.replace(MISSPELT_LONGITUDE, 'Longitude'), REQUIRED_COLUMNS);
  if (!table.ok) return table;
  const rows = table.value;
  if (!endsInCutRow(text, rows)) return successResult(collectEarthquakes(rows.map(toFields)));
  const listing = collectEarthquakes(rows.slice(0, -1).map(toFields));
  listing.unusable.push({ id: '', defects: ['rest'], line: rows.at(-1)?.line });
  return successResult(listing);
}
