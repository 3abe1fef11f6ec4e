import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import { addAlertTokenOptions, type AlertTokenOptions } from './alert-token-options.ts';

export function addAlertTokenCommands(program: Command): void {
  addAlertTokenOptions(
    addCommand(program, {
      usage: 'token',
      description: 'print an alert subscriber token; the first call also generates the signing key',
      examples: ['token --ttl 1h --account app', 'token --zone north --zone coast'],
    }),
  ).action(async (options: AlertTokenOptions) => (await import('./sign-token.ts')).printAlertToken(options));
}
