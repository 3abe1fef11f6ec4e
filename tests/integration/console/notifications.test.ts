import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { applyRules } from '../../../control/alerting/rules/apply-rules.ts';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { PasswordHasher } from '../../../platform/crypto/password-hashes.ts';
import { says, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import {
  assertForEverybody,
  choose,
  clickOn,
  fill,
  openConsoleBrowser,
  press,
  shows,
} from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

const PASSWORD = 'walk by the sea';

let platform: Notifying;
let server: MailServer;
let browser: ConsoleBrowser;
let origin: string;
let page: Page;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  await platform.addPerson('ana', { role: 'admin' });
  await platform.addPerson('ben');
  await platform.addMailChannel(server.port);
  const escalation = [{ after_s: 3600, to: { people: ['ben'] } }];
  await platform.addRoute({ id: 'duty', to: { people: ['ana'] }, channels: ['mail'], escalation });
  await query(`INSERT INTO devices (id, registry_version, name) VALUES ('dev-1', 1, 'Freezer')`);
  origin = await platform.startApi();
  await platform.startNotifier();
  browser = await openConsoleBrowser(origin);
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'ana'));
  page = await browser.open(`/settings/channels#welcome=${code}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

const query = async (sql: string): Promise<unknown[]> => (await platform.stores.database.query<object>(sql)).rows;
const reading = (value: number) => ({
  headline: 'Too warm',
  at_us: Date.now() * 1000,
  evidence: { rule_version: 1, unit: 'Cel', readings: [{ device: 'dev-1', metric: 't', time_us: 0, value }] },
});

test('all-clears are on for a new route, can be turned off, and stay off through other edits', async () => {
  const saved = async (expected: object): Promise<void> => {
    await press(page, 'Save');
    await eventually(async () => assert.deepEqual(await query('SELECT all_clear, version FROM routes'), [expected]));
    await page.waitForSelector('.route:not(.changed)');
  };
  await press(page, 'Edit');
  await clickOn(page, 'input[name=all_clear]:checked');
  await saved({ all_clear: false, version: 2 });
  await press(page, 'Edit');
  await choose(page, 'Severity', 'Moderate');
  await saved({ all_clear: false, version: 3 });
});

test('the acknowledge link asks first; messages that are not due are not missing; a resolved alert shows its peak', async () => {
  await platform.untilStored(await platform.tell('raised', reading(12.25)));
  const link = await eventually(() => {
    assert.ok(server.mails[0], 'no email has come');
    return /\/alerts\/[\w-]+#take/.exec(partOf(server.mails[0], 'text/plain'))?.[0] ?? '';
  });
  await platform.addPerson('vera', { role: 'viewer' });
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'vera'));
  const viewer = await browser.open(`/alerts?view=list#welcome=${code}`);
  await clickOn(viewer, '.past a[href^="/alerts/"]');
  await shows(viewer, 'Unacknowledged', '.incident-story');
  assert.equal(await viewer.$('.story-actions'), null, 'a viewer cannot acknowledge');
  await viewer.goto(origin + link);
  await says(viewer, 'Acknowledging an alert needs the operator role.');
  assert.equal(await viewer.$('dialog'), null);
  await viewer.close();

  await platform.addPerson('olga');
  const hash = await new PasswordHasher().hash(PASSWORD);
  await platform.stores.database.query(`UPDATE accounts SET password_hash = $1 WHERE handle = 'olga'`, [hash]);
  const signedOut = await browser.open(link);
  await says(signedOut, 'Sign in to acknowledge the alert');
  await signedOut.type('[name=email]', 'olga');
  await signedOut.type('[name=password]', PASSWORD);
  await press(signedOut, 'Sign in');
  await says(signedOut, 'Acknowledge “Too warm at Freezer”?');
  await signedOut.close();

  await page.goto(origin + link);
  await says(page, 'Acknowledge “Too warm at Freezer”?');
  await says(page, 'Delivered by email.');
  await says(page, 'Escalation to ben scheduled');
  assert.deepEqual(await query('SELECT acknowledged_by FROM alerts'), [{ acknowledged_by: null }]);
  await fill(page, 'Note (optional)', 'On my way');
  await clickOn(page, 'dialog button.main');
  await eventually(async () => {
    assert.deepEqual(await query('SELECT acknowledged_by FROM alerts'), [{ acknowledged_by: 'ana' }]);
  });
  await page.waitForSelector('dialog', { hidden: true });
  await says(page, '“On my way”');

  await platform.tell('cleared', reading(-20));
  await eventually(async () => assert.deepEqual(await query('SELECT state FROM alerts'), [{ state: 'cleared' }]));
  await browser.go(page, '/alerts?view=list');
  await page.waitForFunction(`/Value when raised: 12.25.°C\\. Lasted /.test(document.body.innerText)`);
});

