import type { Command } from 'commander';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { addCommand } from '../../command.ts';

/** Registers `start` for help and completion only: scripts/telltale.mjs handles it before this program is loaded. */
export function addStartCommand(program: Command): void {
  addCommand(program, {
    usage: 'start',
    description: 'run the whole platform on this machine, until Ctrl-C; the same as npm start',
    examples: ['start', 'start --no-sim', 'start --gateway', 'start --small'],
  })
    .option('--no-sim', 'without the simulated fleet')
    .option('--demo', 'install the demo even if it was removed or there are other devices')
    .option('--gateway', 'also run a gateway, for sensors that send plain HTTP')
    .option('--small', 'use less memory: run the services in one process, where a busy console can delay alerts')
    .option('--exit-after <seconds>', 'stop this many seconds after the platform is ready')
    .action(() => {
      throw new CommandFailure('this installation starts each service separately: see docs/own-servers.md');
    });
}
