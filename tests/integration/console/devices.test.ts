import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { after, before, test } from 'node:test';
import type { HTTPRequest, Page } from 'puppeteer-core';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { addKey } from '../../../control/fleet/credentials/change-keys.ts';
import { retireDevice } from '../../../control/fleet/devices/change-device.ts';
import { registerDevices } from '../../../control/fleet/devices/register-devices.ts';
import { reviewReport } from '../../../control/fleet/records/reviews.ts';
import { recordStatus } from '../../../platform/redis/device-management.ts';
import { DeviceRemover } from '../../../services/worker/removal/device-remover.ts';
import { runErasures } from '../../../services/worker/removal/run-erasures.ts';
import {
  DRAFT,
  says,
  untilLoaded,
  visibleTexts,
  type ConsoleBrowser,
} from '../../../testbed/browser/console-browser.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import {
  assertForEverybody,
  choose,
  click,
  clickOn,
  enableMaps,
  fill,
  openConsoleBrowser,
  PHONE,
  press,
  shows,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { insertSite } from '../../support/insert-site.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { expectOk, openApi, operator, type RunningApi } from '../../support/running-api.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

let api: RunningApi;
let browser: ConsoleBrowser;
let page: Page;

const temperature = (value: number, ageS: number) =>
  numberReading('temperature', (Date.now() - ageS * 1000) * 1000, value, 'Cel');

