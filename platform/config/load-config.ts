import { z } from 'zod';
import { editDistance } from '../../core/text/closest-word.ts';
import { explainSettingIssue } from './explain-issue.ts';
import { readSettingValues, withTrimmedNames, type EnvironmentVariables } from './read-values.ts';

/** Lists all configuration problems at once; `main` prints it and exits. */
export class ConfigError extends Error {
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(`The configuration has ${problems.length} problem(s):\n${problems.map((line) => `  - ${line}`).join('\n')}`);
    this.name = 'ConfigError';
    this.problems = problems;
  }
}

/** Checks by name rather than `instanceof`, because each bundle has its own copy of the class. */
export function isConfigError(error: unknown): error is ConfigError {
  return error instanceof Error && error.name === 'ConfigError' && 'problems' in error;
}

const OUR_PREFIX = 'TELLTALE_';

export interface ConfigSchema<Shape extends z.core.$ZodLooseShape> {
  readonly shape: Shape;
  /** Prefixes of variables that belong to other components in the same environment. */
  readonly foreignPrefixes: readonly string[];
}

/**
 * Loads and validates settings. `NAME_FILE` names a file with the value of NAME. An unknown `TELLTALE_` variable is an
 * error, so that a misspelt setting is not silently ignored.
 */
export function loadConfig<Shape extends z.core.$ZodLooseShape>(
  { shape, foreignPrefixes }: ConfigSchema<Shape>,
  environment: EnvironmentVariables,
): z.infer<z.ZodObject<Shape>> {
  const names = Object.keys(shape);
  const { values, problems: readProblems } = readSettingValues(names, environment);
  const problems = [...unknownNames(environment, names, foreignPrefixes), ...readProblems];
  const parsed = z.object(shape).safeParse(values);
  if (!parsed.success) {
    const readable = parsed.error.issues.filter(
      ({ path: [name] }) => !readProblems.some((line) => line.startsWith(String(name))),
    );
    problems.push(...readable.map((issue) => explainSettingIssue(issue, values)));
  }
  if (!parsed.success || problems.length > 0) throw new ConfigError(problems);
  return parsed.data;
}

function unknownNames(
  environment: EnvironmentVariables,
  known: readonly string[],
  foreign: readonly string[],
): string[] {
  return Object.keys(withTrimmedNames(environment))
    .filter((name) => name.startsWith(OUR_PREFIX))
    .filter((name) => !foreign.some((prefix) => name.startsWith(prefix)))
    .filter((name) => !known.includes(name.replace(/_FILE$/, '')))
    .map((name) => `${name}: no such setting${suggestion(name, known)}`);
}

function suggestion(name: string, known: readonly string[]): string {
  const best = known
    .map((candidate) => ({ candidate, distance: editDistance(name, candidate) }))
    .sort((a, b) => a.distance - b.distance)[0];
  return best !== undefined && best.distance <= 4 ? `; did you mean ${best.candidate}?` : '';
}
