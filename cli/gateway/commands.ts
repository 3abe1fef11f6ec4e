import type { Command } from 'commander';
import { addCommandGroup } from '../command.ts';
import { addGatewayDecodeCommand } from './decode-command.ts';

export function addGatewayCommands(program: Command): void {
  const gateway = addCommandGroup(
    program,
    'gateway',
    'connect off-the-shelf sensors, which cannot sign their readings',
  );
  addGatewayDecodeCommand(gateway);
}
