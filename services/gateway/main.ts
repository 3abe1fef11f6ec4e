import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { Command, CommanderError } from 'commander';
import { escapeControlCharsPerLine } from '../../core/text/printable.ts';
import '../../platform/lifecycle/allow-slow-handshakes.ts';
import { CommandFailure, UsageFailure } from '../../platform/lifecycle/command-failure.ts';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';
import { StartupError } from '../../platform/lifecycle/startup-error.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { addGatewayOptions, GATEWAY_EXIT_CODES, type GatewayOptions } from './config.ts';
import { CredentialRefused } from './control/api-client.ts';
import { lockDataDirectory } from './data-directory.ts';
import { runGateway } from './gateway.ts';
import { checkOptions, loadSetup } from './setup.ts';

/** Prints log records as text: time, level, message, and any further fields. */
const textLog = {
  write(line: string): void {
    const { level, time, msg, service: _, ...fields } = JSON.parse(line) as Record<string, string>;
    const details = Object.keys(fields).length === 0 ? '' : ` ${JSON.stringify(fields)}`;
    const text = `${time} ${Number(level) >= 40 ? 'warning: ' : ''}${msg}${details}`.replaceAll('\n', ' ');
    process.stdout.write(`${escapeControlCharsPerLine(text)}\n`);
  },
};

async function run(options: GatewayOptions): Promise<void> {
  const { env } = process;
  const directory = resolve(options.data || env['TELLTALE_GATEWAY_DATA'] || join(homedir(), '.telltale-gateway'));
  const log = createLogger('gateway', 'info', options.json === true ? process.stdout : textLog);
  // A log file on a full disk must not stop the alarms.
  process.stdout.on('error', () => undefined);
  checkOptions(directory, options, env);
  await using _lock = await lockDataDirectory(directory);
  const setup = await loadSetup(directory, options, env);
  if (setup.warning !== undefined) log.warn(setup.warning);
  if (options.setupOnly === true) return log.info(`the gateway ${setup.gateway} is set up in ${directory}`);
  try {
    await runGateway(setup, log, createShutdownSignal());
  } catch (error) {
    if (!(error instanceof CredentialRefused)) throw error;
    throw new CredentialRefused(
      `the gateway ${setup.gateway} was revoked, or ${setup.settings.url} does not know it, so it has stopped. ` +
        'To connect it again, add a gateway in the console and run this command with the new --token.',
    );
  }
  log.info('stopped');
}

// V8 sizes its heap for throughput and keeps freed pages, which would double the memory while a backlog passes through.
setFlagsFromString('--semi-space-growth-factor=1');
setFlagsFromString('--heap-growing-percent=30');
setFlagsFromString('--no-memory-pool');

const command = addGatewayOptions(new Command('telltale gateway').option('--json'))
  .exitOverride()
  .configureOutput({ outputError: (text, write) => write(`telltale: ${text.replace(/^error: /, '')}`) })
  .action(run);
const args = process.argv.slice(2);
for (const word of ['gateway', 'run']) if (args[0] === word) args.shift();
try {
  await command.parseAsync(args, { from: 'user' });
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : GATEWAY_EXIT_CODES.usage;
  else if (error instanceof CommandFailure || error instanceof StartupError) {
    process.stderr.write(`telltale: ${escapeControlCharsPerLine(error.message)}\n`);
    if (error instanceof CredentialRefused) process.exitCode = GATEWAY_EXIT_CODES.refused;
    else process.exitCode = error instanceof UsageFailure ? GATEWAY_EXIT_CODES.usage : GATEWAY_EXIT_CODES.failure;
  } else throw error;
}
