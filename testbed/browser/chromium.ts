import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { launch, type Browser } from 'puppeteer-core';

/** Chromium without its user interface, which needs a fraction of the CPU time. */
const SHELL = 'chromium-headless-shell';
export const PIPE = '--remote-debugging-pipe';
const NAMES = [SHELL, 'chromium', 'chromium-browser', 'google-chrome'];

function findChromium(names: readonly string[]): string {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const found = names.flatMap((name) => folders.map((folder) => join(folder, name))).find((path) => existsSync(path));
  if (found === undefined) throw new Error(`Chromium is missing: install the package ${names[0]}`);
  return found;
}

const ARGUMENTS = [
  // As root it does not start with its sandbox.
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  // Containers have little shared memory.
  '--disable-dev-shm-usage',
  // Without a graphics card it draws maps only when it is told that it may.
  '--enable-unsafe-swiftshader',
  // Processes for pages to which nobody goes, and of those that were left.
  '--disable-features=SpareRendererForSitePerProcess,BackForwardCache',
  // LAN names: unlike localhost, they are not secure contexts over plain HTTP.
  '--host-resolver-rules=MAP *.test 127.0.0.1',
  '--no-proxy-server',
];

/** These save CPU time in tests. Benchmarks and screenshots do without them. */
const SAVINGS = [
  // Frames are composed directly, without an emulated graphics card. WebGL still works.
  '--disable-gpu',
  // Requests do not pass through another process.
  '--enable-features=NetworkServiceInProcess2',
  // Pages are left before the last optimising compiler pays off, and before their garbage needs much collecting.
  '--js-flags=--no-turbofan --single-threaded-gc --min-semi-space-size=32 --initial-old-space-size=256',
];

/**
 * @param kind `full` shows notifications, and has no WebGL, to save CPU time
 * @param wrap returns a program that starts the given one
 */
export async function openChromium(
  kind: 'any' | 'full' = 'any',
  more: readonly string[] = [],
  wrap = (program: string) => Promise.resolve(program),
): Promise<Browser> {
  const executablePath = findChromium(NAMES.filter((name) => kind === 'any' || name !== SHELL));
  const args = [...ARGUMENTS, ...(process.env['NODE_TEST_CONTEXT'] === undefined ? [] : SAVINGS)];
  if (kind === 'full') args.push('--disable-software-rasterizer');
  // On a pipe, Chromium ends with this process, whose signals can therefore be left alone.
  const handlesSignals = !more.includes(PIPE);
  return await launch({
    executablePath: await wrap(executablePath),
    headless: executablePath.endsWith(SHELL) ? 'shell' : true,
    args: [...args, ...more],
    handleSIGINT: handlesSignals,
    handleSIGTERM: handlesSignals,
    handleSIGHUP: handlesSignals,
    issuesEnabled: false,
  });
}
