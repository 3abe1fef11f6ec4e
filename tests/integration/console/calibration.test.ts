import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { visibleTexts, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { click, clickOn, fill, openConsoleBrowser, press, shows } from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

let api: RunningApi;
let browser: ConsoleBrowser;
let page: Page;

const temperature = (value: number) => numberReading('temperature', (Date.now() - 5000) * 1000, value, 'Cel');

before(async () => {
  api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  const limit = { scope: { metrics: ['temperature'] }, unit: 'Cel', limit: 30, clear_limit: 29 };
  const region = await ObservedRegion.open(api.stores, [
    thresholdRule({ ...limit, id: 'room-limit', headline: 'Too warm', status: 'Actual' }),
  ]);
  await using _storing = await startStoringAlerts(api.stores);
  await region.send(
    { device: 'north-1', readings: [temperature(7.8)] },
    { device: 'south-1', readings: [temperature(35)] },
  );
  await eventually(async () => assert.equal((await api.stores.database.query('SELECT FROM alerts')).rowCount, 1));
  await api.signInAs({ handle: 'ana', role: 'admin', zones: null });
  browser = await openConsoleBrowser(api.url);
  page = await browser.open(`/devices#welcome=${await api.createLink('ana')}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const SPECIAL_WORDS =
  /earthquake|Last minute|Clock|Alert mode|CAP message|Unknown|fridge|cold|excursion|probe|calibrat|premises|MKT|inspection|room-limit/i;

async function showsPlainly(expected: string): Promise<void> {
  await shows(page, expected, 'main');
  await eventually(async () => assert.doesNotMatch((await visibleTexts(page, 'main')).join(), SPECIAL_WORDS));
}

test('the pages of room thermometers fold away the words of earthquakes, cold stores and the API', async () => {
  await showsPlainly('Latest value');
  await clickOn(page, '.alert-mark');
  await showsPlainly('Began');
  await browser.go(page, '/devices/north-1');
  await showsPlainly('Too warm');
  await browser.go(page, '/rules#add');
  await showsPlainly('More templates');
  await click(page, 'More templates');
  await shows(page, /Earthquake.*Cold chain.*Freezer/s, 'details');
  await browser.go(page, '/rules/room-limit');
  await showsPlainly('Save changes');
  await browser.go(page, '/records');
  await press(page, 'Show report');
  await showsPlainly('End of report');
  await page.evaluate(`document.querySelectorAll('.device-record button').forEach((button) => button.click())`);
  await showsPlainly('Whole period');
  await click(page, 'More options');
  await click(page, 'Report for a cold store');
  await shows(page, /Premises.*Excursions.*MKT/s, '.report');
});

test('a calibration is recorded on the device page, whose chart then shows corrected values and says so', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await browser.go(page, '/devices/north-1');
  await click(page, 'Diagnostics and keys');
  await press(page, 'Record a calibration');
  await fill(page, 'Offset', '0.5');
  await fill(page, 'Certificate', '<b>C-1</b>');
  await page.evaluate(`document.querySelectorAll('dialog [type=date]').forEach((input, at) => {
    input.value = ['2025-01-10', '2025-02-10'][at];
    input.dispatchEvent(new Event('input', { bubbles: true }));
  })`);
  await press(page, 'Save');
  await shows(page, /Temperature \+0\.5 °C · Overdue.*Certificate <b>C-1<\/b>/);

  await api.stores.database.query(`UPDATE calibrations SET in_force_from = in_force_from - interval '1 hour'`);
  await browser.load(page, '/devices/north-1');
  await shows(page, 'Values include a calibration offset (+0.5 °C)');
  assert.match(String(await page.evaluate(`document.querySelector('.chart').ariaLabel`)), /8\.3\s°C/);

  // The page shows 8.3, but the reference is compared with the raw 7.8.
  await press(page, 'Record a calibration');
  await fill(page, 'Reference value', '8.5');
  await shows(page, /Replaces \+0\.5 °C \(<b>C-1<\/b>\)\. The probe will read 8\.5 °C/);
  assert.equal(await page.evaluate(`document.querySelectorAll('dialog [type=number]')[2].value`), '0.7');
  await fill(page, 'Raw reading', '11.5');
  await shows(page, 'a wrong offset can hide an excursion');
});
