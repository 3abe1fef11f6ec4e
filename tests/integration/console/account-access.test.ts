import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { findAccount } from '../../../control/identity/accounts/find-accounts.ts';
import { says, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { ApiClient } from '../../support/compat/api-client.ts';
import {
  assertForEverybody,
  click,
  clickOn,
  fill,
  openConsoleBrowser,
  press,
  shows,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { insertSite } from '../../support/insert-site.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

const PASSWORD = 'a walk by the sea';

let platform: Notifying;
let origin: string;
let browser: ConsoleBrowser;
let page: Page;
before(async () => {
  platform = await openNotifying();
  await platform.addPerson('root', { role: 'admin', email: null });
  await insertSite(platform.stores.database, 'north', 'North');
  await insertSite(platform.stores.database, 'south', 'South');
  await platform.projectRegistry();
  await platform.addMailChannel(2525);
  origin = await platform.startApi();
  browser = await openConsoleBrowser(origin);
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'root'));
  page = await browser.open(`/settings/channels#welcome=${code}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

const zonesOf = async (handle: string) =>
  valueOf(await findAccount(platform.accounts, ADMIN, handle)).zones?.map(({ id }) => id) ?? null;

async function pick(label: string, text: string, option: string | RegExp): Promise<void> {
  await fill(page, label, text);
  await shows(page, option, '[role=option][aria-selected=true]');
  await page.keyboard.press('Enter');
}

test('an address that is typed into the routes of two sites sees those, and the editor says so first', async () => {
  for (const [site, option, notice, zones] of [
    ['North', 'Use “eva@example.org”', 'eva@example.org see North', ['north']],
    ['South', /eva/, 'eva see South', ['north', 'south']],
  ] as const) {
    await press(page, 'Add a route');
    await pick('People to notify', 'eva@example.org', option);
    await pick('Sites', site, site);
    await says(page, `Saving lets ${notice}.`);
    assert.doesNotMatch(await textOf(page, '.route-editor'), /reaches nobody/);
    await press(page, 'Save');
    await page.waitForSelector('.route.changed', { hidden: true });
    assert.deepEqual(await zonesOf('eva'), zones);
    await page.reload();
  }
});

test('one tick limits an account of an earlier release to the sites of its routes', async () => {
  const { id } = await platform.addPerson('old', { role: 'viewer' });
  await platform.addRoute({ id: 'old', channels: ['mail'], zones: ['south'], to: { people: ['old'] } });
  await platform.stores.database.query('INSERT INTO route_accounts VALUES ($1, false)', [id]);
  await browser.load(page, '/settings/people');
  await clickOn(page, '[aria-label="Access of old: Everywhere"]');
  await click(page, 'Only the sites of their notification routes');
  await clickOn(page, 'dialog .btn.main');
  await eventually(async () => assert.deepEqual(await zonesOf('old'), ['south']));
});

test('an invitation without a site asks for one, and a used one says so in place of its form', async () => {
  await browser.load(page, '/settings/people');
  await press(page, 'Create invitation link');
  await says(page, 'What may this person see?');
  await assertForEverybody(page);
  await clickOn(page, 'dialog input[type=checkbox]');
  await clickOn(page, 'dialog .btn.main');
  await says(page, 'Viewer, Everywhere');

  const [, code = ''] = (await textOf(page, '[role=status] .command code')).split('#join=');
  await new ApiClient(origin).call('POST', '/accounts/join', { code, handle: 'ben', name: 'Ben', password: PASSWORD });
  const joining = await browser.open(`/#join=${code}`);
  await says(joining, 'This invitation was used');
  assert.equal(await joining.$('input'), null);
  await joining.close();
});

test('signing out without a way back in offers to set a password first', async () => {
  await browser.load(page, '/settings/profile');
  await press(page, 'Sign out everywhere');
  await says(page, 'Set a password before you sign out');
  await press(page, 'Cancel');

  await clickOn(page, 'header.top details.user-menu summary');
  await press(page, 'Sign out');
  await says(page, 'Your username is root.');
  await assertForEverybody(page);
  await type(page, 'New password', PASSWORD);
  await press(page, 'Set password and sign out');
  await says(page, 'Forgot password?');
  await new ApiClient(origin).signIn({ method: 'password', email: 'root', password: PASSWORD });
});
