import { readTextFile } from '../files/read-text-file.ts';

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

export interface SettingValues {
  readonly values: Readonly<Record<string, string>>;
  readonly problems: readonly string[];
}

/** Settings that list one item per line. In any other setting, a second line is an error. */
const MULTILINE: ReadonlySet<string> = new Set(['TELLTALE_API_KEY_RING']);

/** Reads the named settings from the environment or from their `NAME_FILE` files. An empty value counts as unset. */
export function readSettingValues(names: readonly string[], given: EnvironmentVariables): SettingValues {
  const environment = withTrimmedNames(given);
  const values: Record<string, string> = {};
  const problems: string[] = [];
  for (const name of names) {
    const value = readValue(name, environment, problems);
    if (value === '') continue;
    if (/[\r\n]/.test(value) && !MULTILINE.has(name))
      problems.push(`${name}: it has several lines, but must be a single line`);
    else values[name] = value;
  }
  return { values, problems };
}

/** Trims variable names: an env file with a byte order mark prepends it to the first name. */
export function withTrimmedNames(environment: EnvironmentVariables): EnvironmentVariables {
  return Object.fromEntries(Object.entries(environment).map(([name, value]) => [name.trim(), value]));
}

function readValue(name: string, environment: EnvironmentVariables, problems: string[]): string {
  const direct = environment[name];
  const file = cleanValue(environment[`${name}_FILE`] ?? '');
  if (file === '') return cleanValue(direct ?? '');
  if (direct !== undefined) problems.push(`${name} and ${name}_FILE are both set; keep one`);
  try {
    return cleanValue(readTextFile(file));
  } catch (error) {
    problems.push(`${name}_FILE: ${error instanceof Error ? error.message : String(error)}`);
    return '';
  }
}

/** Strips the CRLF, byte order marks, spaces and surrounding quotes that env file loaders often leave in values. */
function cleanValue(text: string): string {
  const trimmed = text.trim();
  return (/^(["'])(.*)\1$/s.exec(trimmed)?.[2] ?? trimmed).trim();
}
