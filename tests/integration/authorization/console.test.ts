import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openConsoleBrowser, press, says } from '../../support/console-browser.ts';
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
  assert.equal((await textsOf('.route:has(button, select:enabled)')).length, 1);

  for (const path of ['/settings/zones', '/rules/shared-rule']) {
    await browser.go(page, path);
    assert.deepEqual(await textsOf('.page-head .btn.main'), [], path);
  }

  await browser.go(page, '/rules#add');
  await press(page, 'Cold');
  await page.waitForSelector('main.rule .page-head .btn.main');

  await browser.go(page, `/alerts/${await raiseQuake(platform)}`);
  assert.equal((await textsOf('.lead button')).length, 1, 'acknowledge, but not cancel');

  await browser.go(page, '/security');
  await says(page, 'You do not have access to this page');
  assert.deepEqual(browser.faults, []);
});