before(async () => {
  api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  const warm = { scope: { metrics: ['temperature'] }, status: 'Actual' };
  const region = await ObservedRegion.open(api.stores, [
    thresholdRule({ ...warm, id: 'a-warm', headline: 'Warm', severity: 'Minor' }),
    thresholdRule({ ...warm, id: 'b-too-warm', headline: 'Too warm' }),
    thresholdRule({ ...warm, id: 'c-trial', headline: 'Trial', severity: 'Extreme', status: 'Test' }),
  ]);
  await using _storing = await startStoringAlerts(api.stores);
  await region.send(
    { device: 'north-1', readings: [temperature(12, 9), temperature(-18, 6), temperature(-5.1, 3)] },
    { device: 'south-1', readings: [temperature(11.5, 3)] },
    { device: 'nowhere-1', readings: [temperature(-18.25, 7200)] },
  );
  await eventually(async () => {
    const { rows } = await api.stores.database.query('SELECT state, count(*)::int FROM alerts GROUP BY 1 ORDER BY 1');
    assert.deepEqual(rows, [
      { state: 'active', count: 3 },
      { state: 'cleared', count: 3 },
    ]);
  });
  const status = { board: 'esp32c3', uptime_s: 5, reset_cause: 'brownout', rssi_dbm: -71, clock: 'ntp' };
  const update = { version: '1.5.0', state: 'failed', reason: 'rolled-back' };
  await recordStatus(api.stores.redis, 'north-1', { ...status, firmware: '1.4.0', update }, Date.now());
  await recordStatus(api.stores.redis, 'south-1', { ...status, firmware: '1.5.0' }, Date.now());
  await api.signInAs({ handle: 'ana', role: 'admin' });
  browser = await openConsoleBrowser(api.url);
  page = await browser.open(`/devices#welcome=${await api.createLink('ana')}`);
  await untilLoaded(page);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

test('the list shows the latest value with its sign and age, and the most severe active alert', async () => {
  const cell = (device: string, selector: string) => textOf(page, `tr:has([href="/devices/${device}"]) ${selector}`);
  await says(page, 'north-1');
  assert.match(await cell('north-1', '.value'), /^−5\.1\s°CTemperature · \d+\s\w+ ago$/);
  assert.match(await cell('south-1', '.value'), /^11\.5\s°C/);
  assert.match(await cell('nowhere-1', '.value'), /^−18\.25\s°CTemperature · 2\sh ago$/);
  assert.equal(await cell('south-1', '.alert-mark'), 'Severe Too warm');
  assert.equal(await cell('north-1', '.alert-mark'), '');
  await assertForEverybody(page);
});

test('a response does not make the page send the same request again', async () => {
  const urls: string[] = [];
  const record = (request: HTTPRequest): void => void urls.push(request.url());
  page.on('request', record);
  await browser.load(page, '/devices');
  for (let frame = 0; frame < 60; frame++) await page.evaluate('new Promise(requestAnimationFrame)');
  page.off('request', record);
  const requests = urls.filter((url) => url.endsWith('/v1/rollouts')).length;
  // A busy API can cause a retry or two.
  assert.ok(requests >= 1 && requests <= 3, `${requests} requests for the rollouts`);
});

test('the list filters by firmware, and only a device that has reported shows a status', async () => {
  const lists = (names: readonly string[]) =>
    eventually(async () => assert.deepEqual(await visibleTexts(page, '.fleet .name'), names));
  await page.select('[aria-label=Firmware]', 'esp32c3 1.5.0');
  await lists(['south-1']);
  await page.select('[aria-label=Firmware]', '_problems');
  await lists(['north-1']);
  await says(page, 'Update failed');
  await browser.go(page, '/devices/north-1');
  await says(page, '1.5.0, failed, rolled back');
  await browser.go(page, '/devices/nowhere-1');
  await says(page, 'nowhere-1');
  assert.equal(await page.$('[aria-labelledby=firmware]'), null);
});

test('a device page in the browser cache shows a key that was added since', async () => {
  await page.setCacheEnabled(true);
  await browser.go(page, '/devices/north-1');
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = { key_id: 'second-key', public_key: publicKey.export({ type: 'spki', format: 'pem' }) };
  expectOk(await addKey(api.stores, operator, 'north-1', key));
  await browser.load(page, '/devices/north-1');
  assert.match(await textOf(page, '[aria-labelledby=keys]'), /second-key/);
});

test('an API key is rotated and revoked, and the device is disabled and enabled, on its page', async () => {
  await browser.go(page, '/devices/north-1');
  await click(page, 'Diagnostics and keys');
  await press(page, 'Rotate');
  await submitDialog();
  await shows(page, /Copy the API key to the device now.* \S{20,}/, '[aria-labelledby=api-keys]');
  await clickOn(page, '[aria-labelledby=api-keys] .act');
  await submitDialog();
  await shows(page, /revoked/i, '[aria-labelledby=api-keys]');
  await assertForEverybody(page);
  await press(page, 'Disable');
  await submitDialog();
  await shows(page, 'Disabled', '.page-head');
  await press(page, 'Enable');
  await shows(page, 'Online', '.page-head');
});

const query = async (sql: string): Promise<unknown[]> => (await api.stores.database.query<object>(sql)).rows;
const submitDialog = () => clickOn(page, 'dialog[open] .btn.main');

test('devices are added by name in a row, with a position only if one is picked', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await browser.go(page, '/devices#add');
  await type(page, 'Device ID', 'north-1');
  await says(page, 'A device with the ID north-1 already exists.');
  await page.evaluate(`document.querySelector('.add [aria-invalid=true]').select()`);
  await page.keyboard.press('Backspace');
  await type(page, 'Name', 'Cámara 1');
  await press(page, 'New site');
  await type(page, 'Site name', 'Cellar');
  await press(page, 'Create site');
  await click(page, 'Owner, tags and position');
  await type(page, 'Tags', 'cold');
  await press(page, 'Add device');
  await says(page, 'Cámara 1 added');
  await says(page, 'Try it with curl');
  assert.equal(await page.evaluate('scrollY'), 0, 'the tabs stay clear of the alert strip');
  assert.match(await textOf(page, '.add .shell code'), /enrol camara-1 te_.*post camara-1 temperature Cel/s);
  await press(page, 'Arduino');
  await says(page, 'A board cannot reach 127.0.0.1');
  await fill(page, 'Address for readings', 'https:/');
  await says(page, 'Enter an address that starts with');
  await fill(page, 'Address for readings', 'https://sensors.example.org/');
  await shows(page, /setCACert.*begin\("https:\/\/sensors.example.org", "camara-1", "te_[\w-]{43}"\)/, '.example-code');
  await says(page, 'How to turn on LAN access');
  await press(page, 'Add another');
  await using _maps = await enableMaps(page);
  await press(page, 'Pick on map');
  await (await page.waitForSelector('.position-field .map[aria-busy=false] .canvas'))?.click();
  await says(page, 'Clear position');
  await assertForEverybody(page);
  await press(page, 'Add device');
  await says(page, 'Enrolment tokens of all 2 devices');
  await assertForEverybody(page);
  assert.deepEqual(
    await query(
      `SELECT id, name, site, tags, position IS NOT NULL AS placed FROM devices WHERE id LIKE 'camara%' ORDER BY id`,
    ),
    [
      { id: 'camara-1', name: 'Cámara 1', site: 'Cellar', tags: ['cold'], placed: false },
      { id: 'camara-2', name: 'Cámara 2', site: 'Cellar', tags: ['cold'], placed: true },
    ],
  );
});

test('a site is renamed, given to selected devices as a label is, and used as a filter, and its deletion keeps them', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await insertSite(api.stores.database, 'shed', 'Shed');
  await browser.go(page, '/settings/zones/shed');
  await click(page, 'Rename Shed');
  await fill(page, 'Site name', 'Barn');
  await submitDialog();
  await says(page, 'Barn saved');
  await assertForEverybody(page);

  await browser.go(page, '/devices?text=nowhere-1');
  await clickOn(page, '.select-all input');
  await press(page, 'Edit');
  await page.waitForSelector('dialog .site-field option[value=Barn]');
  await fill(page, 'Site', 'barn');
  await says(page, '“Barn” already exists');
  await submitDialog();
  await says(page, 'write "Barn"');
  await fill(page, 'Site', 'Loft');
  await submitDialog();
  await eventually(async () =>
    assert.deepEqual(await query(`SELECT site FROM devices WHERE id = 'nowhere-1'`), [{ site: 'Loft' }]),
  );
  await shows(page, /"Loft" is only a label/, '.toast.warning');
  await clickOn(page, '.toast.warning button');
  assert.equal(await page.$('.toast.warning'), null);
  await browser.load(page, '/devices?text=nowhere-1');
  await clickOn(page, '.select-all input');
  await press(page, 'Edit');
  await fill(page, 'Site', 'Barn');
  await submitDialog();
  await shows(page, 'Barn', 'td.site');
  await browser.go(page, '/devices');
  await choose(page, 'Site or zone', 'Barn (site)');
  await eventually(async () => assert.deepEqual(await visibleTexts(page, 'td.site'), ['Barn']));
  assert.doesNotMatch(await textOf(page, '.fleet thead'), /Zone/);

  await browser.go(page, '/settings/zones');
  await click(page, 'Delete Barn');
  await submitDialog();
  await eventually(async () => assert.deepEqual(await query(`SELECT id FROM zones WHERE id = 'shed'`), []));
  assert.equal((await query(`SELECT FROM devices WHERE id = 'nowhere-1'`)).length, 1);
});

