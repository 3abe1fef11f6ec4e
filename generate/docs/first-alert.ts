import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { SERVICE_PORTS } from '../../contracts/services.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { openScriptedTerminal } from './terminal.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';

/** Generous, because the embedded database alone needs ten seconds of an idle core to start. */
const READY_DEADLINE_MS = 180_000;
const LISTENING_DEADLINE_MS = 60_000;
const START = 'npm start';
const SHOWN_OF_START = /^(\$ .*|Telltale is ready\.| {2}(telemetry|alerts) .*)$/;

const DEFAULT_PORTS = {
  ...SERVICE_PORTS,
  TELLTALE_DEV_REDIS_PORT: 6390,
  TELLTALE_DEV_POSTGRES_PORT: 5440,
  TELLTALE_DEV_MQTT_PORT: 1884,
};

/**
 * Generates docs/first-alert.md by running the README's commands on a temporary platform.
 * @param settings overrides for that platform's default settings
 */
export async function generateFirstAlertPage(
  readme: string,
  settings: Readonly<Record<string, string>> = {},
): Promise<string> {
  const [listen = [], act = []] = readTerminals(readme);
  // Inside the project so that npx finds the program, but in a folder that is separate from the user's files.
  await mkdir('.telltale', { recursive: true, mode: 0o700 });
  const folder = await mkdtemp(join(process.cwd(), '.telltale', 'transcript-'));
  const workFolder = join(folder, 'desk');
  await mkdir(workFolder);
  await using guard = startOrphanProcessGuard();
  try {
    const { environment, ports } = await choosePorts(join(folder, 'platform'));
    const open = (name: string, commands: readonly string[], cwd: string, more: NodeJS.ProcessEnv = {}) =>
      openScriptedTerminal({ name, commands, cwd, environment: { ...environment, ...more } }, guard);
    await using platform = await open('npm start', [START], process.cwd(), settings);
    await platform.until(/^Ctrl-C stops everything\.$/m, READY_DEADLINE_MS);
    await using listener = await open('the second terminal', listen, workFolder);
    await listener.until(/^listening to /m, LISTENING_DEADLINE_MS);
    await using actor = await open('the third terminal', act, workFolder);
    await actor.ended();
    await listener.until(/ raised /, LISTENING_DEADLINE_MS);
    await listener.interrupt();
    const shown = platform.transcript.split('\n').filter((line) => SHOWN_OF_START.test(line));
    return stabilize(formatPage(`${shown.join('\n')}\n`, listener.transcript, actor.transcript), ports);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function choosePorts(
  folder: string,
): Promise<{ readonly environment: NodeJS.ProcessEnv; readonly ports: ReadonlyMap<string, string> }> {
  const environment: NodeJS.ProcessEnv = { TELLTALE_DEV_DIR: folder };
  const ports = new Map<string, string>();
  for (const [name, byDefault] of Object.entries(DEFAULT_PORTS)) {
    const port = String(await findFreePort());
    environment[name] = port;
    ports.set(port, String(byDefault));
  }
  return { environment, ports };
}

function formatPage(platform: string, listener: string, actor: string): string {
  return `# Your first alert

This page shows what the commands of the [README](../README.md#your-own-device) print. \`npm run docs:transcript\` runs them on a private platform and
writes this page. Your keys, times and ids differ.

The platform runs in the first terminal, with its demo:

\`\`\`text
${platform}\`\`\`

The second terminal shows alerts as they happen. Ctrl-C ends it:

\`\`\`text
${listener}\`\`\`

The third terminal acts as the device. The warning is expected, because the limit is set before the first reading:

\`\`\`text
${actor}\`\`\`
`;
}

const SECTION = /^## Your own device\n(.*?)^## /ms;
const BLOCK = /^```sh\n(.*?)^```$/gms;

/** Extracts the README's first-alert commands, one list per terminal. */
function readTerminals(readme: string): readonly (readonly string[])[] {
  const [, section = ''] = SECTION.exec(readme) ?? [];
  const terminals = [...section.matchAll(BLOCK)].map(([, block = '']) => block.trimEnd().split('\n'));
  if (terminals.length !== 2) throw new CommandFailure('README.md has no section "Your own device" with two terminals');
  return terminals;
}

/** Patterns for values that change between runs, with fixed replacements. */
const VOLATILE: readonly (readonly [RegExp, string])[] = [
  [/\b\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}\.\d{3}Z/g, '2026-11-22T10:00:00.000Z'],
  [/\btt_[0-9A-Za-z]{12}_[0-9A-Za-z]{36}\b/g, 'tt_<id>_<secret>'],
  [/\b[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}\b/g, '3f1c9a52-7b1e-8d04-9c55-0a61f2c4e7b9'],
];

/**
 * Makes a transcript reproducible.
 * @param ports maps the ports used to the default ports
 */
function stabilize(text: string, ports: ReadonlyMap<string, string>): string {
  const stable = VOLATILE.reduce((before, [pattern, replacement]) => before.replace(pattern, replacement), text);
  return stable.replace(/(?<=127\.0\.0\.1:)\d+/g, (port) => ports.get(port) ?? port);
}
