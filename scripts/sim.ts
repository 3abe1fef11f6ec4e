import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import pg from 'pg';
import { compiledProgramPath } from '../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../runtime/settings/environment.ts';
import { loadLocalRuntimeInfo } from '../platform/config/run-file.ts';
import { mergeSettingsFile } from '../platform/config/settings-file.ts';
import { parseStackSettings } from '../runtime/settings/settings.ts';
import { CommandFailure, runMain } from '../runtime/process/failure.ts';
import { runInForeground } from '../runtime/process/run-attached.ts';
import { runProcess } from '../runtime/process/running-process.ts';
import { createShutdownSignal } from '../platform/lifecycle/shutdown-signal.ts';
import { PrimaryClient } from '../platform/postgres/primary-client.ts';

const OUR_OPTIONS = ['url', 'fleet'];
const MANIFEST_OPTIONS = ['devices', 'replay', 'seed', 'scenario', 'attack', 'appliances'] as const;

interface SimArguments {
  readonly url: string | undefined;
  readonly fleetFolder: string | undefined;
  readonly manifestArgs: readonly string[];
  /** The original arguments, without --url and --fleet. */
  readonly runArgs: readonly string[];
}

function parseSimArguments(args: string[]): SimArguments {
  const text = { type: 'string' } as const;
  const options = { url: text, fleet: text, devices: text, replay: text, seed: text, scenario: text, attack: text };
  const { values, tokens } = parseArgs({ args, options, strict: false, tokens: true });
  const ours = new Set(
    tokens.flatMap((token) => {
      if (token.kind !== 'option' || !OUR_OPTIONS.includes(token.name)) return [];
      return token.inlineValue === false ? [token.index, token.index + 1] : [token.index];
    }),
  );
  const textOf = (value: string | boolean | undefined) => (typeof value === 'string' ? value : undefined);
  return {
    url: textOf(values.url),
    fleetFolder: textOf(values.fleet),
    manifestArgs: MANIFEST_OPTIONS.flatMap((name) => {
      if (name === 'appliances') return values[name] === true ? ['--appliances'] : [];
      const value = textOf(values[name]);
      return value === undefined ? [] : [`--${name}`, value];
    }),
    runArgs: args.filter((_, index) => !ours.has(index)),
  };
}

async function hasEnabledRule(databaseUrl: string): Promise<boolean> {
  const pool = new pg.Pool({ Client: PrimaryClient, connectionString: databaseUrl });
  return (await pool.query('SELECT FROM current_rules WHERE enabled').finally(() => pool.end())).rowCount !== 0;
}

/** Registers a fleet with the running platform, then runs it. */
await runMain(async () => {
  const simulator = compiledProgramPath('firmware-sim/main.js');
  const env = withoutTelltaleSettings(process.env);
  const stop = createShutdownSignal();
  if (process.argv.includes('--help'))
    return runInForeground(process.execPath, [simulator, 'run', '--help'], env, stop);

  const args = parseSimArguments(process.argv.slice(2));
  const settings = parseStackSettings(mergeSettingsFile(process.env));
  const running = await loadLocalRuntimeInfo(settings.TELLTALE_DEV_DIR);
  const url = args.url ?? running?.ingest_url;
  const databaseUrl = settings.DATABASE_URL ?? running?.database_url;
  const redisUrl = settings.REDIS_URL ?? running?.redis_url;
  if (url === undefined || databaseUrl === undefined || redisUrl === undefined) {
    throw new CommandFailure(
      'No platform is running here. Start one in another terminal: npm start -- --no-sim (or give --url, DATABASE_URL and REDIS_URL).',
    );
  }
  const fleetFolder = resolve(args.fleetFolder ?? join(settings.TELLTALE_DEV_DIR, 'fleets'));
  await mkdir(fleetFolder, { recursive: true, mode: 0o700 });
  const manifest = join(fleetFolder, 'manifest.json');

  const simulate = (command: string, ...rest: readonly string[]) =>
    runInForeground(process.execPath, ['--enable-source-maps', simulator, command, ...rest], env, stop);
  const exitCode = await simulate('manifest', ...args.manifestArgs, '--fleet', fleetFolder, '--out', manifest);
  if (exitCode !== 0) return exitCode;
  await runProcess({
    name: 'fleet',
    command: process.execPath,
    args: ['--enable-source-maps', compiledProgramPath('scripts/admin.js'), 'fleet', manifest],
    env: { ...env, DATABASE_URL: databaseUrl, REDIS_URL: redisUrl },
  });
  if (stop.aborted) return 130;
  if (!(await hasEnabledRule(databaseUrl))) {
    const rules = args.manifestArgs.includes('--replay') ? 'sparse' : 'dense';
    console.error(
      `Note: no rule is enabled, so no alert will be raised. Add one: telltale rules apply deploy/rules/earthquake-${rules}.json`,
    );
  }
  const mqttUrl = running?.mqtt_url ?? settings.MQTT_URL;
  const broker = mqttUrl === undefined ? [] : ['--mqtt-url', mqttUrl];
  // The user's arguments come last, because the last occurrence of an option wins.
  return simulate('run', '--url', url, '--fleet', fleetFolder, ...broker, ...args.runArgs);
});
