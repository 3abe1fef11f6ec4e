import type { Command } from 'commander';
import { addCommand, addGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/tell.ts';

export function addSecretCommands(program: Command): void {
  const secrets = addGroup(program, 'secrets', 'encrypted data in the database');
  addCommand(secrets, {
    usage: 'rotate',
    description: 'encrypt everything again with the newest key of the key ring, while the platform runs',
    examples: ['secrets rotate'],
  }).action(async (options: OutputOptions) => (await import('./rotate-secrets.ts')).rotateSecrets(options));
}
