import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { blockNetwork } from './block-network.ts';

export function addBlockCommands(program: Command): void {
  addCommand(program, {
    usage: 'block <network>',
    description: 'block device traffic from an address or network',
    examples: ['block 192.0.2.7 --for 1h --reason "floods us"', 'block 2001:db8::/64'],
  })
    .option('--for <duration>', 'how long, such as 30m, 1h or 7d (default: until you unblock it)')
    .option('--reason <text>', 'the reason, shown in lists')
    .option('--force', 'block even a network wider than /8, or /16 for IPv6', false)
    .action(async (network: string, options: Parameters<typeof blockNetwork>[1]) =>
      (await import('./block-network.ts')).blockNetwork(network, options),
    );
  addCommand(program, {
    usage: 'unblock <network>',
    description: 'unblock a network, including automatic blocks of addresses in it',
    examples: ['unblock 192.0.2.7'],
  }).action(async (network: string, options: OutputOptions) =>
    (await import('./block-network.ts')).unblockNetwork(network, options),
  );
  addCommand(program, {
    usage: 'blocked',
    description: 'list manual blocks, and automatic blocks after repeated failures',
    examples: ['blocked --json'],
  }).action(async (options: OutputOptions) => (await import('./block-network.ts')).printIngestBlocks(options));
}
