import assert from 'node:assert/strict';
import { test } from 'node:test';
import { says, WIDE } from '../../../testbed/browser/console-browser.ts';
import { chooseTemplate, openConsoleBrowser, textOf } from '../../support/console-browser.ts';
import { PLACES } from '../../support/observed-region.ts';
import { openPlatform } from './platform.ts';
import { raiseQuake, seedTwoZones } from './two-zones.ts';

test('the console offers a zone admin only what the API allows', async () => {
  await using platform = await openPlatform();
  await seedTwoZones(platform);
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

test('the console shows a zone admin accurate, readable labels', async () => {
  await using platform = await openPlatform();
  const { api, succeed } = platform;
  const { root, north } = await seedTwoZones(platform);
  await succeed(north, 'POST /v1/tokens', { name: 'script', scopes: ['administer'] });
  await api.stores.database.query(
    `UPDATE devices SET name = 'Escuela Primaria Benito Juárez, aula 12' WHERE id = 'north-1'`,
  );
  await using browser = await openConsoleBrowser(api.url, 'full');
  const page = await browser.open(`/settings/people#welcome=${await api.createLink('north-admin')}`);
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
