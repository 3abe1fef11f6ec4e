import { readTextFile } from '../files/read-text-file.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface SettingValues {
  readonly values: Readonly<Record<string, string>>;
  readonly problems: readonly string[];
}

/** Settings that list one item per line. In any other, a second line is a mistake. */
const MULTILINE: ReadonlySet<string> = new Set(['TELLTALE_API_KEY_RING']);

/** What the environment says of these names, in itself or in files that `NAME_FILE` names. An empty value is none. */
export function readValues(names: readonly string[], given: Environment): SettingValues {
  const environment = withCleanNames(given);
  const values: Record<string, string> = {};
  const problems: string[] = [];
  for (const name of names) {
    const value = readValue(name, environment, problems);
    if (value === '') continue;
    if (/[\r\n]/.test(value) && !MULTILINE.has(name))
      problems.push(`${name}: it has several lines, and a setting is one`);
    else values[name] = value;
  }
  return { values, problems };
}

/** A file of settings that begins with a byte order mark gives it to its first name. */
export function withCleanNames(environment: Environment): Environment {
  return Object.fromEntries(Object.entries(environment).map(([name, value]) => [name.trim(), value]));
}

function readValue(name: string, environment: Environment, problems: string[]): string {
  const own = environment[name];
  const file = cleanValue(environment[`${name}_FILE`] ?? '');
  if (file === '') return cleanValue(own ?? '');
  if (own !== undefined) problems.push(`${name} and ${name}_FILE are both set; keep one`);
  try {
    return cleanValue(readTextFile(file));
  } catch (error) {
    problems.push(`${name}_FILE: ${error instanceof Error ? error.message : String(error)}`);
    return '';
  }
}

/**
 * The value alone: what reads files of settings often leaves line ends of Windows, byte order marks, spaces and the quotes around a value
 * where they are.
 */
function cleanValue(text: string): string {
  const trimmed = text.trim();
  return (/^(["'])(.*)\1$/s.exec(trimmed)?.[2] ?? trimmed).trim();
}
