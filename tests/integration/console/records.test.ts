import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { evenTimes, rowPack } from '../../../testbed/readings/waveforms.ts';
import { says, untilLoaded, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import {
  assertForEverybody,
  fill,
  openConsoleBrowser,
  press,
  pressByKeyboard,
  shows,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { addVoid } from '../../../control/fleet/voids/change-voids.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openApiOnScene, type RunningApi } from '../../support/running-api.ts';
import { COLD_STORE, usOf } from '../../support/scenes/cold-store.ts';

const ADDRESS = '/records?from=2025-10-25&to=2025-10-28&time_zone=Europe/Madrid';

let api: RunningApi;
let browser: ConsoleBrowser;
let page: Page;

before(async () => {
  api = await openApiOnScene(COLD_STORE);
  await new Registry(api.stores.database).retireDevice('fridge-1');
  browser = await openConsoleBrowser(api.url);
  page = await browser.open(`${ADDRESS}#welcome=${await api.createLink('ana')}`);
  await untilLoaded(page);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const visibleText = async (): Promise<string> =>
  String(await page.evaluate('document.body.innerText')).replaceAll(/\s+/g, ' ');

/** The text on paper, which includes the folded details. */
async function printedText(): Promise<string> {
  await page.emulateMediaType('print');
  const text = await visibleText();
  await page.emulateMediaType();
  return text;
}

test('the printed report has the daily values, gaps and excursions, and nothing of the console', async () => {
  await press(page, 'Show report');
  await says(page, 'End of report: 2 devices');
  await assertForEverybody(page);
  const text = await printedText();
  for (const expected of [
    'Kitchen 1 device Incidents 1 Time out of range 30 min Uptime Not measured With incidents Cámara 1',
    'Europe/Madrid (UTC+02:00, UTC+01:00)',
    '2025-10-26 −1.50 11.25 4.08 4.14 30 min 150 Excursion',
    '2025-10-27 4.00 4.00 4.00 4.00 0 133 Incomplete',
    '2025-10-28 – – – – – 0 No data',
    '2025-10-27 07:10 to 2025-10-27 09:00 (1 h 50 min)',
    'Start 2025-10-26 11:00:00 End 2025-10-26 11:30:00 Duration 30 min Peak 11.25 °C Limit above 8 °C 24-hour MKT 4.15 °C',
    'The 24-hour MKT covers 2025-10-25 12:30 to 2025-10-26 11:30.',
    'Do not judge an excursion by the MKT of a day or a period',
    'Acknowledged by Ana Ruiz (ana): Door was ajar',
    'Moved the <b>fish</b> to fridge 2',
    'Not in service in this period: =Freezer; "two"',
    'Cámara 1: Data gaps (2)',
    'No calibration was recorded for this period',
    'Cámara 1: Excursions (1)',
    'Cámara 1: Too warm',
    'Reviewed by (name, date, signature)',
  ]) {
    assert.ok(text.includes(expected), `${expected} is not in: ${text}`);
  }
  assert.doesNotMatch(text, /Show report|Mark as reviewed|Overview|Details/);
});

test('a review replaces the signature line', async () => {
  await press(page, 'Mark as reviewed');
  await fill(page, 'Note (optional)', 'Stock <b>checked</b>');
  await press(page, 'Save');
  await says(page, 'by Ana Ruiz (ana) · Stock <b>checked</b>');
  assert.equal(await page.$('.signature'), null);
});

test('a device that is added after the period leaves its review complete', async () => {
  await new Registry(api.stores.database).registerDevices([deviceRegistration('fridge-3')]);
  await browser.load(page, ADDRESS);
  await press(page, 'Show report');
  await says(page, 'End of report: 3 devices');
  assert.doesNotMatch(await visibleText(), /· Only/);
  assert.equal(await page.$('.signature'), null);
});

test('the report explains a gap in an excursion and a later certificate, and first limits are no change', async () => {
  await api.stores.database.query(
    `DELETE FROM readings_minute WHERE time BETWEEN '2025-10-26T10:10Z' AND '2025-10-26T10:30Z';
     UPDATE rules SET created_at = '2025-10-26T00:00Z';
     INSERT INTO calibrations (device_id, metric_id, value_offset, calibrated_on, certificate, due_on, in_force_from, recorded_at, recorded_by)
     SELECT device_id, metric_id, 1, '2025-01-01', 'C-1', '2026-01-01', now(), now(), 'operator:ana' FROM metrics`,
  );
  await press(page, 'Show report');
  await says(page, 'Its duration includes a data gap');
  const text = await visibleText();
  assert.match(text, /certificate C-1, due 2026-01-01\. Recorded later/);
  assert.match(text, /Readings cover only 23 h 40 min of it/);
  assert.doesNotMatch(text, /The limits changed/);
});

test('the browser downloads the export from the server', async (t) => {
  const downloadPath = await mkdtemp(join(tmpdir(), 'telltale-download-'));
  t.after(async () => await rm(downloadPath, { recursive: true }));
  const session = await page.browser().target().createCDPSession();
  const browserContextId = page.browserContext().id ?? '';
  await session.send('Browser.setDownloadBehavior', { behavior: 'allow', downloadPath, browserContextId });
  await press(page, 'Export CSV');
  const csv = await eventually(() => readFile(join(downloadPath, 'readings-2025-10-25-to-2025-10-28.csv'), 'utf8'));
  assert.equal(csv.split('\r\n').length, 144 + 150 + 133 + 2);
  assert.match(csv, /^\ufefflocal_time,.*\r\n2025-10-25 00:00:00,UTC\+02:00,fridge-1,Cámara 1,temperature,4,Cel,/);
});

test('a move to wider limits is not shown as the end of monitoring', async () => {
  const { rows } = await api.stores.database.query<{ id: string }>(
    `WITH moved AS (UPDATE alerts SET state = 'cancelled', end_reason = 'limits_changed' WHERE state = 'cleared' RETURNING id, version)
     UPDATE alert_transitions t SET kind = 'cancelled', evidence = evidence || '{"allowed_by": "wider"}'
     FROM moved WHERE t.alert_id = moved.id AND t.version = moved.version RETURNING id`,
  );
  for (const path of [`/alerts/${rows[0]?.id}`, ADDRESS]) {
    await browser.load(page, path);
    if (path === ADDRESS) await press(page, 'Show report');
    else await says(page, 'Ended by a change of limits');
    await says(page, 'Ended because other limits applied');
    assert.doesNotMatch(await visibleText(), /No longer monitored|may have continued/);
  }
});

test('a phone shows the time out of range without scrolling, and breaks no date', async () => {
  await page.setViewport({ width: 375, height: 800 });
  const faults = await page.evaluate(`(() => {
    const figures = [...document.querySelectorAll('.site-record .figures dd')];
    const isCut = figures.length === 0 || figures.some((each) => each.getBoundingClientRect().right > innerWidth);
    const faults = isCut ? ['Out of range'] : [];
    const walker = document.createTreeWalker(document.querySelector('.report'), NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      for (const { 0: date, index } of walker.currentNode.data.matchAll(/\\d{4}-\\d\\d-\\d\\d/g)) {
        const range = new Range();
        range.setStart(walker.currentNode, index);
        range.setEnd(walker.currentNode, index + date.length);
        if (range.getClientRects().length > 1) faults.push(walker.currentNode.data);
      }
    }
    return faults;
  })()`);
  assert.deepEqual(faults, []);
});

test("an alert's page keeps its facts, and says why its chart lacks deleted readings", async () => {
  const bounds = { from: '2025-10-26T10:00:00Z', to: '2025-10-26T10:30:00Z' };
  valueOf(await addVoid(api.stores, ADMIN, 'fridge-1', { metric: 'temperature', ...bounds, reason: '<b>Test</b>' }));
  const { rows } = await api.stores.database.query<{ id: string }>('SELECT id FROM alerts');
  await browser.go(page, `/alerts/${rows[0]?.id}`);
  await shows(
    page,
    /The chart leaves out readings that .* deleted: .* · <b>Test<\/b>.*Value when raised: 9 °C/,
    '.incident-story',
  );
});

test('the report lists an exemption, and marks its days', async () => {
  await api.stores.database.query(
    `UPDATE rules SET created_at = '2025-10-26T12:00Z', definition = definition || '{"status": "Actual", "exempt": true, "limit_for": "device", "scope": {"metrics": ["temperature"], "devices": ["fridge-1"]}}'`,
  );
  await browser.load(page, ADDRESS);
  await press(page, 'Show report');
  await says(page, 'End of report');
  assert.match(await visibleText(), /Exempt from limits: 2025-10-26 13:00 to 2025-10-29 00:00\./);
  assert.match(await visibleText(), /2025-10-27 [^A-Z]+ Incomplete, Exempt from limits/);
});

test("several devices are folded on screen and complete in print, and a meter's record has its consumption", async () => {
  const { database } = api.stores;
  await new Registry(database).registerDevices([deviceRegistration('meter', { name: '<b>Main</b>', site: 'Kitchen' })]);
  const timesUs = evenTimes(usOf('2025-10-24T22:00:00Z'), 48, 3600e6);
  const pack = rowPack({ device: 'meter', timesUs, metrics: { energy: (_, hour) => (100 + hour) * 3.6e6 } });
  await new ReadingsStore(database, 1).store([{ ...pack, units: ['J'] }]);
  await browser.load(page, `${ADDRESS}&show=report`);
  await shows(page, /Kitchen 2 devices.*Consumption <b>Main<\/b> at least 47 kWh/, '.site-record');
  assert.doesNotMatch(await visibleText(), /Whole period/);
  await assertForEverybody(page);
  const days =
    /2025-10-25 23 kWh 2025-10-26 24 kWh 2025-10-27 Not measured 2025-10-28 Not measured Whole period 47 kWh/;
  const printed = await printedText();
  assert.match(printed, days);
  assert.match(printed, /Cámara 1: Too warm/);
  assert.doesNotMatch(printed, /No numeric readings/);
  await pressByKeyboard(page, 'Details');
  await shows(page, days, '.device-record:has([aria-expanded=true])');

  // A chosen counter is among the report's metrics, as a watched one is.
  await browser.load(page, '/records?from=2025-10-25&to=2025-12-31&time_zone=UTC&devices=meter&metrics=energy&show');
  await shows(page, '2025-10 46 kWh 2025-11 Not measured 2025-12 Not measured Whole period 46 kWh');
  assert.doesNotMatch(await visibleText(), /Min Max Mean/);
});
