import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { visibleTexts } from '../../../testbed/browser/console-browser.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import {
  assertForEverybody,
  click,
  clickOn,
  fill,
  openConsoleBrowser,
  press,
  shows,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { openApi } from '../../support/running-api.ts';

const DEVICE_PAGE = '/devices/north-1';
const LABEL = '<i>Shelf</i>';

const chartShows = (page: Page, expected: RegExp) =>
  eventually(async () =>
    assert.match(String(await page.evaluate(`document.querySelector('.chart')?.ariaLabel`)), expected),
  );

async function chooseAction(page: Page, metric: string, action: string): Promise<void> {
  await press(page, metric);
  await press(page, action);
}

async function closePanel(page: Page): Promise<void> {
  await click(page, 'Close');
  await page.waitForSelector('.value-panel', { hidden: true });
}

/** Drags a finger across the middle of the last lane. */
async function selectMiddle(page: Page): Promise<void> {
  const lane = (await page.$$('.chart-lane')).at(-1);
  await lane?.scrollIntoView();
  const { x = 0, y = 0, width = 0, height = 0 } = (await lane?.boundingBox()) ?? {};
  await page.touchscreen.touchStart(x + width * 0.4, y + height / 2);
  for (const share of [0.5, 0.62]) await page.touchscreen.touchMove(x + width * share, y + height / 2);
  await page.touchscreen.touchEnd();
}

test('a mistyped metric and a test reading are corrected on the device page', async () => {
  await using api = await openApi();
  const region = await ObservedRegion.open(api.stores);
  const nowMs = Date.now();
  const reading = (metric: string, ageMinutes: number, value: number, unit: string) =>
    numberReading(metric, (nowMs - ageMinutes * MINUTE_MS) * 1000, value, unit);
  const ages = [40, 30, 20, 10, 0];
  const humidities = [reading('humidty', 50, 61.3, '%RH'), ...ages.map((age) => reading('humidity', age, 81.9, '%RH'))];
  const temperatures = ages.map((age) => reading('temperature', age, age === 30 ? 999 : 4, 'Cel'));
  await region.send({ device: 'north-1', readings: humidities });
  await region.send({ device: 'north-1', readings: temperatures });
  await api.stores.database.query(`UPDATE devices SET report_interval_s = 600 WHERE id = 'north-1'`);
  await api.signInAs({ handle: 'ana', role: 'admin' });
  await api.signInAs({ handle: 'otto', role: 'operator' });
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`${DEVICE_PAGE}#welcome=${await api.createLink('ana')}`);
  await browser.go(page, `${DEVICE_PAGE}?range=hour`);

  await shows(page, /Humidty 61.3 % .*5\d min ago/, '.current-values [data-stale]');
  await chooseAction(page, 'Humidty', 'Merge into');
  await shows(page, 'will appear in the charts of Humidity', 'dialog');
  await press(page, 'Merge');
  await chartShows(page, /^(?!.*Humidty).*Humidity\D+61\.3/);
  await page.waitForSelector('.value-panel', { hidden: true });
  await chooseAction(page, 'Temperature', 'Rename');
  await fill(page, 'Label', LABEL);
  await press(page, 'Save');
  await shows(page, LABEL, '.value-panel h2');
  await press(page, 'Delete readings');
  await press(page, 'Highest: 999');
  await shows(page, '1 reading (999 °C) will disappear', '.void-effects');
  await press(page, 'Cancel');
  await page.waitForSelector('.void-effects', { hidden: true });
  await closePanel(page);
  await shows(page, LABEL, '.chart-lane');

  await selectMiddle(page);
  await press(page, 'Delete these readings');
  await shows(page, /1 reading \(999 °C\) will disappear.*Alerts and exports keep/, 'dialog');
  await fill(page, 'Reason', '<b>Probe test');
  await press(page, 'Delete readings');
  await shows(page, /Shelf.* <b>Probe test · .*Humidty is merged into Humidity/, '.corrections');
  await chartShows(page, /^(?!.*999).*Shelf/);

  await chooseAction(page, 'Humidity', 'Delete metric');
  await shows(page, /5 readings .* merged from Humidty\. To delete those/, 'dialog');
  await fill(page, 'Reason', 'Unused');
  await press(page, 'Delete metric');
  await chartShows(page, /^(?!.*81\.9).*Shelf/);
  await page.waitForSelector('.value-panel', { hidden: true });
  await clickOn(page, '.toast button');
  await shows(page, '81.9', '.current-values');
  await chooseAction(page, 'Humidity', 'Hide');
  await shows(page, /is hidden.* Undo/, '.value-panel .toast');
  await closePanel(page);
  await shows(page, /^(?!.*81\.9).*Hidden metrics \(1\)/, '.current-values');
  await chartShows(page, /^(?!.*Humidity).*Shelf/);
  await assertForEverybody(page);

  await browser.go(page, '/records?devices=north-1&show');
  await shows(page, /Deleted readings, .* Readings: 1; Min: 999 °C; Max: 999 °C.* Reason: <b>Probe test/);

  const operator = await browser.open(`${DEVICE_PAGE}#welcome=${await api.createLink('otto')}`);
  await press(operator, LABEL);
  await shows(operator, /^Rename Hide Mark as counter$/, '.metric-corrections');
  await closePanel(operator);
  await shows(operator, 'Probe test', '.corrections');
  assert.deepEqual(await visibleTexts(operator, '.delete-selection, .corrections button'), ['Undo']);
  await clickOn(operator, '.corrections button');
  await shows(operator, 'Humidty', '.current-values');
});
