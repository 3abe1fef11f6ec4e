import type { Command } from 'commander';
import { addCommand, addGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/tell.ts';
import type { addMachineToken } from './change-machine-tokens.ts';

const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];

export function addMachineTokenCommands(program: Command): void {
  const tokens = addGroup(program, 'machine-tokens', 'tokens for programs that use the API');
  addCommand(tokens, {
    usage: 'list',
    description: 'list machine tokens, what they may do, and when they were last used',
    examples: ['machine-tokens list'],
  }).action(async (options: OutputOptions) => (await import('./list-machine-tokens.ts')).listMachineTokens(options));
  addCommand(tokens, {
    usage: 'add <name>',
    description: 'print a token for a program; it is not shown again',
    examples: ['machine-tokens add scada-export --account maria --scope read --ttl 90d'],
  })
    .requiredOption('--account <handle>', 'account whose rights it can never exceed')
    .option('--scope <scope>', 'read, operate or administer', 'read')
    .option('--zone <id>', 'a zone that it may see; repeat for more (default: the zones of the account)', collect)
    .option('--ttl <duration>', 'how long it is valid, such as 90d (default: until you revoke it)')
    .action(async (name: string, options: Parameters<typeof addMachineToken>[1]) =>
      (await import('./change-machine-tokens.ts')).addMachineToken(name, options),
    );
  addCommand(tokens, {
    usage: 'revoke <id>',
    description: 'revoke a token; its id is the part between the underscores',
    examples: ['machine-tokens revoke 4fzK0dXyAb12'],
  }).action(async (id: string, options: OutputOptions) =>
    (await import('./change-machine-tokens.ts')).revokeMachineToken(id, options),
  );
}
