import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { says, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { assertForEverybody, click, openConsoleBrowser, type } from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { writeMmdb } from '../../support/mmdb-file.ts';
import { openVisitedApi, type VisitedApi } from '../../support/visited-api.ts';

let api: VisitedApi;
let browser: ConsoleBrowser;
let page: Page;

const OFFICE = '192.0.2.10';
const PROBER = '198.51.100.23';
const GUESSER = '203.0.113.77';
/** Whoever guesses is blocked after the last of them. */
const GUESSES = 14;

before(async () => {
  const path = join(mkdtempSync(join(tmpdir(), 'telltale-places-')), 'places.mmdb');
  writeMmdb(path, {
    '192.0.2.0/24': { country: 'MX', city: 'Chilpancingo' },
    '198.51.100.0/24': { country: 'DE', city: 'Frankfurt' },
    '203.0.113.0/24': { country: 'NL' },
  });
  api = await openVisitedApi({
    TELLTALE_API_GEOIP_PATH: path,
    TELLTALE_API_BLOCK_AFTER_WRONG_PASSWORDS: String(GUESSES - 1),
  });
  const people = await Promise.all(
    ['luis', 'marta', 'daniel'].map(async (handle) => await api.running.signInAs({ handle, role: 'admin' })),
  );
  for (const token of people) {
    for (const about of ['alerts', 'devices', 'rules', 'platform']) await api.visit(OFFICE, `/v1/${about}`, { token });
  }
  for (let count = 0; count < 35; count += 1) {
    await api.visit(PROBER, count % 2 === 0 ? '/wp-login.php' : '/.env');
    const body = { method: 'password', email: 'luis', password: `guess-${count}` };
    if (count < GUESSES) await api.visit(GUESSER, '/v1/sessions', { method: 'POST', body });
  }
  await eventually(async () => {
    const { rows } = await api.running.stores.database.query('SELECT FROM api_blocks');
    assert.equal(rows.length, 2);
  }, 60_000);
  browser = await openConsoleBrowser(api.running.url);
  page = await browser.open(`/security#welcome=${await api.running.createLink('marta')}`);
  await page.waitForSelector('header.top');
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

test('the page says who tried to get in, and that they are refused', async () => {
  await says(page, 'Suspicious activity from 2 addresses today. All are blocked.');
  await says(page, `${GUESSES} failed sign-ins for luis`);
  await says(page, 'Vulnerability scan');
  await says(page, 'such as /.env and /wp-login.php');
  await says(page, 'Frankfurt, Germany');
  await says(page, 'Attempted sign-in as luis');
  await says(page, 'no missing or altered entries');
  await assertForEverybody(page);
});

test('somebody is let in again, and somebody else refused, where that is read', async () => {
  await click(page, 'Unblock');
  await says(page, ' unblocked');
  await click(page, 'Block an address');
  await type(page, 'Address or country', 'the neighbours');
  await click(page, 'Block');
  // Where one can read it, and with what was typed.
  await page.waitForSelector('dialog[open] [role=alert]');
  await type(page, 'Address or country', '192.0.2.200');
  await click(page, 'Block');
  await says(page, '192.0.2.200 blocked');
  const { rows } = await api.running.stores.database.query('SELECT FROM api_blocks WHERE ended_at IS NULL');
  assert.equal(rows.length, 2);
});

test('requests are searched by what stands in the address, and everybody who is signed in is seen', async () => {
  await browser.load(page, `/security/requests?address=${PROBER}`);
  await says(page, 'Unknown path');
  await assertForEverybody(page);
  await click(page, 'Sessions');
  await says(page, 'daniel');
  await assertForEverybody(page);
  // There is no broadcaster, and one address was none.
  const faults = browser.faults.filter((fault) => !/\/ws\/alerts|status of 422/.test(fault));
  assert.deepEqual(faults, []);
});
