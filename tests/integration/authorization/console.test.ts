import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { says, WIDE } from '../../../testbed/browser/console-browser.ts';
import {
  chooseTemplate,
  click,
  enableMapsInWholeSweep,
  fill,
  openConsoleBrowser,
  press,
  shows,
  textOf,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { PLACES } from '../../support/observed-region.ts';
import { openPlatform, type Platform } from './platform.ts';
import { raiseDeviceAlert, raiseQuake, seedTwoZones } from './two-zones.ts';

let platform: Platform;
let root: string;
let north: string;

before(async () => {
  platform = await openPlatform();
  ({ root, north } = await seedTwoZones(platform));
});
after(() => platform[Symbol.asyncDispose]());

test('the console shows a zone admin accurate, readable labels', async () => {
  const { api, succeed } = platform;
  await succeed(north, 'POST /v1/tokens', { name: 'script', scopes: ['administer'] });
  await api.stores.database.query(
    `UPDATE devices SET name = 'Escuela Primaria Benito Juárez, aula 12' WHERE id = 'north-1'`,
  );
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/settings/people#welcome=${await api.createLink('north-admin')}`);
  await page.setViewport(WIDE);
  await using _maps = await enableMapsInWholeSweep(page);
  await page.waitForSelector('.tokens tbody tr');
  assert.match(await textOf(page, '.tokens tbody tr'), /Full access, same sites and zones as north-admin/);

  const id = await raiseQuake(platform, { origin: PLACES.south, magnitude: 7 });
  await browser.go(page, `/alerts/${id}`);
  await says(page, '1 station outside your zones triggered');
  assert.doesNotMatch(await textOf(page, 'main'), /Outside your zones/);
  const isOverprinted = `[...document.querySelectorAll('.section text.name')].some(
    (name) => name.getBoundingClientRect().right > name.nextElementSibling.getBoundingClientRect().left)`;
  await page.waitForSelector('.section text.name');
  assert.equal(await page.evaluate(isOverprinted), false);

  const visitor = await browser.open('/public');
  await visitor.setViewport(WIDE);
  await visitor.waitForSelector('.other-places li > *');
  const isClipped = `[...document.querySelectorAll('.other-places li > *')].some((town) => town.scrollWidth > town.clientWidth)`;
  assert.equal(await visitor.evaluate(isClipped), false);

  const invitation = await api.ask('POST', '/v1/invitations', {
    token: north,
    body: { role: 'operator', zones: ['north'] },
  });
  const guest = await browser.open(`/#join=${String(invitation.body['code'])}`);
  await says(guest, 'Role: Operator. Access: The north.');

  await succeed(root, `POST /v1/alerts/${id}/cancellation`, { reason: 'False alarm' });
  await page.bringToFront();
  await page.setViewport({ width: 375, height: 740 });
  await browser.load(page, `/alerts/${id}`);
  await page.waitForSelector('.band');
  assert.match(String(await page.evaluate(`document.querySelector('.band').innerText`)), /False alarm/);
  assert.deepEqual(browser.faults, []);
});

test('the console offers a zone admin only what the API allows', async () => {
  await using browser = await openConsoleBrowser(platform.api.url);
  const page = await browser.open(`/settings/channels#welcome=${await platform.api.createLink('north-admin')}`);
  const textsOf = async (selector: string) =>
    (await page.evaluate(
      `[...document.querySelectorAll('${selector}')].map((each) => each.textContent.trim())`,
    )) as string[];

  await page.waitForSelector('.route');
  assert.deepEqual(await textsOf('a[href^="/security"]'), []);
  assert.deepEqual(await textsOf('button.name'), ['a-north-mail', 'north-hook', 'north-spare']);
  assert.deepEqual(await textsOf('span.name'), ['mail', 'siren']);
  assert.equal((await textsOf('.route')).length, 2);
  assert.equal((await textsOf('.route:has(button)')).length, 1);

  for (const path of ['/settings/zones', '/rules/shared-rule']) {
    await browser.go(page, path);
    assert.deepEqual(await textsOf('.page-head .btn.main'), [], path);
  }

  await browser.go(page, '/rules#add');
  await chooseTemplate(page, 'Cold chain');
  await page.waitForSelector('main.rule .page-head .btn.main');

  await browser.go(page, `/alerts/${await raiseQuake(platform)}`);
  assert.equal((await textsOf('.lead button')).length, 1, 'acknowledge, but not cancel');

  await browser.go(page, '/security');
  await says(page, 'You do not have access to this page');
  assert.deepEqual(browser.faults, []);
});

/** Collects all that the API and the alert stream tell a page. */
async function listenTo(page: Page): Promise<readonly string[]> {
  const told: string[] = [];
  const session = await page.createCDPSession();
  await session.send('Network.enable');
  session.on('Network.webSocketFrameReceived', ({ response }) => told.push(response.payloadData));
  page.on('response', (response) => {
    if (!response.ok() || !response.url().includes('/v1/')) return;
    // The response to a page that has been left cannot be read.
    response.text().then(
      (text) => told.push(text),
      () => undefined,
    );
  });
  return told;
}

test('whoever is invited for one zone sees that zone alone, in every page, search, export and in the stream', async () => {
  const { api } = platform;
  await using browser = await openConsoleBrowser(api.url);
  const admin = await browser.open(`/settings/people#welcome=${await api.createLink('root')}`);
  await fill(admin, 'Zones', 'nor');
  await click(admin, 'The north');
  await press(admin, 'Create invitation link');
  const invitation = await shows(admin, /\S+#join=\S+/, '[role=status] .command code');
  await admin.close();

  const viewer = await browser.open('about:blank');
  const told = await listenTo(viewer);
  await viewer.goto(invitation);
  await fill(viewer, 'Name', 'Vera');
  await fill(viewer, 'Username', 'vera');
  await fill(viewer, 'Password', 'a long walk by the sea');
  await press(viewer, 'Create account');
  await viewer.waitForSelector('.status-indicator[data-state=live]');
  await raiseDeviceAlert(platform, 'south');
  const own = await raiseDeviceAlert(platform, 'north');
  const isOwnFrame = (text: string): boolean => text.includes('"type":"alert"') && text.includes(own);
  await eventually(() => assert.ok(told.some(isOwnFrame), 'the stream has not sent the alert'));
  await viewer.waitForSelector(`#main a[href="/alerts/${own}"]`);

  for (const path of [
    ...['/alerts?view=list', '/devices?text=canary', '/alerts', '/devices/north-1', '/devices/blind-spots'],
    ...['/statistics', '/rules', '/rules/shared-rule', '/settings/people', '/settings/zones', '/settings/jobs'],
    ...['/settings/channels', '/devices'],
  ]) {
    await browser.go(viewer, path);
  }
  const exported = viewer.waitForResponse((response) => response.url().endsWith('/v1/devices/export'));
  await press(viewer, 'Export');
  assert.match(await (await exported).text(), /^id,.*\r\nnorth-1,[^\n]*\r\n$/);
  assert.ok(told.length > 20, `only ${told.length} responses and frames were heard`);
  assert.deepEqual(
    told.filter((text) => text.includes('canary')),
    [],
  );

  await viewer.goto(`${api.url}/devices/canary-device`);
  await says(viewer, 'This does not exist, or you have no access to it.');
  // The browser itself reports what the API has refused.
  assert.deepEqual(
    browser.faults.filter((fault) => !/status of 40[34]/.test(fault)),
    [],
  );
});
