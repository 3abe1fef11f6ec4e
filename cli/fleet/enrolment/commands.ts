import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import type { printEnrolmentToken } from './create-enrolment-token.ts';

export function addEnrolmentCommands(program: Command): void {
  addCommand(program, {
    usage: 'enrol-token',
    description: 'create a single-use enrolment token for a device; it is not shown again',
    examples: ['enrol-token --ttl 1d', 'enrol-token --device dev-101 --lat 19.43 --lon -99.13'],
  })
    .option('--device <id>', 'accept only this id: a new device, or a registered one without a valid key')
    .option('--class <class>', 'fixed or mobile', 'fixed')
    .option('--site <site>', 'site of the device')
    .option('--owner <owner>', 'owner of the device')
    .option('--lat <degrees>', 'latitude')
    .option('--lon <degrees>', 'longitude')
    .option('--ttl <duration>', 'how long it is valid, such as 30m, 1h or 7d', '1h')
    .action(async (options: Parameters<typeof printEnrolmentToken>[0]) =>
      (await import('./create-enrolment-token.ts')).printEnrolmentToken(options),
    );
}
