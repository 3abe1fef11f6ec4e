import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { changeRoute } from '../../../control/notifications/routes/change-routes.ts';
import { loadRoutes } from '../../../control/notifications/routes/stored-route.ts';
import { says, visibleText, visibleTexts, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import {
  assertForEverybody,
  choose,
  click,
  fill,
  openConsoleBrowser,
  press,
  shows,
  stallRequests,
} from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { eventually } from '../../support/eventually.ts';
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
  // Sentences name a time zone that differs from the reader's.
  await page.emulateTimezone('UTC');
  await says(page, 'Add a phone');
  await page.reload();
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

const query = async (sql: string): Promise<unknown[]> => (await platform.stores.database.query<object>(sql)).rows;

test('a new route is a draft until it is saved', async () => {
  await press(page, 'Add a route');
  await says(page, 'Not saved yet. Once saved, it also applies to active alerts.');
  await says(page, 'Would have matched 0 alerts in 30 days.');
  await press(page, 'Discard');
  await page.waitForSelector('.route', { hidden: true });
  assert.deepEqual(await query('SELECT id FROM routes'), []);

  await press(page, 'Add a route');
  await choose(page, 'Severity', 'Extreme');
  await page.select('.route [name=min_intensity]', '5');
  assert.deepEqual(await query('SELECT id FROM routes'), []);
  await press(page, 'Save');
  await shows(page, 'Extreme alerts', '.route:not(.changed)');
  assert.deepEqual(await query('SELECT all_clear, min_intensity, version FROM routes'), [
    { all_clear: true, min_intensity: 5, version: 1 },
  ]);
});

async function setTime(index: number, time: string): Promise<void> {
  await page.evaluate(`{
    const input = document.querySelectorAll('.route-part [type=time]')[${index}];
    input.value = '${time}';
    input.dispatchEvent(new Event('input'));
  }`);
}

test('a route takes its own hours, reminders and escalation, and one button covers the hours that are left', async () => {
  await press(page, 'Edit');
  await press(page, 'Choose hours and days');
  await shows(page, 'Mon to Fri from 08:00 to 18:00', '.sentence');
  await setTime(0, '18:00');
  await shows(page, 'The end must differ from the start', 'label:has([aria-invalid])');
  await press(page, 'Save');
  await setTime(1, '08:00');
  await shows(page, 'Mon to Fri from 18:00 to 08:00', '.sentence');
  await press(page, 'Add more hours');
  await press(page, 'Add an escalation step');
  await fill(page, 'Escalate after', '7');
  await shows(page, 'within 7 min', '.sentence');
  await fill(page, 'Remind every', '20');
  await shows(page, 'Reminders every 20 min', '.sentence');
  await assertForEverybody(page);
  await press(page, 'Save');
  await says(page, 'Nobody is notified for 58 h a week');
  const [saved] = await loadRoutes(platform.stores.database);
  assert.deepEqual(
    [saved?.version, saved?.route.remind_every_s, saved?.route.escalation],
    [2, 1200, [{ after_s: 420, to: { people: [], roles: ['admin'] } }]],
  );
  await shows(page, 'Nobody is notified Mon from 00:00 to 18:00 and Tue to Fri from 08:00 to 18:00.', '.uncovered');

  await click(page, 'Cover these hours');
  await shows(page, 'of every alert in all sites, Mon from 00:00', '.route.changed');
  await press(page, 'Save');
  await says(page, 'Somebody is notified at every hour');
});

const ANY = 'of every alert in all sites, at any time.';
const ANA = { people: ['ana'] };
const CASES: readonly (readonly [route: object, sentence: string])[] = [
  [{ name: 'Town siren', channels: ['siren'] }, `Notify Siren ${ANY}`],
  [
    { min_severity: 'Severe', rules: ['river', 'quake'], to: ANA, channels: ['mail', 'desk'], remind_every_s: 600 },
    'Notify Ana Ruiz by Mail of Severe or higher alerts from rule river or quake in all sites, at any time. ' +
      'If Mail fails, Desk is used. Reminders every 10 min until acknowledged. Messages by Desk go to the channel’s own recipients.',
  ],
  [
    { channels: ['desk', 'siren'], every_channel: true, escalation: [{ after_s: 100, to: ANA, channels: ['mail'] }] },
    `Notify Desk and Siren ${ANY} If nobody acknowledges within 100 s, notify Ana Ruiz by Mail.`,
  ],
  [
    {
      to: { roles: ['operator'] },
      channels: ['mail'],
      schedule: {
        time_zone: 'Europe/Rome',
        windows: [
          { days: ['mon', 'tue', 'wed', 'thu', 'fri'], from: '18:00', to: '08:00' },
          { days: ['sun', 'sat'], from: '00:00', to: '24:00' },
        ],
      },
      escalation: [
        { after_s: 3600, to: {}, channels: ['siren'] },
        { after_s: 300, to: { people: ['ana'], roles: ['admin'] } },
      ],
    },
    'Notify operators and admins by Mail of every alert in all sites, Mon to Fri from 18:00 to 08:00 and Sat, Sun all day (Europe/Rome). ' +
      'If nobody acknowledges within 5 min, notify Ana Ruiz and all admins by Mail. If nobody acknowledges within 1 h, notify Siren.',
  ],
  [
    { to: ANA, channels: ['mail'], summary_at: '08:00', remind_every_s: 600, status: ['Exercise'] },
    `Notify Ana Ruiz by Mail ${ANY} Sent as a daily summary at 08:00 (UTC), without escalation or reminders. Applies only to exercises.`,
  ],
  [
    { channels: ['mail', 'siren'] },
    `Notify the channel’s recipients by Mail ${ANY} If Mail fails, Siren is used. Skips Mail, because the route names no recipients.`,
  ],
];

test('the form says that replies need the route’s permission, and limits reminders to a severity', async () => {
  await query('DELETE FROM routes');
  const bot = { kind: 'telegram', token: `123456:${'a'.repeat(35)}`, to: ['42'], api_url: 'http://127.0.0.1:2526' };
  await platform.addChannel({ ...bot, id: 'chat', name: 'Chat', replies: true });
  await platform.addRoute({ id: 'chat', channels: ['chat'], remind_every_s: 600 });
  await page.reload();
  await press(page, 'Edit');
  await says(page, 'Without this, nobody can acknowledge from Chat.');
  await click(page, 'Let recipients acknowledge from the message without signing in');
  await choose(page, 'Remind of', 'Severe');
  await press(page, 'Save');
  await shows(page, 'They apply only to Severe or higher alerts.', '.route:not(.changed)');
  assert.deepEqual(await query('SELECT acknowledge_by_link FROM routes'), [{ acknowledge_by_link: true }]);
  const { blockers, warnings } = await planRollbackTo('0.7.0', platform.stores.database);
  assert.deepEqual(blockers, []);
  assert.match(warnings.join(), /drops remind_min_severity of the route chat/);
});

test('stored routes are described accurately, with their name and a marker if disabled', async () => {
  await query('DELETE FROM routes');
  await platform.addMailChannel(2525, { id: 'desk', name: 'Desk', to: ['desk@example.org'] });
  for (const [index, [route]] of CASES.entries()) {
    await platform.addRoute({ id: `case-${index}`, status: ['Actual'], ...route });
  }
  valueOf(await changeRoute(platform.stores, ADMIN, 'case-0', { disabled: true }));
  await page.reload();
  await says(page, 'Town siren Disabled: this route sends no new alerts');
  const expected = CASES.map(([, sentence]) => sentence).toSorted();
  await eventually(async () => assert.deepEqual((await visibleTexts(page, '.route .sentence')).toSorted(), expected));
  await assertForEverybody(page);
});

test('a slow page neither says that there are no routes, nor starts one without knowing the accounts', async () => {
  const openWithout = async (path: string): Promise<Page> => {
    const slow = await page.browserContext().newPage();
    const untilStalled = await stallRequests(slow, path);
    await slow.goto(page.url());
    await untilStalled();
    await says(slow, 'Add a phone');
    await says(slow, 'Siren');
    return slow;
  };
  const withoutRoutes = await openWithout('/v1/routes');
  assert.doesNotMatch(await visibleText(withoutRoutes), /No routes yet/);
  const withoutAccounts = await openWithout('/v1/accounts');
  await shows(withoutAccounts, 'Add a route', 'button:disabled');
});
