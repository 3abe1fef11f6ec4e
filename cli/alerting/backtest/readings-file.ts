import type { RunDevice, RunPack } from '../../../core/detection/engine/detection-run.ts';
import { POSITION_METRIC, type NumericReading } from '../../../core/detection/engine/reading-evaluation.ts';
import { parseDeviceId } from '../../../core/identity/ids.ts';
import { findDuplicateJsonKey } from '../../../core/telemetry/json-duplicate-keys.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import { primaryUnitOf } from '../../../core/telemetry/units.ts';
import { parseJsonText } from '../../../core/text/parse-json-text.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { TableNumberParser } from '../../../core/text/decimal-comma.ts';
import { parseTable } from '../../../core/text/parse-table.ts';
import { MEMBERS, ReadingFields, textOf } from './reading-fields.ts';

/** What somebody has written down as one reading. */
interface Written {
  /** What is said before the reason when it is none: where it is, and what it should look like. */
  readonly refusal: string;
  /** By the names of their members or columns. */
  readonly members: ReadonlyMap<string, unknown>;
}

const JSON_EXAMPLE = '{"device": "dev-1", "metric": "temperature", "time": "2026-11-22T10:00:00Z", "value": 21.5}';
const TABLE_EXAMPLE = 'dev-1,temperature,2026-11-22T10:00:00Z,21.5 below device,metric,time,value';

/**
 * Readings that somebody has written down: JSON objects, one a line or in a list, or a table with a line of names (CSV). Each is taken as if it
 * had come at its own time. A line without a value is a gap, and is left out.
 */
export function parseReadingsFile(text: string, file: string): readonly RunPack[] {
  const written = /^\s*[{[]/.test(text) ? parseObjects(text, file) : parseRows(text, file);
  const comma = new TableNumberParser(
    written.flatMap(({ members }) => ['value', 'lat', 'lon'].map((name) => textOf(members.get(name)))),
  );
  return written
    .flatMap(({ refusal, members }) => readingOf(new ReadingFields(members, refusal, comma)) ?? [])
    .sort((a, b) => a.timeUs - b.timeUs)
    .map((reading) => ({ device: reading.device, arrivedUs: reading.timeUs, readings: [reading] }));
}

/** Devices of which nothing is known but what they sent. */
export function strangersOf(packs: readonly RunPack[]): readonly RunDevice[] {
  return [...new Set(packs.map(({ device }) => device))].map((device) => ({
    device,
    site: null,
    owner: null,
    position: undefined,
    status: 'Actual',
    tags: [],
    zones: [],
  }));
}

function parseObjects(text: string, file: string): readonly Written[] {
  if (text.trimStart().startsWith('[')) {
    const list = parseObject(text, refusalOf(file, JSON_EXAMPLE));
    if (Array.isArray(list)) {
      return list.map((each, index) => writtenOf(each, refusalOf(`${file}, reading ${index + 1}`, JSON_EXAMPLE)));
    }
  }
  return text.split(/\r\n|\n|\r/).flatMap((line, index) => {
    if (line.trim() === '') return [];
    const refusal = refusalOf(`${file}, line ${index + 1}`, JSON_EXAMPLE);
    return [writtenOf(parseObject(line, refusal), refusal)];
  });
}

function refusalOf(where: string, example: string): string {
  return `${where}: no reading. It should look like ${example}`;
}

function parseObject(text: string, refusal: string): unknown {
  const json = parseJsonText(text.trim());
  if (!json.ok) throw new CommandFailure(`${refusal}\n  ${json.error}`);
  const repeated = findDuplicateJsonKey(text);
  if (repeated !== undefined) throw new CommandFailure(`${refusal}\n  "${repeated}" is there twice`);
  return json.value;
}

function writtenOf(input: unknown, refusal: string): Written {
  if (typeof input !== 'object' || input === null || Array.isArray(input)) throw new CommandFailure(refusal);
  return { refusal, members: new Map(Object.entries(input)) };
}

function parseRows(text: string, file: string): readonly Written[] {
  const [head, ...rows] = parseTable(text);
  const names = head?.cells.map((name) => name.toLowerCase()) ?? [];
  if (head === undefined || !names.includes('device') || !names.includes('time')) {
    throw new CommandFailure(
      `${refusalOf(`${file}, line ${head?.line ?? 1}`, JSON_EXAMPLE)}\n  or be a table that begins with the line device,metric,time,value`,
    );
  }
  return rows.flatMap(({ line, cells }) => {
    const members = new Map(
      cells.map((cell, index) => [names[index] ?? '', cell] as const).filter(([name]) => isOurs(name)),
    );
    return [...members.values()].every((cell) => cell === '')
      ? []
      : [{ refusal: refusalOf(`${file}, line ${line}`, TABLE_EXAMPLE), members }];
  });
}

/** Tables have columns for others too; one that is nearly ours, such as "units", is a mistake. */
function isOurs(column: string): boolean {
  return MEMBERS.some((member) => column.startsWith(member));
}

/** Undefined for a gap. */
function readingOf(fields: ReadingFields): NumericReading | undefined {
  const [device, timeUs] = [fields.text('device'), fields.timeUs()];
  if (parseDeviceId(device) === undefined) fields.refuse('device', 'is no id that a device can have');
  if (!fields.isEmpty('lat') || !fields.isEmpty('lon')) {
    if (!fields.isEmpty('value')) fields.refuse('value', 'is in one reading with lat and lon: give each its own');
    const position = { lat: fields.degrees('lat'), lon: fields.degrees('lon') };
    return { device, timeUs, metric: POSITION_METRIC, value: 0, position };
  }
  const metric = fields.text('metric');
  if (parseMetricName(metric) === undefined) fields.refuse('metric', 'is no name that a metric can have');
  if (fields.isGap('value')) return undefined;
  const value = fields.number('value');
  if (fields.isEmpty('unit')) return { device, timeUs, metric, value };
  const unit = primaryUnitOf(fields.text('unit'));
  if (unit === undefined) return fields.refuse('unit', 'is no unit of SenML, such as Cel, %RH, hPa or km/h');
  return { device, timeUs, metric, value: unit.toPrimary(value), unit: unit.unit };
}
