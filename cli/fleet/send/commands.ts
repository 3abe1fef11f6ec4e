import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import type { sendReading } from './send-reading.ts';

export function addSendCommands(program: Command): void {
  addCommand(program, {
    usage: 'send <device> <metric> <value> [unit]',
    description: 'act as a device: sign one reading, send it over HTTP and print the reply',
    examples: ['send dev-101 temperature 21.5 Cel --key dev-101.pem', 'send dev-101 door true --key dev-101.pem'],
  })
    .requiredOption('--key <file>', 'PEM file with the private key of the device')
    .option('--key-id <id>', 'key id', '1')
    .option('--api-key-file <file>', 'file with the API key, which keeps it out of the process list')
    .option('--api-key <key>', 'API key (default: the environment variable API_KEY)')
    .option('--text', 'send the value as text, even if it looks like a number', false)
    .option('--yes', 'accept the unit as it is: C is coulomb, F is farad', false)
    .option(
      '--url <url>',
      'ingest URL (default: TELLTALE_INGEST_URL, then the local platform, then http://127.0.0.1:8080)',
    )
    .action(
      async (
        device: string,
        metric: string,
        value: string,
        unit: string | undefined,
        options: Parameters<typeof sendReading>[1],
      ) => (await import('./send-reading.ts')).sendReading({ device, metric, value, unit }, options),
    );
}
