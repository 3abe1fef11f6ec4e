import { mkdir, mkdtempDisposable } from 'node:fs/promises';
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
const SHOWN_OF_START = /^(Telltale is ready\.| {2}(telemetry|alerts) .*)$/;

const DEFAULT_PORTS = {
  ...SERVICE_PORTS,
  TELLTALE_DEV_REDIS_PORT: 6390,
  TELLTALE_DEV_POSTGRES_PORT: 5440,
  TELLTALE_DEV_MQTT_PORT: 1884,
};

type Settings = Readonly<Record<string, string>>;

/** Generates docs/first-alert.md by running the README's commands on a temporary platform. */
export async function generateFirstAlertPage(readme: string): Promise<string> {
  await using folder = await openProjectScratchFolder();
  await using guard = startOrphanProcessGuard();
  const settings: Record<string, string> = { TELLTALE_DEV_DIR: folder.path };
  for (const name of Object.keys(DEFAULT_PORTS)) settings[name] = String(await findFreePort());
  const terminal = { name: START, commands: [START], cwd: process.cwd(), environment: settings };
  await using platform = await openScriptedTerminal(terminal, guard);
  await platform.until(/^Ctrl-C stops everything\.$/m, READY_DEADLINE_MS);
  return await followReadme(readme, settings, platform.transcript);
}

/**
 * Runs the README's commands on a platform that is ready, and returns the text of docs/first-alert.md.
 * @param settings the platform's folder and ports
 * @param startOutput what `npm start` has printed
 */
export async function followReadme(readme: string, settings: Settings, startOutput: string): Promise<string> {
  const [listen = [], act = []] = readTerminals(readme);
  await using desk = await openProjectScratchFolder();
  await using guard = startOrphanProcessGuard();
  const open = (name: string, commands: readonly string[]) =>
    openScriptedTerminal({ name, commands, cwd: desk.path, environment: settings }, guard);
  await using listener = await open('the second terminal', listen);
  await listener.until(/^listening to /m, LISTENING_DEADLINE_MS);
  await using actor = await open('the third terminal', act);
  await actor.ended();
  await listener.until(/ raised /, LISTENING_DEADLINE_MS);
  await listener.interrupt();
  const shown = [`$ ${START}`, ...startOutput.split('\n').filter((line) => SHOWN_OF_START.test(line))];
  return stabilize(formatPage(`${shown.join('\n')}\n`, listener.transcript, actor.transcript), settings);
}

/** Inside the project so that npx finds the program, but separate from the user's files. */
async function openProjectScratchFolder(): Promise<AsyncDisposable & { readonly path: string }> {
  await mkdir('.telltale', { recursive: true, mode: 0o700 });
  return await mkdtempDisposable(join(process.cwd(), '.telltale', 'transcript-'));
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

/** Makes a transcript reproducible, with the default ports in place of those in the settings. */
function stabilize(text: string, settings: Settings): string {
  const ports = new Map(Object.entries(DEFAULT_PORTS).map(([name, port]) => [settings[name], String(port)]));
  const stable = VOLATILE.reduce((before, [pattern, replacement]) => before.replace(pattern, replacement), text);
  return stable.replace(/(?<=127\.0\.0\.1:)\d+/g, (port) => ports.get(port) ?? port);
}