test('the acknowledge link of an alert that another one continues asks about that one, which says what to do', async () => {
  const limit = { id: 'own-limit', version: 1, kind: 'threshold', severity: 'Severe', headline: 'Too warm' };
  const condition = { scope: { metrics: ['t'] }, when: 'above', limit: 8, clear_limit: 7 };
  const rule = ruleSchema.parse({ ...limit, ...condition, cap: { instruction: 'Move the <b>vaccines</b>.' } });
  valueOf(await applyRules(platform.stores, ADMIN, [rule]));
  const first = await platform.tell('raised', { ...reading(13), rule: 'site-limit' });
  const endMaintenance = await platform.handOverAndPause(first, 'own-limit');
  const current = await endMaintenance();
  await platform.untilStored(current);
  await page.goto(`${origin}/alerts/${first.alert_id}#take`);
  await says(page, 'What to do: Move the <b>vaccines</b>.');
  await clickOn(page, 'dialog button.main');
  await eventually(async () => {
    const rows = await query(`SELECT acknowledged_by FROM alerts WHERE id = '${current.alert_id}'`);
    assert.deepEqual(rows, [{ acknowledged_by: 'ana' }]);
  });
  await platform.untilStored(await platform.tell('cleared', { ...reading(-20), rule: 'own-limit' }));
});

test('an operator adds a phone, turns it off and deletes it', async () => {
  await using ntfy = await new HookReceiver().start();
  await platform.addPerson('nora', { name: 'Nora' });
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'nora'));
  const operator = await browser.open(`/settings/channels#welcome=${code}`);
  await press(operator, 'ntfy');
  await fill(operator, 'ntfy server', ntfy.url);
  await press(operator, 'Add and send a test');
  await shows(operator, 'Test delivered via Nora’s phone', '.add-phone');
  await says(operator, 'Belongs to nora');
  await assertForEverybody(operator);
  await press(operator, 'Turn off');
  await says(operator, 'Turn on');
  await shows(operator, 'Nora’s phone Disabled', '.route');
  assert.deepEqual(await query(`SELECT disabled FROM channels WHERE owner = 'nora'`), [{ disabled: true }]);
  await press(operator, 'Delete');
  await clickOn(operator, 'dialog .btn.main');
  await eventually(async () => assert.deepEqual(await query('SELECT id FROM routes'), [{ id: 'duty' }]));
  await operator.close();
});

test('the push permission is requested within the click, before any request', async () => {
  const wasAsked = await page.evaluate(`(() => {
    let wasAsked = false;
    Notification.requestPermission = async () => ((wasAsked = true), 'denied');
    [...document.querySelectorAll('button')].find((each) => each.textContent === 'Notify me in this browser').click();
    return wasAsked;
  })()`);
  assert.equal(wasAsked, true);
  await says(page, 'Notifications are not allowed.');
});

test('a browser tab on an iPhone explains how to get notifications', async () => {
  await page.evaluateOnNewDocument(`delete window.PushManager;
    Object.defineProperties(navigator, { standalone: { value: false }, maxTouchPoints: { value: 5 } });`);
  await browser.load(page, '/alerts');
  await clickOn(page, '.user-menu summary');
  await says(page, 'Add to Home Screen');
});
