import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { loadChannels } from '../../../control/notifications/channels/stored-channel.ts';
import { removeRoute } from '../../../control/notifications/routes/change-routes.ts';
import { loadRoutes } from '../../../control/notifications/routes/stored-route.ts';
import { says, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { PROVIDERS, startProvider } from '../../support/channels/providers.ts';
import {
  assertForEverybody,
  click,
  clickOn,
  fill,
  holdLoads,
  openConsoleBrowser,
  press,
  shows,
  textOf,
} from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { headerOf } from '../../support/mail-parts.ts';
import { startMosquitto } from '../../support/mosquitto.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { sweep } from '../../support/sweeps.ts';

let platform: Notifying;
let browser: ConsoleBrowser;
let page: Page;
before(async () => {
  platform = await openNotifying();
  await platform.addPerson('ana', { role: 'admin' });
  browser = await openConsoleBrowser(await platform.startApi());
  await platform.startNotifier();
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'ana'));
  page = await browser.open(`/settings/channels#welcome=${code}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

async function save(fields: object): Promise<void> {
  for (const [name, value] of Object.entries(fields)) {
    const selector = `dialog [name="${name}"]`;
    await page.waitForSelector(selector);
    await page.evaluate(`document.querySelector('${selector}').value = ${JSON.stringify([value].flat().join(' '))}`);
  }
  await press(page, 'Save');
  await page.waitForSelector('dialog [name=name]', { hidden: true });
}

async function remove(name: string, isMachine = false): Promise<void> {
  await press(page, name);
  await says(page, 'Delete channel');
  assert.equal(
    (await textOf(page, 'dialog')).includes('The resolution is sent once the channel is enabled again'),
    isMachine,
  );
  await press(page, 'Delete channel');
  await says(page, `Delete ${name}?`);
  assert.equal(
    (await textOf(page, 'dialog')).includes('will not be notified when its active alerts resolve'),
    isMachine,
  );
  await press(page, 'Delete channel');
  await says(page, 'No channels yet');
}

const stored = async (): Promise<Readonly<Record<string, unknown>>> =>
  (await loadChannels(platform.stores.database, platform.keyRing))[0]?.configuration ?? {};

/** The sample has a channel for people that confirms delivery, one for apps that does not, and a webhook. */
const KINDS = sweep<readonly (keyof typeof PROVIDERS)[]>({
  sample: ['telegram', 'fcm', 'home-assistant'],
  whole: ['telegram', 'pushover', 'pagerduty', 'twilio', 'fcm', 'home-assistant'],
});

for (const name of KINDS) {
  test(`a ${name} channel is created, edited, tested and deleted in the console`, async () => {
    await using server = await startProvider(PROVIDERS[name]);
    const { kind, ...fields } = PROVIDERS[name].channel(server.url) as { kind: string };
    await press(page, 'Webhook and other channels');
    await page.waitForSelector('dialog select');
    await page.select('dialog select', kind);
    await save({ ...fields, name });
    if (kind === 'webhook') await press(page, 'Done');
    await press(page, name);
    await save({ concurrency: 1 });
    assert.equal((await stored())['concurrency'], 1);
    for (const topic of name === 'fcm' ? ['staff', null] : []) {
      await press(page, name);
      await save({ alert_topic: topic ?? '' });
      assert.equal((await stored())['alert_topic'], topic);
    }
    await press(page, 'Send test');
    const isUnconfirmed = name === 'twilio' || name === 'fcm' || name === 'home-assistant';
    await says(
      page,
      isUnconfirmed ? `${name} accepted the test but does not confirm delivery` : `Test delivered via ${name}`,
    );
    await remove(name, name === 'pagerduty' || name === 'fcm' || name === 'home-assistant');
  });
}

const SWITCHES = sweep<readonly (readonly [name: keyof typeof PROVIDERS, setting: string])[]>({
  sample: [
    ['twilio', 'call'],
    ['ntfy', 'dead_man_switch'],
  ],
  whole: [
    ['telegram', 'replies'],
    ['pushover', 'replies'],
    ['twilio', 'call'],
    ['ntfy', 'replies'],
    ['ntfy', 'dead_man_switch'],
  ],
});

for (const [name, setting] of SWITCHES) {
  test(`${setting} of a ${name} channel is kept by an edit, and turned off in the form`, async () => {
    await using server = await startProvider(PROVIDERS[name]);
    await platform.addChannel({ ...PROVIDERS[name].channel(server.url), id: 'desk', name: 'Desk', [setting]: true });
    await page.reload();
    await press(page, 'Desk');
    await save({ concurrency: 1 });
    assert.equal((await stored())[setting], true);
    await press(page, 'Desk');
    await clickOn(page, `dialog [name=${setting}]`);
    await save({});
    assert.equal((await stored())[setting], false);
    await remove('Desk');
  });
}

test('a phone on an old ntfy server gets its test and reminders, and is told what is not available', async () => {
  await using server = await startProvider(PROVIDERS.ntfy);
  await press(page, 'ntfy');
  await says(page, 'The terms of ntfy.sh forbid using it as the only channel for emergencies.');
  await says(page, 'If Telltale stops or loses its internet, ntfy warns this phone');
  await fill(page, 'ntfy server', new URL(server.url).origin);
  await says(page, 'the server needs the settings base-url and upstream-base-url');
  for (const button of ['Add and send a test', 'Save and test again']) {
    const before = server.posts.length;
    await press(page, button);
    await eventually(() => assert.ok(server.posts.length > before, 'no test has come'));
    await shows(page, /Test delivered via My phone.+not be warned if Telltale stops.+too old/s, '.add-phone');
    assert.equal((await stored())['dead_man_switch'], false);
  }
  assert.doesNotMatch(await textOf(page, '.add-phone'), /ntfy warns this phone/);
  const [{ id, route } = assert.fail('no route')] = await loadRoutes(platform.stores.database);
  assert.deepEqual(
    [route.remind_every_s, route.remind_min_severity, route.acknowledge_by_link],
    [1800, 'Severe', true],
  );
  await press(page, 'Done');
  valueOf(await removeRoute(platform.stores, ADMIN, id));
  await page.reload();
  await remove('My phone');
});

test('an MQTT channel is created and edited in the console, and keeps its password until it is removed', async () => {
  await using broker = await startMosquitto();
  await press(page, 'Webhook and other channels');
  await page.waitForSelector('dialog select');
  await page.select('dialog select', 'mqtt');
  await save({ url: broker.url, name: 'Siren', user: 'town', password: 'secret', concurrency: 3 });
  await press(page, 'Siren');
  await save({ discovery_prefix: '' });
  const { password, topic, discovery_prefix: prefix } = await stored();
  assert.deepEqual([password, topic, prefix], ['secret', 'telltale', null]);
  {
    await using _held = await holdLoads(page, '/v1/channels');
    await press(page, 'Siren');
    await save({ concurrency: 1 });
    await press(page, 'Siren');
    await save({ topic: 'town' });
    assert.equal((await stored())['concurrency'], 1, 'an edit made before the list has reloaded keeps the last one');
  }
  await press(page, 'Siren');
  await click(page, 'Remove the stored value');
  await save({});
  assert.equal((await stored())['password'], null);
  await press(page, 'Sound for 3 s');
  await says(page, 'Test delivered via Siren');
  await remove('Siren');
});

test('a relay is added with a pinned certificate and without a signing secret, and the pin can be removed', async () => {
  await using relay = await new HookReceiver().start();
  await press(page, 'Webhook and other channels');
  await page.waitForSelector('dialog select');
  await page.select('dialog select', 'webhook');
  await page.waitForSelector('dialog [name=preset]');
  await page.select('dialog [name=preset]', 'shelly');
  const pin = 'ab'.repeat(32);
  await save({ name: 'Horn', url: `https://127.0.0.1:${relay.port}`, certificate_sha256: pin });
  await says(page, 'Horn');
  assert.doesNotMatch(await textOf(page, 'body'), /whsec_/);
  assert.equal((await stored())['certificate_sha256'], pin);
  await press(page, 'Horn');
  await save({ certificate_sha256: '' });
  assert.equal((await stored())['certificate_sha256'], null);
  await remove('Horn');
});

