import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { createSignInLink } from '../../../control/accounts/create-sign-in-link.ts';
import { openConsoleBrowser, press, says, type ConsoleBrowser } from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../support/control.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let browser: ConsoleBrowser;
let page: Page;
before(async () => {
  // No notifier runs, so nothing connects to these channels.
  platform = await openNotifying();
  await platform.addPerson('ana', { role: 'admin', name: 'Ana Ruiz' });
  await platform.addMailChannel(2525);
  await platform.addChannel({ kind: 'webhook', id: 'siren', name: 'Siren', url: 'http://127.0.0.1:2526/' });
  browser = await openConsoleBrowser(await platform.startApi());
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'ana'));
  page = await browser.open(`/settings/channels#welcome=${code}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

const query = async (sql: string): Promise<unknown[]> => (await platform.stores.database.query<object>(sql)).rows;

test('a new route is a draft until it is saved', async () => {
  await press(page, 'Add a route');
  await says(page, 'Not saved yet. Once saved, it also applies to active alerts.');
  await says(page, '0 alerts in 30 days.');
  await press(page, 'Discard');
  await page.waitForSelector('.route', { hidden: true });
  assert.deepEqual(await query('SELECT id FROM routes'), []);

  await press(page, 'Add a route');
  await page.waitForSelector('.route select');
  await page.select('.route select', 'Extreme');
  assert.deepEqual(await query('SELECT id FROM routes'), []);
  await press(page, 'Save');
  await page.waitForSelector('.route:not(.changed)');
  assert.equal(await page.evaluate(`document.querySelector('.route select').value`), 'Extreme');
  assert.deepEqual(await query('SELECT all_clear, version FROM routes'), [{ all_clear: true, version: 1 }]);
});
