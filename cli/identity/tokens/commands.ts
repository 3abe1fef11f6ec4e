import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import { addTokenOptions, type TokenOptions } from './token-options.ts';

export function addTokenCommands(program: Command): void {
  addTokenOptions(
    addCommand(program, {
      usage: 'token',
      description: 'print a token for subscribers of alerts; the first call also makes the signing key',
      examples: ['token --ttl 1h --account app', 'token --zone north --zone coast'],
    }),
  ).action(async (options: TokenOptions) => (await import('./mint-token.ts')).mintToken(options));
}
