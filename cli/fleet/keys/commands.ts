import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { addKey, rotateKey } from './change-keys.ts';

export function addKeyCommands(program: Command): void {
  const keys = addCommandGroup(program, 'keys', 'manage device signing keys (P-256)');
  const withNewKey = (command: Command): Command =>
    command
      .requiredOption('--key-id <id>', 'id of the new key')
      .option('--new-key <file>', 'generate a key pair and write the private key to this PEM file (0600)')
      .option('--public-key <file>', 'PEM file with the P-256 public key');
  withNewKey(
    addCommand(keys, {
      usage: 'add <device>',
      description: 'add a second key to a device; two can be active at once',
      examples: ['keys add dev-101 --key-id 2 --public-key public.pem'],
    }),
  ).action(async (device: string, options: Parameters<typeof addKey>[1]) =>
    (await import('./change-keys.ts')).addKey(device, options),
  );
  withNewKey(
    addCommand(keys, {
      usage: 'rotate <device>',
      description: 'replace the keys of a device; the old ones stay valid for the overlap',
      examples: ['keys rotate dev-101 --key-id 2 --new-key dev-101-2.pem --overlap 1d'],
    }),
  )
    .option('--overlap <duration>', 'how long the old keys stay valid', '1h')
    .action(async (device: string, options: Parameters<typeof rotateKey>[1]) =>
      (await import('./change-keys.ts')).rotateKey(device, options),
    );
  addCommand(keys, {
    usage: 'revoke <device> <key-id>',
    description: 'permanently revoke a device key',
    examples: ['keys revoke dev-101 1'],
  }).action(async (device: string, keyId: string, options: OutputOptions) =>
    (await import('./change-keys.ts')).revokeKey(device, keyId, options),
  );
}
