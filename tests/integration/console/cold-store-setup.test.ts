import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { setRuleEnabled } from '../../../control/alerting/rules/save-rule.ts';
import { findVisibleRule } from '../../../control/alerting/rules/visible-rules.ts';
import { loadRoutes } from '../../../control/notifications/routes/stored-route.ts';
import { says, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import {
  assertForEverybody,
  chooseTemplate,
  clickOn,
  fill,
  openConsoleBrowser,
  press,
  shows,
  stallRequests,
  type,
} from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let server: MailServer;
let browser: ConsoleBrowser;
let page: Page;
let origin: string;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  await platform.addPerson('admin', { role: 'admin', email: null });
  await query(`INSERT INTO devices (id, registry_version, name, tags)
    VALUES ('f1', 1, 'Fridge 1', '{fridge}'), ('f2', 1, 'Fridge 2', '{fridge}'), ('oven', 1, 'Oven', '{kitchen}')`);
  await query(`INSERT INTO metrics (device_id, metric_id, name, unit, is_number)
    SELECT id, 1, 'temperature', 'Cel', true FROM devices UNION ALL SELECT 'f1', 2, 'door', NULL, false`);
  await platform.startNotifier();
  origin = await platform.startApi();
  browser = await openConsoleBrowser(origin);
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'admin'));
  page = await browser.open(`/rules#welcome=${code}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

const query = async (sql: string): Promise<unknown[]> => (await platform.stores.database.query<object>(sql)).rows;
const definitionOf = async (id: string) => valueOf(await findVisibleRule(platform.stores, ADMIN, id)).definition;

/** Chooses the first match in a picker, by keyboard. Until its options have loaded, a picker offers the text itself. */
async function pick(label: string, text: string, option: string | RegExp = /^(?!Use “).+/): Promise<void> {
  await fill(page, label, text);
  await shows(page, option, '[role=option][aria-selected=true]');
  await page.keyboard.press('Enter');
}

test('a range rule is one form, is stored only on saving, and needs current workers', async () => {
  await chooseTemplate(page, 'Cold chain');
  await says(page, 'Watches 3 devices.');
  await pick('Only these tags', 'fri');
  await says(page, 'Watches 2 devices.');
  await pick('Only these devices', 'Oven');
  await says(page, 'No device matches this rule');
  await page.keyboard.press('Backspace');
  await type(page, 'For', 'soon');
  await says(page, 'Enter a duration such as 90 s, 10 min or 1 h.');
  await type(page, 'For', '1,5 h');
  await type(page, 'Lower limit', '9');
  await says(page, 'Must be less than the upper limit.');
  await assertForEverybody(page);
  await type(page, 'Lower limit', '3');
  assert.deepEqual(await query('SELECT id FROM rules'), []);
  await press(page, 'Save and enable');
  await says(page, 'Version 1 is active');
  const { or_below: lower, limit, duration_s: durationS, scope } = await definitionOf('temperature-range');
  assert.deepEqual(
    [lower, limit, durationS, scope],
    [{ limit: 3, clear_limit: 3.5 }, 8, 5400, { metrics: ['temperature'], tags: ['fridge'] }],
  );
});

test('a rule is muted on its page and unmuted in the list', async () => {
  await press(page, 'Mute…');
  await clickOn(page, 'dialog .btn.main');
  await says(page, 'Muted until');
  await says(page, 'Version 2 is active');
  await browser.go(page, '/rules');
  await says(page, 'Muted until');
  await assertForEverybody(page);
  await press(page, 'Unmute');
  await page.waitForSelector('.muted-until', { hidden: true });
  assert.deepEqual((await definitionOf('temperature-range'))['mutes'], []);
});

test('choosing a boolean metric turns the condition into "is true"', async () => {
  // A slow link: the picker has its options, but the form's own summary arrives after the metric has been chosen.
  await page.evaluate(`{
    const [send, held] = [fetch, Promise.withResolvers()];
    window.heldUrls = /scope.*metric=/;
    window.fetch = async (url, init) => (heldUrls.test(url) && (await held.promise), send(url, init));
    window.releaseRequests = () => ((window.fetch = send), held.resolve());
  }`);
  await browser.go(page, '/rules#new=cold-chain');
  await fill(page, 'Metrics', 'doo');
  await shows(page, /^Door/, '[role=option]');
  await page.evaluate('heldUrls = /scope/');
  await clickOn(page, '[aria-label="Remove Temperature"]');
  await pick('Metrics', 'door');
  await page.evaluate('releaseRequests()');
  await says(page, 'Watches 1 device.');
  await type(page, 'For', '5 min');
  await press(page, 'Save and enable');
  await says(page, 'Version 1 is active');
  const rule = await definitionOf('temperature-range-2');
  assert.deepEqual(
    ['when', 'limit', 'clear_limit', 'duration_s', 'unit', 'or_below'].map((name) => rule[name]),
    ['above', 0.5, 0.5, 300, undefined, undefined],
  );
});

test('one button enables earthquake detection, and the page says whether the quorum can be reached', async () => {
  await browser.go(page, '/rules#new=earthquake');
  await says(page, 'The network cannot reach the quorum yet.');
  await assertForEverybody(page);
  await press(page, 'Enable earthquake detection');
  await says(page, 'Version 1 is active');
  assert.deepEqual(await query(`SELECT id, enabled FROM rules WHERE id IN ('earthquake', 'shaking') ORDER BY id`), [
    { id: 'earthquake', enabled: true },
    { id: 'shaking', enabled: true },
  ]);
});

test('enabling a quorum enables its trigger rule, even before the page has loaded the other rules', async () => {
  for (const id of ['earthquake', 'shaking'])
    valueOf(await setRuleEnabled(platform.stores, ADMIN, id, { enabled: false }));
  // The editor and its trigger picker each load the rules.
  const untilStalled = await stallRequests(page, '/v1/rules', 2);
  await browser.load(page, '/rules/earthquake');
  await untilStalled();
  await press(page, 'Enable');
  await says(page, 'is active');
  assert.equal(valueOf(await findVisibleRule(platform.stores, ADMIN, 'shaking')).enabled, true);
});

test('two colleagues are emailed about the fridges, acknowledge from the email, and get the all-clear', async () => {
  await platform.addMailChannel(server.port);
  await browser.go(page, '/settings/channels');
  await press(page, 'Add a route');
  for (const address of ['ana@example.org', 'ben@example.org'])
    await pick('People to notify', address, `Use “${address}”`);
  await pick('Only these rules', 'Temperature');
  await pick('Only devices with these tags', 'fridge');
  await assertForEverybody(page);
  await press(page, 'Save');
  await page.waitForSelector('.route:not(.changed)');
  await says(page, 'Alerts to ana and ben');
  const [route] = await loadRoutes(platform.stores.database);
  assert.deepEqual(
    [route?.id, route?.route.rules, route?.route.tags],
    ['alerts-to-ana-and-ben', ['temperature-range'], ['fridge']],
  );

  const alert = { rule: 'temperature-range', headline: 'Temperature out of range', severity: 'Severe' } as const;
  await platform.tell('raised', { ...alert, subject: 'oven' });
  const raised = await platform.tell('raised', { ...alert, subject: 'f1' });
  const alertId = raised.alert_id;
  await platform.untilStored(raised);
  await eventually(() => assert.equal(server.mails.length, 2));
  const [ana = '', ben = ''] = server.mails
    .toSorted((a, b) => headerOf(a, 'to').localeCompare(headerOf(b, 'to')))
    .map((mail) => new RegExp(`/alerts/${alertId}#acknowledge=\\S+`).exec(partOf(mail, 'text/plain'))?.[0]);
  const acknowledge = (link: string) =>
    fetch(`${origin}/v1/acknowledgements`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ token: link.split('=')[1] }),
    });

  await press(page, 'Edit');
  await press(page, 'Disable');
  await says(page, 'Disabled: this route sends no new alerts');
  assert.equal((await acknowledge(ana)).status, 404);
  await press(page, 'Edit');
  await press(page, 'Enable');
  await page.waitForSelector('.route .disabled', { hidden: true });
  assert.equal((await acknowledge(ana.replace(`=${alertId}`, '=other'))).status, 404);

  const phone = await browser.open(ana);
  await says(phone, 'Temperature out of range at Fridge 1');
  await says(phone, 'Began');
  assert.equal(await phone.$('main a'), null, 'ana has no password, so nothing leads her to the sign-in form');
  await type(phone, 'Note', 'Closed the door');
  await assertForEverybody(phone);
  await press(phone, 'Acknowledge');
  await says(phone, 'Recorded as ana.');
  assert.equal(await phone.$eval('dd:last-child', (cell) => cell.textContent), 'ana');
  await phone.close();
  assert.deepEqual(await (await acknowledge(ben)).json(), {
    headline: alert.headline,
    acknowledged_by: 'ana',
    already: true,
  });

  await platform.untilStored(await platform.tell('cleared', { ...alert, subject: 'f1' }));
  await eventually(() =>
    assert.deepEqual(
      server.mails.map((mail) => headerOf(mail, 'subject').startsWith('Resolved')),
      [false, false, true, true],
    ),
  );
  assert.equal((await acknowledge(ben)).status, 409);

  // The fridge keeps crossing its limit: the first link now stands for the recurrence, also between crossings.
  for (let crossing = 2; crossing <= 3; crossing += 1) {
    await platform.append('raised', { ...alert, subject: 'f1' });
    await platform.untilStored(await platform.append('cleared', { ...alert, subject: 'f1' }));
  }
  const later = await browser.open(ben);
  await says(later, 'The value has crossed its limit 3 times.');
  await press(later, 'Acknowledge');
  await says(later, 'Recorded as ben.');
  await later.goto(origin + ana);
  await says(later, 'ben has already acknowledged it.');
  await later.close();
});

