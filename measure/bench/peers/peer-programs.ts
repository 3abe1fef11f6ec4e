import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename, rm, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import { sum } from '../../../testbed/report/statistics.ts';
import { Child } from '../../../testbed/stack/child.ts';
import type { StackParts } from '../../../testbed/stack/stack-parts.ts';

const run = promisify(execFile);
const CACHE = resolve('.cache/peers');
const READY_DEADLINE_MS = 60_000;

/** The folder appears only once it is complete. */
async function installOnce(name: string, install: (cwd: string) => Promise<unknown>): Promise<string> {
  const folder = join(CACHE, name);
  if (existsSync(folder)) return folder;
  console.error(`installing ${name} in ${CACHE}`);
  await mkdir(CACHE, { recursive: true });
  const draft = await mkdtemp(`${folder}.`);
  await install(draft)
    .then(() => rename(draft, folder))
    .finally(() => rm(draft, { recursive: true, force: true }));
  return folder;
}

/** Returns the folder of a Debian package's programs. Unpacking needs no root, and registers no system service. */
export async function unpackDebianPackage(name: string): Promise<string> {
  const folder = await installOnce(name, async (cwd) => {
    await run('apt-get', ['download', name], { cwd });
    for (const file of await readdir(cwd)) await run('dpkg-deb', ['--extract', file, '.'], { cwd });
  });
  return join(folder, 'usr/bin');
}

/** Returns the `node_modules` folder. */
export async function installNpmPackages(...packages: readonly string[]): Promise<string> {
  const args = ['install', '--prefix', '.', '--ignore-scripts', '--no-audit', '--no-fund', ...packages];
  return join(await installOnce(packages.join('+'), (cwd) => run('npm', args, { cwd })), 'node_modules');
}

export interface PeerProgram {
  readonly name: string;
  readonly command: readonly string[];
  /** A URL that responds, or a line that is printed, once the program is ready. */
  readonly ready: string | RegExp;
}

/** Starts a program with its home in the side's folder. */
export function startPeer(parts: StackParts, { name, command: [command = '', ...args], ready }: PeerProgram) {
  const spawn = () => startProcess({ name, command, args, env: { HOME: parts.folder } }, parts.supervision.guard);
  const untilReady = (running: Child['running']) =>
    typeof ready === 'string'
      ? waitUntilReady(running, async () => (await fetch(ready)).ok, READY_DEADLINE_MS)
      : waitForOutput({ running }, ready);
  return parts.add(name, new Child({ name, spawn, untilReady }, parts.supervision)).start();
}

export function waitForOutput({ running }: Pick<Child, 'running'>, line: RegExp): Promise<void> {
  const isPrinted = () => Promise.resolve(line.test(running.lastLines(Infinity).join('\n')));
  return waitUntilReady(running, isPrinted, READY_DEADLINE_MS);
}

/** The size of the matching files below a folder. */
export async function readFileBytes(folder: string, pattern: RegExp): Promise<number> {
  const paths = (await readdir(folder, { recursive: true })).filter((path) => pattern.test(path));
  // Compaction removes files at any time.
  const files = await Promise.all(paths.map((path) => stat(join(folder, path)).catch(() => undefined)));
  return sum(files.map((file) => (file?.isFile() === true ? file.size : 0)));
}
