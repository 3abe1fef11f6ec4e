import { findDuplicateJsonKey } from '../../core/telemetry/json-duplicate-keys.ts';
import { parseJsonText } from '../../core/text/parse-json-text.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { readTextFile } from './read-text-file.ts';

/** Reads a user-supplied JSON file. Rejects duplicate fields, because parsers disagree on which one wins. */
export function readJsonFile(path: string): unknown {
  const text = readTextFile(path);
  const json = parseJsonText(text);
  if (!json.ok) throw new CommandFailure(`${path} is not valid JSON: ${json.error}`);
  const repeated = findDuplicateJsonKey(text);
  if (repeated !== undefined) {
    throw new CommandFailure(`${path} has the member ${JSON.stringify(repeated)} twice in one object: keep one`);
  }
  return json.value;
}
