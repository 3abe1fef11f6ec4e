import type { Command } from 'commander';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';
import { addGatewayOptions, GATEWAY_RUN_DESCRIPTION } from '../../services/gateway/config.ts';
import { addCommand, addCommandGroup } from '../command.ts';
import { addGatewayDecodeCommand } from './decode-command.ts';

export function addGatewayCommands(program: Command): void {
  const gateway = addCommandGroup(
    program,
    'gateway',
    'connect off-the-shelf sensors, which cannot sign their readings',
  );
  // For help and completion only: scripts/telltale.mjs starts the gateway before this program is loaded.
  const run = addCommand(gateway, {
    usage: 'run',
    description: GATEWAY_RUN_DESCRIPTION,
    examples: ['gateway --url https://telltale.example.org --token <token> --mqtt mqtt://192.168.1.10', 'gateway'],
    isDefault: true,
  });
  addGatewayOptions(run).action(() => {
    throw new CommandFailure('in this installation, run "node dist/services/gateway/main.js": see docs/sensors.md');
  });
  addGatewayDecodeCommand(gateway);
}