test('selected devices go into maintenance, which the device page shows and ends', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await browser.load(page, '/devices');
  for (const name of ['Cámara 1', 'Cámara 2']) await clickOn(page, `[aria-label="Select ${name}"]`);
  await press(page, 'Maintenance…');
  await type(page, 'Note', 'Defrosting');
  await submitDialog();
  await eventually(async () =>
    assert.match(await textOf(page, 'tr:has([href="/devices/camara-2"])'), /Maintenanceuntil /),
  );
  await assertForEverybody(page);
  assert.match(await textOf(page, '.states'), /Offline\s*0.*Maintenance\s*2/);
  await browser.go(page, '/devices/camara-2');
  await says(page, 'In maintenance until');
  await says(page, 'Service history');
  await assertForEverybody(page);
  await press(page, 'End maintenance');
  await says(page, 'Maintenance ended for Cámara 2');
  assert.deepEqual(await query('SELECT device_id, note FROM device_maintenance WHERE ends_at > now()'), [
    { device_id: 'camara-1', note: 'Defrosting' },
  ]);
});

test('the device page says why messages are rejected, clears a position, and replaces the hardware', async () => {
  await using _worker = startRegistryWorker(api.stores);
  const detail = '/0/t the reading is older than 7 days';
  const rejection = { code: 'schema-invalid', detail, at_ms: Date.now(), since_ms: Date.now(), count: 1 };
  await api.stores.redis.hset(redisKeys.rejections, 'north-1', JSON.stringify([rejection]));
  await browser.load(page, '/devices/north-1');
  assert.equal(await textOf(page, '.page-head .state'), 'Rejected');
  assert.match(await textOf(page, '.device-notice'), /Reading 1, time: the reading is older than 7 days/);
  await press(page, 'Edit');
  await type(page, 'Owner', 'Ana');
  await press(page, 'Clear position');
  await submitDialog();
  await says(page, 'Saved');
  assert.deepEqual(await query(`SELECT owner, position FROM devices WHERE id = 'north-1'`), [
    { owner: 'Ana', position: null },
  ]);
  await press(page, 'Replace hardware');
  await submitDialog();
  await page.waitForSelector('dialog[open] .labels svg.qr');
  await shows(page, 'Put this token in it', 'dialog');
  assert.doesNotMatch((await visibleTexts(page, 'dialog')).join(), /device\.add/);
  await click(page, 'Start again from example code');
  await shows(page, /sends an invented value.*device\.add\("temperature", 21\.5, "Cel"\)/s, 'dialog');
  await assertForEverybody(page);
  await shows(page, 'Waiting for the first reading', 'dialog');
  await submitDialog();
  await says(page, 'Hardware replaced');
  await says(page, 'Waiting for enrolment');
});

