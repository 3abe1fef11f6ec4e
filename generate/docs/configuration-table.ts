import type { z } from 'zod';
import { commandLineSettings } from '../../platform/config/fragments.ts';
import { configurations } from '../../services/configurations.ts';
import { stackSettingsShape } from '../../runtime/settings/settings.ts';

const DEV_PREFIX = 'TELLTALE_DEV_';

const TABLE_HEAD = ['| variable | part | default | meaning |', '| --- | --- | --- | --- |'];
const BEGIN = '<!-- Written by "npm run docs:configuration" from the schemas. -->';
const END = '<!-- Until here. -->';

export interface SettingDescription {
  readonly name: string;
  /** The services that read the setting, or `all`. */
  readonly part: string;
  /** The default, as a constant or a description; undefined if there is none. */
  readonly byDefault: { readonly text: string; readonly constant: boolean } | undefined;
  readonly meaning: string | undefined;
}

/** Lists all settings in schema order: common ones, then per service, the command line and `npm start`. */
export function listSettingDescriptions(): readonly SettingDescription[] {
  const names = new Set(configurations.flatMap((each) => Object.keys(each.settings)));
  const settings = [...names].map((name) => {
    const readers = configurations.filter((each) => name in each.settings);
    const part = readers.length === configurations.length ? 'all' : readers.map((each) => each.name).join(', ');
    return describe(name, part, readers[0]?.settings[name]);
  });
  const dev = Object.entries(stackSettingsShape)
    .filter(([name]) => name.startsWith(DEV_PREFIX))
    .map(([name, schema]) => describe(name, '`npm start`', schema));
  const commandLine = Object.entries(commandLineSettings).map(([name, schema]) => describe(name, '`telltale`', schema));
  return [
    ...settings.filter(({ part }) => part === 'all'),
    ...settings.filter(({ part }) => part !== 'all'),
    ...commandLine,
    ...dev,
  ];
}

function describe(name: string, part: string, schema: unknown): SettingDescription {
  const type = schema as z.ZodType;
  const { description, defaultText } = type.meta() ?? {};
  const { success, data } = type.safeParse(undefined);
  return { name, part, byDefault: parseDefault(success ? defaultText : 'required', data), meaning: description };
}

function parseDefault(words: unknown, value: unknown): SettingDescription['byDefault'] {
  if (typeof words === 'string') return { text: words, constant: false };
  const isConstant = typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
  return isConstant ? { text: String(value), constant: true } : undefined;
}

function createTable(): string {
  const rows = listSettingDescriptions().map(({ name, part, byDefault, meaning }) => {
    const shown = byDefault?.constant === true ? `\`${byDefault.text}\`` : (byDefault?.text ?? '–');
    return `| \`${name}\` | ${part} | ${shown} | ${meaning ?? ''} |`;
  });
  return [...TABLE_HEAD, ...rows].join('\n');
}

export function withConfigurationTable(page: string): string {
  const begin = page.indexOf(BEGIN);
  const end = page.indexOf(END);
  if (begin < 0 || end < begin) throw new Error('the page has no place for the table of settings');
  return `${page.slice(0, begin + BEGIN.length)}\n${createTable()}\n${page.slice(end)}`;
}
