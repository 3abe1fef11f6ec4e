import type { CommandRun } from '../command-line.ts';

/** What a script can rely on after a command line. */
export interface CommandResult {
  readonly line: string;
  /** Null where it depends on the machine. */
  readonly code: number | null;
  /** The paths of the fields in the printed JSON, or the columns of the printed CSV. */
  readonly fields: readonly string[];
}

const CSV_HEADER = /^\uFEFF?(\w+(?:[,;]\w+)+)\r?$/m;

export function toCommandResult(line: string, { code, stdout }: CommandRun): CommandResult {
  const isJson = line.includes(' --json') && stdout !== '';
  const printed = isJson ? listPaths(JSON.parse(stdout)) : (CSV_HEADER.exec(stdout)?.[1]?.split(/[,;]/) ?? []);
  const fields = [...new Set(printed)];
  // Whether the doctor finds something to fix depends on the machine, such as on its free space.
  if (line.startsWith('doctor ')) return { line, code: null, fields: fields.filter((path) => path !== 'checks.fix') };
  return { line, code, fields };
}

function listPaths(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listPaths);
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, field]) => [key, ...listPaths(field).map((inner) => `${key}.${inner}`)]);
}

/** Lists changed exit codes and lost fields. New fields are allowed. */
export function compareCommands(recorded: readonly CommandResult[], current: readonly CommandResult[]): string[] {
  return recorded.flatMap(({ line, code, fields }, index) => {
    const [place, now] = [`line ${index + 1}, ${line}`, current[index]];
    if (now?.line !== line) return [`${place}: not run`];
    if (now.code !== code) return [`${place}: exit code ${code} became ${now.code}`];
    return fields.filter((field) => !now.fields.includes(field)).map((field) => `${place}: ${field} removed`);
  });
}
