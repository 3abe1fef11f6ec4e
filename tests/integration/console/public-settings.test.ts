import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newEmailSubscriptionSchema } from '../../../contracts/operations/subscriptions.ts';
import { requestEmailSubscription } from '../../../control/notifications/subscribers/subscriptions.ts';
import { readResidentSettings } from '../../../platform/redis/resident-settings.ts';
import {
  assertForEverybody,
  click,
  clickOn,
  openConsoleBrowser,
  press,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { runTelltale } from '../../support/command-line.ts';
import { openApi } from '../../support/running-api.ts';

test('an admin switches the page on, names the town for the poster, and removes subscribers', async () => {
  await using api = await openApi();
  const { database, redis, databaseUrl, server } = api.stores;
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  const mail = { kind: 'email', name: 'Mail', host: 'mail.example.org', port: 587, from: 'alerts@example.org' };
  assert.equal((await api.ask('POST', '/v1/channels', { token, body: mail })).status, 201);
  const area = { position: { type: 'Point', coordinates: [-99.9, 16.9] }, radius_km: 50, time_zone: 'UTC' };
  for (const name of ['eva', 'luis', 'rosa']) {
    const subscription = newEmailSubscriptionSchema.parse({ ...area, email: `${name}@example.org` });
    valueOf(await requestEmailSubscription(api.accounts, subscription, null));
  }
  await database.query('UPDATE subscribers SET confirmed_at = now()');
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/#welcome=${await api.createLink('ana')}`);
  const shows = (selector: string, text: RegExp) =>
    eventually(async () => assert.match(await textOf(page, selector), text));
  const confirm = () => clickOn(page, 'dialog[open] .main');
  await browser.go(page, '/settings/public-page');
  await shows('main', /The page is off[^]*only on this computer[^]*3 Email/);

  await type(page, 'Name', '<b>Alerta</b> Acapulco');
  await page.select('[name=language]', 'es');
  await press(page, 'Save');
  await shows('.poster', /^<b>Alerta<\/b> Acapulco\s*Recibe avisos/);
  await press(page, 'Switch on');
  await confirm();
  await shows('main', /The page is on/);
  const { mode, language } = await readResidentSettings(redis);
  assert.deepEqual([mode, language], ['on', 'es']);
  await assertForEverybody(page);

  await type(page, 'Remove one email address', 'Eva@example.org');
  await click(page, 'Remove');
  await shows('main', /2 Email/);
  await clickOn(page, '[aria-label="Remove all email subscribers"]');
  await confirm();
  await shows('main', /0 Email/);

  const { stdout } = await runTelltale(['public-page', 'off'], { DATABASE_URL: databaseUrl, REDIS_URL: server.url });
  assert.match(stdout, /page is off[^]*Alerta/);
  await eventually(async () => assert.equal((await api.ask('GET', '/v1/public')).status, 404));
});
