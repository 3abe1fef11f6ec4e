import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Page } from 'puppeteer-core';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { openProcessGuard } from '../../runtime/process/guard.ts';
import {
  openConsoleBrowser,
  says,
  untilLoaded,
  wear,
  type ConsoleBrowser,
} from '../../tests/support/console-browser.ts';
import { replayOnPlatform } from './replayed-platform.ts';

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
  const alert = String(await page.evaluate(`document.querySelector('.alarm h2 a').pathname`));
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
  await using guard = openProcessGuard();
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