test('editing the recipients of a mail server keeps its OAuth secret', async () => {
  await using server = await new MailServer().start();
  const oauth = { token_url: 'https://login.invalid/token', client_id: 'app', client_secret: 'secret' };
  await platform.addMailChannel(server.port, { user: 'ana', oauth, to: ['desk@example.org'] });
  await page.reload();
  await press(page, 'Mail');
  await page.waitForSelector('dialog [name=to]');
  assert.equal(await page.evaluate(`document.querySelector('dialog [name=to]').value`), 'desk@example.org');
  await assertForEverybody(page);
  await save({ to: '' });
  const { to, oauth: kept } = await stored();
  assert.deepEqual([to, kept], [[], oauth]);
  await remove('Mail');
});

test('errors appear at their fields, and an admin without an address is asked for one before the test', async () => {
  await using server = await new MailServer().start();
  await platform.stores.database.query('UPDATE accounts SET email_sealed = NULL, email_hash = NULL');
  await page.reload();
  await press(page, 'Webhook and other channels');
  await fill(page, 'Server', '127.0.0.1');
  await fill(page, 'From address', 'telltale');
  await fill(page, 'Recipients', 'desk@example.org desk');
  await press(page, 'Save');
  await shows(page, 'This is not an email address', 'label:has([name=from][aria-invalid])');
  await shows(page, 'Entry 2 is not an email address', 'label:has([name=to][aria-invalid])');
  await shows(page, /^Not saved. Correct the marked fields.$/, 'dialog [role=alert]');
  await save({ from: 'telltale@example.org', to: '', port: server.port, security: 'none' });
  await says(page, 'The channel is not tested yet');

  await press(page, 'Send test');
  await fill(page, 'Your email address', 'boss@example.org');
  await press(page, 'Save and send test');
  await says(page, '1 channel is working');
  assert.deepEqual(
    server.mails.filter((mail) => /test/i.test(headerOf(mail, 'subject'))).map((mail) => headerOf(mail, 'to')),
    ['boss@example.org'],
  );
});
