import { Command, CommanderError, Option } from 'commander';
import { ATTACK_CHOICES } from './attack/attack-kind.ts';
import { writeManifest } from './commands/manifest.ts';
import { manifestOptionsSchema, parseOptions, runOptionsSchema } from './commands/option-values.ts';
import { runSimulation } from './commands/run.ts';
import { SCENARIO_NAMES } from './scenarios/scenario-names.ts';
import { UsageError } from './usage-error.ts';

const USAGE_EXIT_CODE = 2;

/** Returns the exit code. */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  let exitCode = 0;
  const program = createProgram((code) => {
    exitCode = code;
  });
  try {
    await program.parseAsync(args, { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : USAGE_EXIT_CODE;
    if (!(error instanceof UsageError)) throw error;
    process.stderr.write(`firmware-sim: ${error.message}\n`);
    return USAGE_EXIT_CODE;
  }
}

function createProgram(onDone: (exitCode: number) => void): Command {
  const program = new Command('firmware-sim')
    .description('Simulates accelerometers that sign and send telemetry like real devices.')
    .configureOutput({
      outputError: (text, write) =>
        write(
          `${text.replace('error: ', 'firmware-sim: ').trim().replace(/\.$/, '').replaceAll('\n', ' ')}; see --help\n`,
        ),
    })
    .exitOverride();

  const manifest = program
    .command('manifest')
    .description('create the fleet if needed and write its registration manifest')
    .addOption(devicesOption())
    .addOption(new Option('--replay <file>', 'use the devices of a recording').conflicts('devices'))
    .option('--out <file>', 'write to a file instead of stdout')
    .action((options: unknown) => writeManifest(parseOptions(manifestOptionsSchema, options)));

  const run = program
    .command('run', { isDefault: true })
    .description('run the simulated fleet')
    .option('--url <url>', 'ingest URL (default: http://127.0.0.1:8080)')
    .addOption(devicesOption())
    .option('--rate <n>', 'messages per second per device (default: 1)')
    .option('--duration <s>', 'seconds; 0: until SIGTERM or Ctrl-C (default: 30, or the whole recording)')
    .option('--samples <n>', 'samples per axis in each message (default: 10)')
    .option('--quake-after <s>', 'with --scenario quake or demo: time of the first quake (default: 15)')
    .option('--quake-every <s>', 'with --scenario quake or demo: time between quakes; 0: only one (default: 0)')
    .addOption(
      new Option('--replay <file>', 'a recording, .jsonl.gz, with devices.json in the same folder').conflicts([
        ...['devices', 'rate', 'scenario', 'samples', 'quakeAfter', 'quakeEvery', 'pauseFile'],
      ]),
    )
    .option('--speed <x>', 'playback speed factor; for load tests, as it defeats detection (default: 1)')
    .option('--skip <s>', 'seconds to skip at the start of the recording (default: 0)')
    .addOption(new Option('--pack <n>', 'readings per message, instead of --samples').conflicts(['samples', 'replay']))
    .option('--history-since <ms>', 'with --appliances: first upload their readings since this Unix time, up to a day')
    .option('--pause-file <file>', 'the accelerometers send nothing while this file exists')
    .option('--transport <name>', 'http, mqtt or both (default: http)')
    .option('--mqtt-url <url>', 'MQTT broker URL (default: MQTT_URL, else mqtt://127.0.0.1:1883)')
    .option(
      '--encoding <name>',
      'http-signature, jws or cose; MQTT needs one of the last two (default: http-signature)',
    )
    .option('--compact', 'send waveforms as integer arrays, about a seventh of the bytes')
    .addOption(
      new Option('--managed', 'report a status, and take configuration and firmware').conflicts([
        'replay',
        'transport',
      ]),
    )
    .option('--firmware-key <key>', 'with --managed: the public key that verifies firmware')
    .option('--trial <s>', 'with --managed: time until a failed change is undone (default: 120)')
    .option('--ledger <file>', 'write a JSON line for each acknowledged message; overwrites the file')
    .option('--reply-timeout <s>', 'how long a device waits for a response before it retries (default: 5)')
    .option('--drain <s>', 'how long to wait for pending acknowledgements at the end (default: 30)')
    .option('--json', 'print the summary as JSON on the last line')
    .action(async (options: unknown) => onDone(await runSimulation(parseOptions(runOptionsSchema, options))));

  for (const command of [manifest, run]) {
    command
      .option('--fleet <dir>', 'folder that stores fleets between runs (default: .telltale/fleets)')
      .option('--seed <n>', 'random seed for locations, noise and quakes (default: 1)')
      .option('--scenario <name>', `scenario to simulate: ${SCENARIO_NAMES.join(', ')} (default: calm)`)
      .addOption(new Option('--appliances', "add the demo's slow sensors").conflicts(['replay', 'managed', 'compact']))
      .option('--attack <kind>', `attacks to simulate: ${ATTACK_CHOICES.join(', ')} (default: none)`);
  }
  return program;
}

function devicesOption(): Option {
  return new Option('--devices <n>', 'number of devices (default: 50)');
}
