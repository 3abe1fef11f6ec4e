import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import type { writeBrokerLogins } from './write-broker-logins.ts';

export function addBrokerLoginCommands(program: Command): void {
  addCommand(program, {
    usage: 'broker-logins <folder>',
    description: 'generate the Mosquitto password file and topic ACL from the registry',
    examples: ['broker-logins /etc/mosquitto/telltale --ingest-password-file /etc/telltale/mqtt-password'],
  })
    .requiredOption('--ingest-password-file <file>', 'file with the MQTT password of the ingest service (user _ingest)')
    .option('--pid-file <file>', 'Mosquitto PID file; the broker is sent SIGHUP to reload')
    .action(async (folder: string, options: Parameters<typeof writeBrokerLogins>[1]) =>
      (await import('./write-broker-logins.ts')).writeBrokerLogins(folder, options),
    );
}
