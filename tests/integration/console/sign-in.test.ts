import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { VERSION } from '../../../platform/version.ts';
import { says, untilLoaded, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { Authenticator } from '../../support/authenticator.ts';
import {
  assertForEverybody,
  clickOn,
  openConsoleBrowser,
  press,
  stallRequests,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { startIdentityProvider } from '../../support/identity-provider.ts';
import { openMailingApi, type MailingApi } from '../../support/mailing-api.ts';
import type { RunningApi } from '../../support/running-api.ts';

const OLD = 'walk by the sea';
const NEW = 'run up the hill';
const PROFILE = '/settings/profile';

let provider: Awaited<ReturnType<typeof startIdentityProvider>>;
let mailing: MailingApi;
let api: RunningApi;
let browser: ConsoleBrowser;
let admin: string;
before(async () => {
  provider = await startIdentityProvider({ luis: { email: 'luis@example.org', email_verified: false } });
  mailing = await openMailingApi({ ...provider.settings, TELLTALE_API_OIDC_NAME: 'authentik' });
  ({ api } = mailing);
  admin = await api.signInAs({ handle: 'root', role: 'admin' });
  browser = await openConsoleBrowser(api.url);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await mailing[Symbol.asyncDispose]();
  provider[Symbol.dispose]();
});

async function invite(): Promise<string> {
  const { body } = await api.ask('POST', '/v1/invitations', { token: admin, body: { zones: null } });
  return `${api.url}${PROFILE}#join=${String(body['code'])}`;
}

async function fill(page: Page, fields: Readonly<Record<string, string>>, button: string): Promise<void> {
  for (const [label, text] of Object.entries(fields)) await type(page, label, text);
  await press(page, button);
}

async function signOut(page: Page): Promise<void> {
  await clickOn(page, 'header.top details.user-menu summary');
  await says(page, `Telltale version ${VERSION}`);
  await press(page, 'Sign out');
  await says(page, 'Forgot password?');
}

test('a user joins, confirms the address, and resets the password by email with the second factor', async () => {
  const page = await browser.open(PROFILE);
  await press(page, 'Forgot password?');
  await says(page, 'cannot send password reset emails');
  await says(page, 'accounts reset-password USERNAME');

  await mailing.addChannel();
  await page.goto(await invite());
  await fill(page, { Name: 'Vera', Username: 'vera', Email: 'vera@example.org', Password: OLD }, 'Create account');
  await says(page, 'Not confirmed yet');
  await assertForEverybody(page);
  await signOut(page);
  await page.goto(await mailing.takeLink('vera@example.org'));
  await says(page, 'to confirm your email address');
  await fill(page, { Username: 'vera', Password: OLD }, 'Sign in');
  await says(page, 'Email address confirmed');
  await signOut(page);

  const token = String((await api.signInByLink('vera')).body['access_token']);
  const authenticator = new Authenticator(
    String((await api.ask('POST', '/v1/me/second-factor', { token })).body['secret']),
  );
  await api.ask('PUT', '/v1/me/second-factor', { token, body: { code: authenticator.code() } });

  await press(page, 'Forgot password?');
  await fill(page, { Email: 'vera@example.org' }, 'Send reset link');
  await says(page, 'it will receive a link');
  await page.goto(await mailing.takeLink('vera@example.org'));
  await fill(page, { Code: 'wrong' }, 'Verify');
  await says(page, 'Wrong or already used code');
  await fill(page, { Code: authenticator.nextCode() }, 'Verify');
  await page.waitForSelector('dialog[open]');
  await fill(page, { 'New password': NEW }, 'Set password');
  await says(page, 'Password saved');
  await signOut(page);

  assert.equal((await api.ask('GET', '/v1/me', { token })).status, 401);
  for (const [password, code] of [
    [OLD, 'unauthorized'],
    [NEW, 'second-factor-needed'],
  ]) {
    const { body } = await api.ask('POST', '/v1/sessions', { body: { method: 'password', email: 'vera', password } });
    assert.equal(body['code'], code);
  }
  await page.close();
});

test('an admin sets an address and creates a reset link', async () => {
  await api.signInAs({ handle: 'pia' });
  const page = await browser.open(`/settings/people#welcome=${await api.createLink('root')}`);
  await clickOn(page, '[aria-label="Edit pia"]');
  await press(page, 'Create password reset link');
  await page.waitForSelector('dialog[open] code');
  const [, code] = (await textOf(page, 'dialog code')).split('#welcome=');
  await fill(page, { Email: 'pia@example.org' }, 'Save');
  await says(page, 'pia@example.org');
  const session = await api.ask('POST', '/v1/sessions', { body: { method: 'link', code } });
  const { body } = await api.ask('GET', '/v1/me', { token: String(session.body['access_token']) });
  assert.deepEqual([body['email'], body['is_resetting_password']], ['pia@example.org', true]);
  await page.close();
});

test('an invitation covers all zones if there are none, even before the page has loaded the zones', async () => {
  const page = await browser.open(`${PROFILE}#welcome=${await api.createLink('root')}`);
  await untilLoaded(page);
  const untilStalled = await stallRequests(page, '/v1/zones');
  await browser.load(page, '/settings/people');
  await untilStalled();
  await press(page, 'Create invitation link');
  await page.waitForSelector('[role=status] .command code');
  const { body } = await api.ask('GET', '/v1/invitations', { token: admin });
  assert.deepEqual(
    (body['items'] as { zones: unknown }[]).map(({ zones }) => zones),
    [null],
  );
  await page.close();
});

test('a user joins with single sign-on, and manages the link and the address in the profile', async () => {
  const page = await browser.open('/v1/sessions/provider');
  await page.locator('[name=login]').fill('luis');
  await page.type('[name=password]', 'any');
  await press(page, 'Sign-in');
  await press(page, 'Continue');
  await says(page, 'No account is linked to this identity');
  await page.goto(await invite());
  await says(page, 'Continue with authentik');
  await fill(page, { Name: 'Luis', Username: 'luis' }, 'Continue with authentik');
  await page.waitForSelector('header.top');
  await browser.go(page, PROFILE);
  await press(page, 'Set password');
  await fill(page, { 'New password': OLD }, 'Set password');
  await says(page, 'Password saved');
  for (const [action, fields, button, outcome] of [
    ['Change address', { Email: 'l@example.org' }, 'Save', 'l@example.org'],
    ['Unlink authentik', {}, 'Continue', 'Not linked'],
    ['Link authentik', {}, 'Continue', 'You can sign in with authentik'],
  ] as const) {
    await press(page, action);
    await page.waitForSelector('dialog[open]');
    await fill(page, { ...fields, 'Current password': OLD }, button);
    await says(page, outcome);
    await page.waitForFunction(`document.querySelector('dialog') === null`);
  }

  // An acknowledge link survives the round trip to the provider.
  const link = `${api.url}/alerts/00000000-0000-7000-8000-000000000000#take`;
  await signOut(page);
  await page.goto(link);
  await says(page, 'Sign in to acknowledge the alert');
  await clickOn(page, 'a[href="/v1/sessions/provider"]');
  await page.waitForSelector('header.top');
  await page.waitForFunction(`location.href === '${link}'`);
});