test('a retired device is restored from its filter, and an erased one is gone but noted in reports', async () => {
  await using _worker = startRegistryWorker(api.stores);
  await insertSite(api.stores.database, 'bench', 'Bench');
  const board = deviceRegistration('board', { name: 'Test board', site: 'Bench' });
  valueOf(await registerDevices(api.stores, ADMIN, [board]));
  valueOf(await retireDevice(api.stores, ADMIN, board.id));
  await browser.go(page, '/devices');
  await press(page, 'Retired');
  await shows(page, 'Test board', '.retired');
  await click(page, 'Restore Test board');
  await says(page, 'No retired devices');

  await browser.go(page, '/devices/board');
  await press(page, 'Erase');
  await shows(page, /no Undo.*Will disappear.*all its readings.*Will stay.*audit log/s, 'dialog');
  await fill(page, 'Reason', '<b>Bench</b> test');
  await submitDialog();
  await shows(page, 'Erasing Test board', 'dialog');
  const remover = new DeviceRemover(api.stores, [...Array(SHARD_COUNT).keys()]);
  await eventually(async () => {
    assert.equal(await runErasures(api.stores, remover, Date.now(), new AbortController().signal), false);
  });
  await says(page, 'Test board erased');
  const today = new Date().toISOString().slice(0, 10);
  // Midnight may have passed since the erasure.
  const yesterday = new Date(Date.parse(today) - 86_400_000).toISOString().slice(0, 10);
  await browser.load(page, `/records?zone=bench&from=${yesterday}&to=${today}&time_zone=UTC&show=report`);
  await shows(page, /Erased device: Test board.*by ana\. Reason: <b>Bench<\/b> test/s, '.report');

  const review = { from: today, to: today, time_zone: 'UTC', devices: [{ id: 'south-1', digest: '0', metrics: [] }] };
  valueOf(await reviewReport(api.stores, ADMIN, review));
  await browser.go(page, '/devices/south-1');
  await press(page, 'Erase');
  await shows(page, /cannot be erased.*1 review of a report.*retire it/s, 'dialog');
  await submitDialog();
});

test('the console credits GeoNames', async () => {
  assert.equal(await textOf(page, '.user-menu .credit'), 'Place names: GeoNames, CC BY 4.0');
});

test('on a phone, the drawer starts below the alert strip', async () => {
  await page.setViewport(PHONE);
  await browser.go(page, '/devices#add');
  const strip = await (await page.waitForSelector('.alert-strip'))?.boundingBox();
  const drawer = await (await page.waitForSelector('.add'))?.boundingBox();
  assert.ok(strip && drawer && drawer.y >= strip.y + strip.height, JSON.stringify({ strip, drawer }));
});

