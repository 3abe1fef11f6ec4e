import type { Command } from 'commander';
import { addCommand } from '../command.ts';
import type { OutputOptions } from '../output/print.ts';

export function addGatewayDecodeCommand(gateway: Command): void {
  addCommand(gateway, {
    usage: 'decode <file>',
    description:
      'show the readings in captured sensor messages (JSON Lines), or why they are dropped; needs no platform',
    examples: ['gateway decode messages.jsonl', 'gateway decode messages.jsonl --json'],
  }).action(async (file: string, options: OutputOptions) => (await import('./decode.ts')).decodeCapture(file, options));
}
