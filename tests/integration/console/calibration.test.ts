import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { fill, openConsoleBrowser, press, shows } from '../../support/console-browser.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi } from '../../support/running-api.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

test('a calibration is recorded on the device page, whose chart then shows corrected values and says so', async () => {
  await using api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  const region = await ObservedRegion.open(api.stores);
  await region.send({
    device: 'north-1',
    readings: [numberReading('temperature', (Date.now() - 5000) * 1000, 7.8, 'Cel')],
  });
  await using _worker = startRegistryWorker(api.stores);
  await api.signInAs({ handle: 'ana', role: 'operator', zones: null });
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(await api.createLink('ana').then((code) => `/#welcome=${code}`));
  await browser.go(page, '/devices/north-1');
  await press(page, 'Record a calibration');
  await fill(page, 'Offset', '0.5');
  await fill(page, 'Certificate', '<b>C-1</b>');
  await page.evaluate(`document.querySelectorAll('dialog [type=date]').forEach((input, at) => {
    input.value = ['2025-01-10', '2025-02-10'][at];
    input.dispatchEvent(new Event('input', { bubbles: true }));
  })`);
  await press(page, 'Save');
  await shows(page, /temperature \+0\.5 °C · Overdue.*Certificate <b>C-1<\/b>/);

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
