import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';

export function addSecretCommands(program: Command): void {
  const secrets = addCommandGroup(program, 'secrets', 'manage encryption of stored secrets');
  addCommand(secrets, {
    usage: 'rotate',
    description: 're-encrypt all secrets with the newest key in the key ring, without downtime',
    examples: ['secrets rotate'],
  }).action(async (options: OutputOptions) => (await import('./rotate-secrets.ts')).rotateSecrets(options));
}
