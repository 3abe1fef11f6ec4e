import type { Command } from 'commander';

export interface CommandNode {
  /** Space-separated subcommand path after `telltale`; empty for the root command. */
  readonly path: string;
  readonly subcommands: readonly CompletionCandidate[];
  readonly options: readonly OptionCompletion[];
  /** Allowed values of the command's positional arguments, if they are an enumeration. */
  readonly choices: readonly string[];
  readonly takesFile: boolean;
}

export interface CompletionCandidate {
  readonly name: string;
  readonly description: string;
}

export interface OptionCompletion extends CompletionCandidate {
  readonly value: 'none' | 'file' | 'other';
}

/** Matches the placeholders of arguments and option values that take a file path. */
const FILE = /[<[](?:file|folder|manifest)(?:\.\.\.)?[>\]]/;

export function flattenCommandTree(command: Command, path = ''): readonly CommandNode[] {
  const help: OptionCompletion = { name: '--help', description: 'show help', value: 'none' };
  const node: CommandNode = {
    path,
    subcommands: command.commands.map((each) => ({ name: each.name(), description: each.description() })),
    options: [
      ...command.options.map(({ long, short, flags, description, required, optional }) => ({
        name: long ?? short ?? '',
        description,
        value: FILE.test(flags) ? ('file' as const) : required || optional ? ('other' as const) : ('none' as const),
      })),
      help,
    ],
    choices: command.registeredArguments.flatMap(({ argChoices }) => argChoices ?? []),
    takesFile: command.registeredArguments.some((argument) => FILE.test(`<${argument.name()}>`)),
  };
  const descendants = command.commands.flatMap((each) => flattenCommandTree(each, `${path} ${each.name()}`.trim()));
  return [node, ...descendants];
}

/** A bash or zsh `case` pattern that matches every subcommand path. */
export function subcommandCasePattern(nodes: readonly CommandNode[]): string {
  const paths = nodes.flatMap(({ path }) => (path === '' ? [] : [`' ${path}'`]));
  return `      ${paths.join(' | \\\n      ')})\n`;
}
