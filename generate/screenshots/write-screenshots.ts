import { copyFile, mkdir, mkdtemp, rm, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Page } from 'puppeteer-core';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { startOrphanProcessGuard, type OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { runProcess } from '../../runtime/process/running-process.ts';
import { openChromium } from '../../testbed/browser/chromium.ts';
import { says, untilLoaded, wear, ConsoleBrowser } from '../../testbed/browser/console-browser.ts';
import { startProgram, programSpec } from '../../testbed/stack/program.ts';
import { captureFirstSteps, FIRST_STEPS_PICTURES } from './first-steps.ts';
import { startPrivatePlatform, type RunningPlatform } from './private-platform.ts';
import { registerReplayDevices } from './recorded-network.ts';
import { simulateFreezer } from './simulated-sensors.ts';

const SIMULATOR = 'firmware-sim/main.js';

/**
 * Registers the devices of a recording and starts to replay it.
 * @param skipS seconds to skip at the start of the recording
 */
async function startReplay(
  { run }: RunningPlatform,
  recording: string,
  skipS: number,
  folder: string,
  guard: OrphanProcessGuard,
): Promise<AsyncDisposable> {
  const [fleet, manifest] = [join(folder, 'fleet'), join(folder, 'manifest.json')];
  const replay = ['--replay', recording, '--fleet', fleet];
  await runProcess(programSpec(SIMULATOR, ['manifest', ...replay, '--out', manifest]), guard);
  await registerReplayDevices(
    { databaseUrl: run.database_url, redisUrl: run.redis_url },
    await readFile(manifest, 'utf8'),
  );
  return await startProgram(SIMULATOR, ['run', '--url', run.ingest_url, ...replay, '--skip', String(skipS)], { guard });
}

const VARIANTS = [
  { name: 'light', theme: 'light', width: 1440, height: 900 },
  { name: 'dark', theme: 'dark', width: 1440, height: 900 },
  { name: 'phone', theme: 'light', width: 390, height: 844 },
  { name: 'phone-dark', theme: 'dark', width: 390, height: 844 },
] as const;
/** Delay after which the overview shows the wave past some places and approaching others. */
const WAVE_PASSES_MS = 15_000;
const PUBLIC_PATH = '/public?lat=19.43&lon=-99.13&place=Mexico+City';

/**
 * Captures each page in each theme and size as `<page>-<variant>.png` during a new earthquake.
 * @param only pages to capture in addition to the overview; all by default
 */
async function captureEarthquake(page: Page, folder: string, only?: readonly string[]): Promise<void> {
  await page.emulateTimezone('America/Mexico_City');
  // Wait for the alert, then for the wave to spread.
  await wear(page, 'light');
  await says(page, 'Earthquake near');
  // On a busy machine, the alert can end before the overview has been captured.
  const alert = await findAlertPath(page);
  await Promise.all([sleep(WAVE_PASSES_MS), only?.includes('public') !== false && captureCountdown(page, folder)]);
  await capture(page, 'now', folder);
  const device = '/devices/openeew-006';
  for (const [name, path] of [
    ['public', PUBLIC_PATH],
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
    await page.goto(new URL(path, page.url()).href);
    await untilLoaded(page);
    // Waveform evidence is saved some time after the alert.
    if (name === 'alert') await page.waitForSelector('.votes li svg path.trace');
    await capture(page, name, folder);
  }
}

/** Captures a resident's warning as `resident.png`. On a busy machine, the countdown ends before the page's turn. */
async function captureCountdown(overview: Page, folder: string): Promise<void> {
  await using page = await overview.browserContext().newPage();
  await wear(page, 'light');
  await page.setViewport({ width: 390, height: 844 });
  await page.goto(new URL(PUBLIC_PATH, overview.url()).href);
  // The first estimate is too low for a warning so far away.
  await page.waitForSelector('.warning [role=timer]');
  await says(page, 'Earthquake near');
  await page.screenshot({ path: join(folder, 'resident.png') });
  await overview.bringToFront();
}

/** Captures the page of the freezer's alert as `cold-store-<variant>.png`. */
async function captureColdStore(browser: ConsoleBrowser, page: Page, folder: string): Promise<void> {
  await browser.load(page, await findAlertPath(page));
  await page.waitForSelector('.chart .curve');
  await capture(page, 'cold-store', folder);
}

/** Waits for an alert on the overview, and returns the path of its page. */
async function findAlertPath(page: Page): Promise<string> {
  await page.waitForSelector('.alert-card h2 a');
  return String(await page.evaluate(`document.querySelector('.alert-card h2 a').pathname`));
}

/** Signs in to the console and runs `visit`. Fails if a page reported an error. */
async function inConsole(
  { link }: RunningPlatform,
  visit: (browser: ConsoleBrowser, page: Page) => Promise<void>,
): Promise<void> {
  await using browser = new ConsoleBrowser(await openChromium(), new URL(link).origin, 'full');
  const page = await browser.open(link);
  // Dismiss the set-up checklists, as an admin of a running network has.
  await page.evaluate(
    `['setup', 'town'].forEach((list) => localStorage.setItem(\`telltale-\${list}-dismissed\`, 'true'))`,
  );
  await visit(browser, page);
  if (browser.faults.length > 0) throw new CommandFailure(browser.faults.join('\n'));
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
 * baselines; anything earlier can be skipped. The manual's other images are written beside the README's.
 * `--pages cold-store,first-steps` needs no recording.
 */
await runMain(async () => {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { replay: text, skip: text, out: text, readme: text, pages: text } });
  const { replay, skip = '0', readme = 'docs/images/now.png' } = values;
  if (replay === undefined && values.pages === undefined) throw new CommandFailure(USAGE);
  const pages = values.pages?.split(',');
  const isWanted = (name: string): boolean => pages?.includes(name) ?? true;
  const folder = await mkdtemp(join(tmpdir(), 'telltale-screenshots-'));
  const out = values.out ?? join(folder, 'pictures');
  await using guard = startOrphanProcessGuard();
  try {
    await mkdir(out, { recursive: true });
    const images = dirname(readme);
    await mkdir(images, { recursive: true });
    if (replay !== undefined) {
      await using platform = await startPrivatePlatform(folder, guard);
      await using _replay = await startReplay(platform, replay, Number(skip), folder, guard);
      await inConsole(platform, (_browser, page) => captureEarthquake(page, out, pages));
      await copyFile(join(out, 'now-light.png'), readme);
      if (isWanted('alert')) await copyFile(join(out, 'alert-light.png'), join(images, 'earthquake.png'));
      if (isWanted('public')) await copyFile(join(out, 'resident.png'), join(images, 'resident.png'));
    }
    if (isWanted('cold-store')) {
      // A separate platform, so that the earthquake does not appear on the freezer's page.
      await using platform = await startPrivatePlatform(join(folder, 'cold-store'), guard);
      await simulateFreezer(platform);
      await inConsole(platform, (browser, page) => captureColdStore(browser, page, out));
      await copyFile(join(out, 'cold-store-light.png'), join(images, 'cold-store.png'));
    }
    if (isWanted('first-steps')) {
      await using platform = await startPrivatePlatform(join(folder, 'first-steps'), guard, { hasDemo: true });
      await inConsole(platform, (browser, page) => captureFirstSteps(platform, browser, page, out));
      for (const name of FIRST_STEPS_PICTURES) await copyFile(join(out, `${name}.png`), join(images, `${name}.png`));
    }
    return 0;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