test('the menu fits on a phone', async () => {
  await page.setViewport(PHONE);
  await clickOn(page, '.user-menu summary');
  await shows(page, /Help for this page.*Toggle theme.*Language.*Sign out/s, '.user-menu .menu');
  const box = await (await page.$('.user-menu .menu'))?.boundingBox();
  const tabs = await (await page.$('.tabs'))?.boundingBox();
  assert.ok(box && tabs && box.x >= 0 && box.y >= 0 && box.y + box.height <= tabs.y, JSON.stringify(box));
  await clickOn(page, '.user-menu summary');
});

test("another alert is not shown above an alert's own bar", async () => {
  await clickOn(page, '.alert-strip a');
  await page.waitForSelector('main .band');
  await shows(page, 'Alerts', '.tabs [data-count]');
  assert.deepEqual(await visibleTexts(page, '.alert-strip'), []);
});

test('Jobs is linked from Settings', async () => {
  await click(page, 'Settings');
  await click(page, 'Jobs');
  await shows(page, 'Jobs', '.section-nav [aria-current]');
});

test('the search finds pages, sites and devices, and opens them by keyboard', async () => {
  await insertSite(api.stores.database, 'almacen', 'Almacén');
  await page.setViewport(DRAFT);
  const search = async (text: string, expected: RegExp): Promise<void> => {
    await page.keyboard.down('Control');
    await page.keyboard.press('k');
    await page.keyboard.up('Control');
    await page.waitForSelector('[role=combobox]:focus');
    await page.keyboard.sendCharacter(text);
    await shows(page, expected, '.search-panel');
  };
  const opens = async (address: string): Promise<void> => {
    await page.keyboard.press('Enter');
    await page.waitForSelector('.search-dialog', { hidden: true });
    assert.equal(page.url(), api.url + address);
  };
  await search('ntfy', /^Notifications Page · Notifications 1 result$/);
  await opens('/settings/channels');
  await search('temperat', /Temperature Chart of \d devices/);
  await page.keyboard.press('Escape');
  await page.waitForSelector('.search-dialog', { hidden: true });
  await search('ntfy', /1 result$/);
  // A dialog reports that it has closed only in the next frame, and the shortcut can come before that.
  await page.evaluate(`new Promise((resolve) => {
    const dialog = document.querySelector('.search-dialog');
    dialog.addEventListener('close', resolve);
    dialog.close();
    dispatchEvent(new KeyboardEvent('keydown', { key: 'k', ctrlKey: true }));
  })`);
  assert.ok(await page.$('.search-dialog:modal'), 'the search has opened again');
  await search('ALMACEN', /^Almacén Site 1 result$/);
  await opens('/?site=almacen#sensors');
  await search('th-1', /^north-1 Device.* south-1 Device.* 2 results$/);
  await assertForEverybody(page);
  await page.keyboard.press('ArrowDown');
  await shows(page, 'south-1', '[aria-selected=true]');
  await opens('/devices/south-1');
});

test('a viewer is offered nothing that needs a higher role', async () => {
  await api.signInAs({ handle: 'vera', role: 'viewer' });
  const viewer = await browser.open(`/settings/people#welcome=${await api.createLink('vera')}`);
  await press(viewer, 'New token');
  await viewer.waitForSelector('[name=scope]');
  assert.equal(await viewer.evaluate(`document.querySelector('[name=scope]').length`), 1);
  assert.deepEqual(await visibleTexts(viewer, '.nav a'), ['Home', 'Alerts', 'Devices', 'Settings']);
  await press(viewer, 'Search');
  await fill(viewer, 'Search devices', 'ntfy');
  await shows(viewer, 'No results', '.search-panel');
  await click(viewer, 'Close');
  for (const path of ['/settings/zones/north', '/plan']) {
    await browser.go(viewer, path);
    assert.deepEqual(await visibleTexts(viewer, '.sidebar :is(button, input:read-write)'), [], path);
  }
  await viewer.close();
});
