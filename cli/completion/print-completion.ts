import type { Command } from 'commander';
import { printResult, type OutputOptions } from '../output/print.ts';
import { formatBashCompletion } from './bash-completion.ts';
import { flattenCommandTree, type CommandNode } from './command-tree.ts';
import { formatFishCompletion } from './fish-completion.ts';
import type { Shell } from './shells.ts';
import { formatZshCompletion } from './zsh-completion.ts';

const FORMATS: Readonly<Record<Shell, (nodes: readonly CommandNode[]) => string>> = {
  bash: formatBashCompletion,
  zsh: formatZshCompletion,
  fish: formatFishCompletion,
};

/** Prints a completion script generated from the command definitions, so the two cannot drift apart. */
export function printCompletion(program: Command, shell: Shell, options: OutputOptions): void {
  const script = FORMATS[shell](flattenCommandTree(program));
  printResult(options, { shell, script }, script.trimEnd().split('\n'));
}
