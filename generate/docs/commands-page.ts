import type { Command } from 'commander';
import { createProgram } from '../../cli/program.ts';

const HEAD = `# Commands

\`telltale\` does everything that an operator does. [Get started](get-started.md#1-start-telltale) explains how to run it. \`telltale <command> --help\` shows the same as this page, which \`npm run docs:commands\` writes from the code.

- **Which platform?** The one running in this folder, or the one that \`DATABASE_URL\` and \`REDIS_URL\` name. In the second case \`send\` also
  needs \`TELLTALE_INGEST_URL\` or \`--url\`, and \`alerts tail\` needs \`TELLTALE_ALERTS_URL\` or \`--url\`.
- **\`--json\`** works with every command and prints one JSON object (\`alerts tail\` and \`devices export\`: one a line).
- **Exit codes**: 0 success, 1 rejected or failed, 2 usage error.
- **Durations** are \`90s\`, \`30m\`, \`1h\` or \`7d\`.
- **Files** may be UTF-8, or UTF-16 with a byte order mark as Windows writes them, gzipped or not.
- A command that changes devices, keys, rules or zones waits until all services have the change, provided it has \`REDIS_URL\`.
`;

/** Options that every command has. */
const COMMON = new Set(['--json', '--help']);

const cell = (text: string): string => text.replaceAll('|', String.raw`\|`);
/** Markdown would take a placeholder such as `<image>` for an HTML tag, and hide it. */
const escapePlaceholders = (text: string): string => text.replaceAll('<', '&lt;');
const sentence = (text: string): string =>
  `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?]$/.test(text) ? '' : '.'}`;

/** Extracts the examples from the help text, because Commander does not expose them. */
function findExamples(command: Command): readonly string[] {
  let help = '';
  command.configureOutput({ writeOut: (text) => (help += text) }).outputHelp();
  const [, examples = ''] = help.split('\nExamples:\n');
  return examples.split('\n').flatMap((line) => (line.startsWith('  ') ? [line.trim()] : []));
}

function describeOptions(command: Command): readonly string[] {
  const options = command.options.filter(({ long }) => !COMMON.has(long ?? ''));
  if (options.length === 0) return [];
  const rows = options.map(({ flags, description, defaultValue, defaultValueDescription }) => {
    const value: unknown = defaultValueDescription ?? defaultValue;
    const byDefault = typeof value === 'string' || typeof value === 'number' ? ` (default: ${value})` : '';
    return `| \`${cell(flags)}\` | ${cell(description)}${byDefault} |`;
  });
  return ['| option | |', '| --- | --- |', ...rows, ''];
}

function describeCommand(command: Command, path: string): readonly string[] {
  if (command.commands.length > 0)
    return command.commands.flatMap((each) => describeCommand(each, `${path} ${each.name()}`));
  const described = command.registeredArguments.map((argument) => {
    const named = `${argument.name()}${argument.variadic ? '...' : ''}`;
    return argument.required ? ` <${named}>` : ` [${named}]`;
  });
  return [
    `${path.includes(' ') ? '###' : '##'} \`${path}${described.join('')}\``,
    '',
    escapePlaceholders(sentence(command.description())),
    '',
    ...describeOptions(command),
    '```',
    ...findExamples(command),
    '```',
    '',
  ];
}

export function renderCliReferencePage(): string {
  const sections = createProgram().commands.flatMap((command) => {
    const isGroup = command.commands.length > 0;
    return [
      ...(isGroup ? [`## ${command.name()}`, '', sentence(command.description()), ''] : []),
      ...describeCommand(command, command.name()),
    ];
  });
  return `${HEAD}\n${sections.join('\n')}`;
}
