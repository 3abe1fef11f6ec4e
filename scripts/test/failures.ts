import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';
import { z } from 'zod';

/** `dataFault` has the words that report lost or doubled data. */
const failureSchema = z.strictObject({ file: z.string(), dataFault: z.string().optional() });
export type Failure = z.output<typeof failureSchema>;

/** In the name of a test, or in the first line of its error. */
const DATA_FAULT_WORDS =
  /\b(los[et]|loses|losing|loss|doubled?|doubles|duplicate[ds]?|twice|(exactly|only|stored) once)\b/i;
/** The message with which the audits of stored data fail. */
export const DATA_FAULT = 'Data is lost, doubled or altered';
/** That message, or a count in a comparison. These count at any depth of an error, because a failed disposal wraps it. */
const DATA_FAULT_REPORT = new RegExp(`${DATA_FAULT}|\\b(lost|duplicates|altered): [1-9]`);

export const failuresPath = (folder: string): string => join(folder, 'failures.jsonl');
/** Exists if a process has failed outside its test files, so that no rerun can clear it. */
export const processFailurePath = (folder: string): string => join(folder, 'process-failed');

export function readFailures(folder: string): readonly Failure[] {
  const path = failuresPath(folder);
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  return lines.map((line) => failureSchema.parse(JSON.parse(line)));
}

/** A reporter for Node's test runner, which writes each failure with its file. Every file runs as a suite named after it. */
export default async function* recordFailures(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  let file = '';
  for await (const { type, data } of events) {
    if (type === 'test:start' && data.nesting === 0) file = data.name;
    if (type !== 'test:fail') continue;
    const { error } = data.details;
    const [firstLine] = error.message.split('\n');
    const [dataFault] =
      DATA_FAULT_REPORT.exec(inspect(error, { depth: null, showHidden: true })) ??
      DATA_FAULT_WORDS.exec(`${data.name} ${firstLine}`) ??
      [];
    yield `${JSON.stringify({ file, dataFault } satisfies Failure)}\n`;
  }
}
