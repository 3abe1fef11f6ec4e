import type { Command } from 'commander';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { addCommand } from '../../command.ts';

/**
 * Registers `move` with a failing action. scripts/move.ts supplies the real one, because the container image has no
 * embedded stores.
 */
export function addMoveCommand(program: Command): void {
  addCommand(program, {
    usage: 'move',
    description: 'copy a stopped npm start installation into the empty servers at DATABASE_URL and REDIS_URL',
    examples: ['move'],
  }).action(() => {
    throw new CommandFailure(
      'run "npx --no-install telltale move" where npm start ran: see docs/own-servers.md#move-from-npm-start',
    );
  });
}