test('another metric needs its own limits, the id comes from the title, and unmatched parts are unticked', async () => {
  await query(`INSERT INTO metrics (device_id, metric_id, name, unit, is_number)
    VALUES ('f1', 3, 'battery', '%', true), ('f2', 3, 'battery', 'V', true), ('oven', 3, 'battery', '%', true)`);
  await browser.go(page, '/rules#new=threshold');
  await clickOn(page, '[aria-label="Remove Temperature"]');
  await pick('Metrics', 'battery');
  await says(page, 'The limits for temperature do not suit battery.');
  await type(page, 'Lower limit', '10');
  await type(page, 'Upper limit', '90');
  await type(page, 'Alert title', 'Odd charge');
  await says(page, 'Watches 2 devices. Skips 1 device.');
  await says(page, 'Fridge 2 sends battery in V, which cannot be converted');
  await press(page, 'Save and enable');
  await says(page, 'Version 1 is active');
  assert.equal((await definitionOf('odd-charge'))['unit'], '%');

  await browser.go(page, '/rules#new=fire');
  await says(page, 'No device sends what it needs.');
  await press(page, 'Save and enable');
  await says(page, 'Version 1 is active');
  assert.deepEqual(await query(`SELECT id FROM rules WHERE id IN ('smoke', 'warms-fast')`), [{ id: 'warms-fast' }]);
});
