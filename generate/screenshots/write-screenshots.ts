import { copyFile, mkdir, mkdtemp, rm, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Page } from 'puppeteer-core';
import { createBenchDatabase } from '../../measure/bench/private-database.ts';
import { loadLocalRuntimeInfo } from '../../platform/config/run-file.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { startOrphanProcessGuard, type OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { runProcess, startProcess } from '../../runtime/process/running-process.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { choosePostgresInstallation } from '../../scripts/postgres/find-postgres.ts';
import { openTemporaryPostgres } from '../../scripts/postgres/private-cluster.ts';
import {
  openConsoleBrowser,
  says,
  untilLoaded,
  wear,
  type ConsoleBrowser,
} from '../../tests/support/console-browser.ts';
import { findPlatformPorts } from '../../tests/support/platform-ports.ts';
import { registerReplayDevices } from './recorded-network.ts';

const STOP_DEADLINE_MS = 20_000;
const CONSOLE = /^Console {2}(http\S+)$/;

interface ReplayedPlatform extends AsyncDisposable {
  readonly link: string;
}

/**
 * Runs `npm start` on private stores and replays a recording into it.
 * @param skipS seconds to skip at the start of the recording
 */
async function replayOnPlatform(
  recording: string,
  skipS: number,
  folder: string,
  guard: OrphanProcessGuard,
): Promise<ReplayedPlatform> {
  const resources = new ResourceStack(createLogger('screenshots', 'silent'));
  try {
    const cluster = await openTemporaryPostgres(choosePostgresInstallation(), guard);
    resources.defer('cluster', async () => await cluster[Symbol.asyncDispose]());
    const env = {
      ...withoutTelltaleSettings(process.env),
      ...(await findPlatformPorts()),
      TELLTALE_DEV_DIR: folder,
      TELLTALE_API_PUBLIC_PAGE: 'true',
      TELLTALE_NOTIFIER_STREAM_ONLY: 'true',
      DATABASE_URL: await createBenchDatabase(cluster, 'screenshots'),
    };
    const program = { command: process.execPath, env };
    const link = await new Promise<string>((resolve, reject) => {
      const onLine = (line: string): void => {
        const [, address] = CONSOLE.exec(line) ?? [];
        if (address !== undefined) resolve(address);
      };
      const args = [compiledProgramPath('scripts/start.js'), '--no-sim'];
      startProcess({ ...program, name: 'start', args, onLine }, guard).then((running) => {
        resources.defer('start', async () => {
          await running.stop(STOP_DEADLINE_MS);
        });
        void running.exited.then(() => reject(running.failure('exited unexpectedly')));
      }, reject);
    });
    const run = await loadLocalRuntimeInfo(folder);
    if (run === undefined) throw new Error('the platform wrote no run file');
    const [fleet, manifest] = [join(folder, 'fleet'), join(folder, 'manifest.json')];
    const simulator = { ...program, env: withoutTelltaleSettings(process.env), name: 'firmware-sim' };
    const main = compiledProgramPath('firmware-sim/main.js');
    await runProcess(
      { ...simulator, args: [main, 'manifest', '--replay', recording, '--fleet', fleet, '--out', manifest] },
      guard,
    );
    await registerReplayDevices(
      { databaseUrl: run.database_url, redisUrl: run.redis_url },
      await readFile(manifest, 'utf8'),
    );
    const args = ['run', '--url', run.ingest_url, '--fleet', fleet, '--replay', recording, '--skip', String(skipS)];
    const replay = await startProcess({ ...simulator, args: [main, ...args] }, guard);
    resources.defer('replay', async () => {
      await replay.stop(STOP_DEADLINE_MS);
    });
    return { link, [Symbol.asyncDispose]: async () => await resources.close() };
  } catch (error) {
    await resources.close();
    throw error;
  }
}

