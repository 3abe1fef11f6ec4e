import { SERVICE_PORTS } from '../../contracts/services.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { runProcess, startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';
import { Child, type Supervision } from './child.ts';
import { programSpec } from './program.ts';
import type { Settings } from './service.ts';

const DEADLINE_MS = 180_000;

/** The settings of all ports that `npm start` listens on. */
export const PLATFORM_PORTS: readonly string[] = [
  ...Object.keys(SERVICE_PORTS),
  'TELLTALE_DEV_REDIS_PORT',
  'TELLTALE_DEV_POSTGRES_PORT',
  'TELLTALE_DEV_MQTT_PORT',
];

export async function findPlatformPorts(): Promise<Settings> {
  const entries = await Promise.all(PLATFORM_PORTS.map(async (name) => [name, String(await findFreePort())] as const));
  return Object.fromEntries(entries);
}

/**
 * Waits for the last line of the ready message of `npm start`, and returns the console's address. That is the first
 * admin's sign-in link until somebody has signed in.
 */
export async function waitForSignInLink(running: RunningProcess): Promise<string> {
  let link = '';
  const hasLink = (): Promise<boolean> => {
    link = /^Console {2}(\S+)$/m.exec(running.lastLines(Infinity).join('\n'))?.[1] ?? '';
    return Promise.resolve(link !== '');
  };
  await waitUntilReady(running, hasLink, DEADLINE_MS);
  return link;
}

/** Runs `telltale accounts link` for the installation that is running in this folder. */
export async function createSignInLink(folder: string): Promise<string> {
  const spec = programSpec('cli/main.js', ['accounts', 'link'], { settings: { TELLTALE_DEV_DIR: folder } });
  return (await runProcess(spec)).result;
}

/** The product's own supervisor, with its embedded servers and demo. */
export type LocalRun = Child & { readonly ports: Settings; readonly link: string };

export interface LocalRunOptions extends Pick<Supervision, 'guard'> {
  /** Node's arguments instead of this build's supervisor, such as another checkout's `telltale start`. */
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly settings?: Settings;
}

/** Runs `npm start` on free ports, with its data in `folder`. */
export async function startLocalRun(folder: string, options: LocalRunOptions): Promise<LocalRun> {
  return await (await createLocalRun(folder, options)).start();
}

export async function createLocalRun(
  folder: string,
  { command, args = [], settings, guard }: LocalRunOptions,
): Promise<LocalRun> {
  const ports = await findPlatformPorts();
  const spec = programSpec('scripts/start.js', args, { settings: { ...ports, TELLTALE_DEV_DIR: folder, ...settings } });
  const untilReady = async (running: RunningProcess): Promise<void> => {
    run.link = await waitForSignInLink(running);
  };
  const spawn = () => startProcess({ ...spec, ...(command && { args: [...command, ...args] }) }, guard);
  const child = new Child({ name: 'npm start', spawn, untilReady, stopDeadlineMs: DEADLINE_MS }, {});
  const run = Object.assign(child, { ports, link: '' });
  return run;
}
