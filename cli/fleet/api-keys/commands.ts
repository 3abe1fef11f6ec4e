import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { rotateApiKey } from './change-api-keys.ts';

export function addApiKeyCommands(program: Command): void {
  const apiKeys = addCommandGroup(
    program,
    'api-keys',
    'API keys, which identify devices before their signature is checked',
  );
  addCommand(apiKeys, {
    usage: 'rotate <device>',
    description: 'print a new API key for a device; it is not shown again',
    examples: ['api-keys rotate dev-101 --overlap 1d'],
  })
    .option('--overlap <duration>', 'how long the old API keys stay valid', '1h')
    .action(async (device: string, options: Parameters<typeof rotateApiKey>[1]) =>
      (await import('./change-api-keys.ts')).rotateApiKey(device, options),
    );
  addCommand(apiKeys, {
    usage: 'revoke <id>',
    description: 'permanently revoke an API key; its id is the part between the underscores',
    examples: ['api-keys revoke 4fzK0dXyAb12'],
  }).action(async (id: string, options: OutputOptions) =>
    (await import('./change-api-keys.ts')).revokeApiKey(id, options),
  );
}
