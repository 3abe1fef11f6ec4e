import { createHash } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { writeFileAtomically } from '../files/durable-files.ts';
import { readTextFile } from '../files/read-text-file.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { readSettingValues, type EnvironmentVariables } from './read-values.ts';

const LINE_END = /\r\n?|\n/;
const ASSIGNMENT = /^(?:export\s+)?([A-Za-z_]\w*)\s*=\s*(.*)$/;
/** Quoted or unquoted, with an optional comment after a space. */
const VALUE = /^(?:"[^"]*"|'[^']*'|[^"'`#][^#]*|)(?:\s+#.*)?$/;

export function dataFolderOf(env: EnvironmentVariables): string {
  return resolve(readSettingValues(['TELLTALE_DEV_DIR'], env).values['TELLTALE_DEV_DIR'] ?? '.telltale');
}

export function settingsFilePath(folder: string): string {
  return resolve(folder, 'settings.env');
}

/** Adds the settings in the data folder's `settings.env`. A variable in `env` overrides both NAME and NAME_FILE. */
export function mergeSettingsFile(env: EnvironmentVariables): EnvironmentVariables {
  const isOverridden = (name: string): boolean => {
    const base = name.replace(/_FILE$/, '');
    return env[base] !== undefined || env[`${base}_FILE`] !== undefined;
  };
  const saved = Object.entries(readSettingsFile(dataFolderOf(env))).filter(([name]) => !isOverridden(name));
  return { ...env, ...Object.fromEntries(saved) };
}

/** Empty if there is no file. */
export function readSettingsFile(folder: string): EnvironmentVariables {
  const path = settingsFilePath(folder);
  if (!existsSync(path)) return {};
  const settings = {};
  // `parseEnv` reports no errors: validate and parse each line.
  const lines = readTextFile(path).split(LINE_END);
  for (const [index, text] of lines.entries()) {
    const line = text.trim();
    if (line === '' || line.startsWith('#')) continue;
    const [, name, value = ''] = ASSIGNMENT.exec(line) ?? [];
    const error = validateAssignment(name, value);
    if (error !== undefined) throw new CommandFailure(`${path}, line ${index + 1}: ${error}`);
    Object.assign(settings, parseEnv(`${name}=${value}\n`));
  }
  return settings;
}

/** Sets or removes one setting, and keeps the file's other lines. */
export async function saveSetting(folder: string, name: string, value: string | undefined): Promise<void> {
  const path = settingsFilePath(folder);
  const exists = existsSync(path);
  const lines = exists ? readTextFile(path).trimEnd().split(LINE_END) : [];
  const kept = lines.filter((line) => ASSIGNMENT.exec(line.trim())?.[1]?.replace(/_FILE$/, '') !== name);
  const added = value === undefined ? [] : [`${name}=${value}`];
  // The file may be a link to one that the user keeps elsewhere.
  await writeFileAtomically(exists ? realpathSync(path) : path, `${[...kept, ...added].join('\n')}\n`);
}

/** Changes when a setting in the file does; comments do not count. */
export function hashSettingsFile(folder: string): string {
  return createHash('sha256')
    .update(JSON.stringify(readSettingsFile(folder)))
    .digest('hex');
}

function validateAssignment(name: string | undefined, value: string): string | undefined {
  if (name === undefined) return 'expected NAME=value';
  if (name.startsWith('TELLTALE_DEV_DIR')) return `${name} locates this file, so set it in the environment`;
  return VALUE.test(value) ? undefined : `close the quotes around ${name} on the same line, and quote a value with #`;
}
