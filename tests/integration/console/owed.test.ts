import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { says } from '../../../testbed/browser/console-browser.ts';
import { Authenticator } from '../../support/authenticator.ts';
import { assertForEverybody, openConsoleBrowser, press, textOf, type } from '../../support/console-browser.ts';
import { openApi } from '../../support/running-api.ts';

test('an admin from elsewhere is led to a password and a second factor, and from there to the platform', async () => {
  const port = String(await findFreePort());
  // Browsers know that this name is their own machine; the platform takes it for any other public one.
  const origin = `http://alerts.localhost:${port}`;
  await using api = await openApi({ TELLTALE_API_PORT: port, TELLTALE_API_PUBLIC_URL: origin });
  await api.signInAs({ handle: 'ana', role: 'admin' });
  await using browser = await openConsoleBrowser(origin);

  const page = await browser.open(`/#welcome=${await api.createLink('ana')}`);
  await says(page, 'admins must set a password');
  await assertForEverybody(page);
  await type(page, 'New password', 'a long walk by the sea');
  await press(page, 'Set password');
  await press(page, 'Continue');

  await says(page, 'admins must enable two-factor authentication');
  await press(page, 'Add an authenticator');
  await page.waitForSelector('svg.qr');
  const secret = await textOf(page, '.form code');
  await type(page, 'Code', new Authenticator(secret).code());
  await press(page, 'Verify');
  await press(page, 'Continue');
  await page.waitForSelector('main.home');

  const { body } = await api.ask('POST', '/v1/sessions', {
    body: { method: 'password', email: 'ana', password: 'a long walk by the sea' },
  });
  assert.equal(body['code'], 'second-factor-needed');
});
