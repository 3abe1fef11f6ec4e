/** Reads JSON Lines, or a JSON array, of records with Telltale's own fields. */
import { findDuplicateJsonKey } from '../../../../core/telemetry/json-duplicate-keys.ts';
import { parseJsonText } from '../../../../core/text/parse-json-text.ts';
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';
import { invalidReading, type FilePlaces } from './decisions.ts';
import { readOwnFormat, type OwnRecord } from './own-format.ts';
import type { ReadingContext } from './reading-context.ts';
import type { ReadingList } from './reading-list.ts';
import type { TextSource } from './text-source.ts';

const JSON_EXAMPLE = '{"device": "dev-1", "metric": "temperature", "time": "2026-11-22T10:00:00Z", "value": 21.5}';
const LINE_END = /\r\n|\n|\r/;

export function readJsonLines(context: ReadingContext): ReadingList {
  const places = { file: context.source.file, noun: 'line', example: JSON_EXAMPLE } as const;
  return readOwnFormat(context, places, () => recordsOfLines(context.source, places));
}

export function readJsonArray(context: ReadingContext): ReadingList {
  const { source } = context;
  const places = { file: source.file, noun: 'reading', example: JSON_EXAMPLE } as const;
  const list = parseJson([...source.chunks()].join(''), (problem) => {
    return new CommandFailure(`${source.file}: invalid reading. It should look like ${JSON_EXAMPLE}\n  ${problem}`);
  });
  const records = [list].flat().map((each: unknown, index) => toRecord(each, places, index + 1));
  return readOwnFormat(context, places, () => records);
}

function* recordsOfLines(source: TextSource, places: FilePlaces): Generator<OwnRecord> {
  let linesBefore = 0;
  for (const chunk of source.chunks()) {
    const lines = chunk.split(LINE_END);
    for (const [index, text] of lines.entries()) {
      if (text.trim() === '') continue;
      const at = linesBefore + index + 1;
      const value = parseJson(text, (problem) => invalidReading(places, at, problem));
      yield toRecord(value, places, at);
    }
    linesBefore += lines.length - 1;
  }
}

function parseJson(text: string, failure: (problem: string) => CommandFailure): unknown {
  const json = parseJsonText(text.trim());
  if (!json.ok) throw failure(json.error);
  const repeated = findDuplicateJsonKey(text);
  if (repeated !== undefined) throw failure(`"${repeated}" appears twice`);
  return json.value;
}

function toRecord(value: unknown, places: FilePlaces, at: number): OwnRecord {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw invalidReading(places, at);
  return { at, fields: { ...value } };
}
