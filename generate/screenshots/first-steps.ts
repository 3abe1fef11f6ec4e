import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import { says, untilLoaded, visibleTexts, wear, type ConsoleBrowser } from '../../testbed/browser/console-browser.ts';
import { eventually } from '../../testbed/eventually.ts';
import type { RunningPlatform } from './private-platform.ts';
import { simulateCellar } from './simulated-sensors.ts';

const DESKTOP = { width: 1280, height: 880 };
const PHONE = { width: 390, height: 844 };
/** The alert of the demo's earthquake lasts for minutes. */
const DEMO_DEADLINE_MS = 300_000;
const HUMIDITY_LIMIT = '70';
/** Browser code. A reader must not subscribe to the topic in the picture. */
const BLUR_TOPIC = `document.querySelectorAll('.add-phone :is([role=img], code)')
  .forEach(({ style }) => (style.filter = 'blur(5px)'))`;

/** The pictures that `captureFirstSteps` writes, without `.png`. */
export const FIRST_STEPS_PICTURES = ['home', 'home-phone', 'limit', 'add-phone', 'message'] as const;

/** Follows docs/get-started.md on a platform with the demo, and takes a picture of each step. Nothing is sent to ntfy. */
export async function captureFirstSteps(
  platform: RunningPlatform,
  browser: ConsoleBrowser,
  page: Page,
  folder: string,
): Promise<void> {
  const pathOf = (name: (typeof FIRST_STEPS_PICTURES)[number]): string => join(folder, `${name}.png`);
  await wear(page, 'light');
  await page.setViewport(DESKTOP);
  await press(page, 'Continue');
  await waitForQuietHome(page);
  await press(page, 'Open fridge door');
  await page.waitForSelector('.chip[data-metric=temperature][data-level][data-beyond]');
  await page.screenshot({ path: pathOf('home') });

  await simulateCellar(platform);
  await page.locator('[data-device=cellar] .chip').click();
  await page.locator('.value-condition input').click();
  await page.keyboard.type(HUMIDITY_LIMIT);
  await says(page, 'this would have alerted');
  await captureElement(page, '.value-panel', pathOf('limit'));
  await press(page, 'Save limit');
  await says(page, 'Limit saved');

  await browser.load(page, '/');
  await says(page, 'Humidity too high');
  await page.setViewport(PHONE);
  await untilLoaded(page);
  await page.screenshot({ path: pathOf('home-phone') });

  await page.setViewport(DESKTOP);
  await browser.load(page, '/settings/channels');
  await press(page, 'ntfy');
  await says(page, 'Your latest alerts, in ntfy');
  await page.evaluate(BLUR_TOPIC);
  await captureElement(page, '.add-phone', pathOf('add-phone'));
  await captureElement(page, '.phone-preview', pathOf('message'));
}

async function captureElement(page: Page, selector: string, path: string): Promise<void> {
  const element = await page.waitForSelector(selector);
  assert.ok(element);
  await element.screenshot({ path });
}

async function press(page: Page, name: string): Promise<void> {
  await page.locator(`button::-p-text(${name})`).click();
}

/**
 * Choosing sensors ends the demo's earthquakes, but on a busy machine the first has already struck. Its card would hide
 * what Home usually looks like.
 */
async function waitForQuietHome(page: Page): Promise<void> {
  await page.waitForSelector('.setup.question', { hidden: true });
  await eventually(async () => assert.deepEqual(await visibleTexts(page, '.alert-card'), []), DEMO_DEADLINE_MS);
}
