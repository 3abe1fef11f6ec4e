import type { Command } from 'commander';

export interface CommandSpec {
  /** Command name and arguments, such as `show <device>`. */
  readonly usage: string;
  readonly description: string;
  /** Example invocations for the help text, without the leading `telltale`. */
  readonly examples: readonly string[];
  /** Whether the group runs this command when no subcommand is given. */
  readonly isDefault?: boolean;
  readonly aliases?: readonly string[];
}

export function addCommand(
  parent: Command,
  { usage, description, examples, isDefault = false, aliases = [] }: CommandSpec,
): Command {
  return parent
    .command(usage, { isDefault })
    .aliases([...aliases])
    .description(description)
    .option('--json', 'print the result as JSON', false)
    .addHelpText('after', `\nExamples:\n${examples.map((example) => `  telltale ${example}\n`).join('')}`);
}

export function addCommandGroup(parent: Command, name: string, description: string): Command {
  return parent.command(name).description(description);
}

export const collectRepeatedOption = (value: string, previous: readonly string[] = []): readonly string[] => [
  ...previous,
  value,
];
