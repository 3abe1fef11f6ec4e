import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import type { writeBrokerLogins } from './write-broker-logins.ts';

export function addBrokerLoginCommands(program: Command): void {
  addCommand(program, {
    usage: 'broker-logins <folder>',
    description: 'write the password file and topic ACL of Mosquitto from the registry',
    examples: ['broker-logins /etc/mosquitto/telltale --ingest-password-file /etc/telltale/mqtt-password'],
  })
    .requiredOption('--ingest-password-file <file>', 'file with the password of ingest, which logs in as _ingest')
    .option('--pid-file <file>', 'PID file of Mosquitto, which is then told to reload')
    .action(async (folder: string, options: Parameters<typeof writeBrokerLogins>[1]) =>
      (await import('./write-broker-logins.ts')).writeBrokerLogins(folder, options),
    );
}