const VARIANTS = [
  { name: 'light', theme: 'light', width: 1440, height: 900 },
  { name: 'dark', theme: 'dark', width: 1440, height: 900 },
  { name: 'phone', theme: 'light', width: 390, height: 844 },
  { name: 'phone-dark', theme: 'dark', width: 390, height: 844 },
] as const;
/** Delay after which the overview shows the wave past some places and approaching others. */
const WAVE_PASSES_MS = 20_000;

/**
 * Captures each page in each theme and size as `<page>-<variant>.png` during a new earthquake.
 * @param only pages to capture in addition to the overview; all by default
 */
async function takeScreenshots(
  browser: ConsoleBrowser,
  page: Page,
  folder: string,
  only?: readonly string[],
): Promise<void> {
  await mkdir(folder, { recursive: true });
  await page.emulateTimezone('America/Mexico_City');
  // Wait for the alert, then for the wave to spread.
  await wear(page, 'light');
  await says(page, 'Earthquake near');
  await new Promise((resolve) => setTimeout(resolve, WAVE_PASSES_MS));
  await capture(page, 'now', folder);
  const alert = String(await page.evaluate(`document.querySelector('.alert-card h2 a').pathname`));
  const device = '/devices/openeew-006';
  for (const [name, path] of [
    ['public', '/public'],
    ['coverage', '/devices/blind-spots'],
    ['places', '/settings/places'],
    ['rule', '/rules/earthquake'],
    ['devices', '/devices'],
    ['device', device],
    ['alerts', '/alerts'],
    ['statistics', '/statistics?length=day'],
    ['alert', alert],
  ] as const) {
    if (only?.includes(name) === false) continue;
    await browser.load(page, path);
    // Waveform evidence is saved some time after the alert.
    if (name === 'alert') await page.waitForSelector('.votes li svg path.trace');
    await capture(page, name, folder);
  }
}

async function capture(page: Page, name: string, folder: string): Promise<void> {
  for (const { name: variant, theme, width, height } of VARIANTS) {
    await wear(page, theme);
    await page.setViewport({ width, height });
    // Maps fit their view on load, so reload for each size.
    if (theme === 'light') await page.reload();
    await untilLoaded(page);
    // Not `fullPage`, which resizes the page while it is captured and leaves maps half drawn.
    const pageHeight = Number(await page.evaluate('document.documentElement.scrollHeight'));
    if (name !== 'now') await page.setViewport({ width, height: Math.max(height, pageHeight) });
    // Wait for map tiles. A live page may never be idle, so ignore the timeout.
    await page.waitForNetworkIdle({ idleTime: 300, concurrency: 1, timeout: 5000 }).catch(() => undefined);
    await page.screenshot({ path: join(folder, `${name}-${variant}.png`) });
  }
}

const USAGE =
  'npm run docs:screenshots -- --replay <recording> [--skip <seconds>] [--out <folder>] [--readme <file>] [--pages <name,...>]';

/**
 * Takes console screenshots while replaying a recorded earthquake. Detectors need 20 s of quiet before it for their
 * baselines; anything earlier can be skipped.
 */
await runMain(async () => {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { replay: text, skip: text, out: text, readme: text, pages: text } });
  const { replay, skip = '0', readme = 'docs/images/now.png' } = values;
  if (replay === undefined) throw new CommandFailure(USAGE);
  const folder = await mkdtemp(join(tmpdir(), 'telltale-screenshots-'));
  const out = values.out ?? join(folder, 'pictures');
  await using guard = startOrphanProcessGuard();
  try {
    await using platform = await replayOnPlatform(replay, Number(skip), folder, guard);
    const { origin } = new URL(platform.link);
    await using browser = await openConsoleBrowser(origin, 'full');
    const page = await browser.open(platform.link);
    await takeScreenshots(browser, page, out, values.pages?.split(','));
    if (browser.faults.length > 0) throw new CommandFailure(browser.faults.join('\n'));
    await mkdir(join(readme, '..'), { recursive: true });
    await copyFile(join(out, 'now-light.png'), readme);
    return 0;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
