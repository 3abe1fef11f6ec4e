import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import { says, untilLoaded, wear, type ConsoleBrowser } from '../../tests/support/console-browser.ts';

const LOOKS = [
  { name: 'light', theme: 'light', width: 1440, height: 900 },
  { name: 'dark', theme: 'dark', width: 1440, height: 900 },
  { name: 'phone', theme: 'light', width: 390, height: 844 },
  { name: 'phone-dark', theme: 'dark', width: 390, height: 844 },
] as const;
/** Of places, on the first page: the wave has passed some and is on its way to others. */
const WAVE_PASSES_MS = 20_000;

/** Each page in each look, as `<page>-<look>.png`, while an earthquake is new. @param only besides the first; all by default */
export async function takePictures(
  browser: ConsoleBrowser,
  page: Page,
  folder: string,
  only?: readonly string[],
): Promise<void> {
  await mkdir(folder, { recursive: true });
  await page.emulateTimezone('America/Mexico_City');
  // Nobody looks until the wave has passed.
  await wear(page, 'light');
  await says(page, 'Earthquake near');
  await new Promise((resolve) => setTimeout(resolve, WAVE_PASSES_MS));
  await take(page, 'now', folder);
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
    // What was measured is kept a while after it.
    if (name === 'alert') await page.waitForSelector('.votes li svg path.trace');
    await take(page, name, folder);
  }
}

async function take(page: Page, name: string, folder: string): Promise<void> {
  for (const { name: look, theme, width, height } of LOOKS) {
    await wear(page, theme);
    await page.setViewport({ width, height });
    // A map fits its view when it loads, so each size needs a load of its own.
    if (theme === 'light') await page.reload();
    await untilLoaded(page);
    // Not `fullPage`, which resizes the page while it is captured and leaves maps half drawn.
    const pageHeight = Number(await page.evaluate('document.documentElement.scrollHeight'));
    if (name !== 'now') await page.setViewport({ width, height: Math.max(height, pageHeight) });
    // For the tiles of a map. A live page may never come to rest.
    await page.waitForNetworkIdle({ idleTime: 300, concurrency: 1, timeout: 5000 }).catch(() => undefined);
    await page.screenshot({ path: join(folder, `${name}-${look}.png`) });
  }
}
