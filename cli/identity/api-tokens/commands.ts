import type { Command } from 'commander';
import { collectRepeatedOption, addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { addApiToken } from './api-tokens.ts';

export function addApiTokenCommands(program: Command): void {
  const tokens = addCommandGroup(program, 'machine-tokens', 'manage API tokens').alias('api-tokens');
  addCommand(tokens, {
    usage: 'list',
    description: 'list API tokens with their scopes and last use',
    examples: ['machine-tokens list'],
  }).action(async (options: OutputOptions) => (await import('./api-tokens.ts')).printApiTokens(options));
  addCommand(tokens, {
    usage: 'add <name>',
    description: 'create an API token and print it; it is not shown again',
    examples: ['machine-tokens add scada-export --account maria --scope read --ttl 90d'],
  })
    .requiredOption('--account <handle>', 'owning account, whose permissions the token cannot exceed')
    .option('--scope <scope>', 'read, operate or administer', 'read')
    .option(
      '--zone <id>',
      'limit the token to a site or zone; repeatable (default: the zones of the account)',
      collectRepeatedOption,
    )
    .option('--ttl <duration>', 'how long it is valid, such as 90d (default: until you revoke it)')
    .action(async (name: string, options: Parameters<typeof addApiToken>[1]) =>
      (await import('./api-tokens.ts')).addApiToken(name, options),
    );
  addCommand(tokens, {
    usage: 'revoke <id>',
    description: 'revoke a token; its id is the part between the underscores',
    examples: ['machine-tokens revoke 4fzK0dXyAb12'],
  }).action(async (id: string, options: OutputOptions) =>
    (await import('./api-tokens.ts')).revokeApiToken(id, options),
  );
}
