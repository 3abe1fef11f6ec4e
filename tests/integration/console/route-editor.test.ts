import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { changeRoute } from '../../../control/notifications/routes/change-routes.ts';
import { says, visibleText, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { assertForEverybody, openConsoleBrowser, press, shows, stallRequests } from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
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
  await page.select('.route [name=min_intensity]', '5');
  assert.deepEqual(await query('SELECT id FROM routes'), []);
  await press(page, 'Save');
  await page.waitForSelector('.route:not(.changed)');
  assert.equal(await page.evaluate(`document.querySelector('.route select').value`), 'Extreme');
  assert.equal(await page.evaluate(`document.querySelector('.route [name=min_intensity]').value`), '5');
  assert.deepEqual(await query('SELECT all_clear, min_intensity, version FROM routes'), [
    { all_clear: true, min_intensity: 5, version: 1 },
  ]);
});

/** Each route's sentence as displayed: a select contributes only its selected option. */
const SENTENCES = `[...document.querySelectorAll('.route .sentence')].map((sentence) => [...sentence.childNodes]
  .map((node) => node.nodeName !== 'SELECT' ? node.textContent : node.matches('.compact') ? '' : node.selectedOptions[0].text)
  .join('').replaceAll(/\\s+/g, ' ').trim())`;

const ANY = 'Every alert in all zones, at any time,';
const ANA = { people: ['ana'] };
const CASES: readonly (readonly [route: object, sentence: string])[] = [
  [{ name: 'Town siren', channels: ['siren'] }, `${ANY} by Siren. No escalation.`],
  [
    { min_severity: 'Severe', rules: ['river', 'quake'], to: ANA, channels: ['mail', 'desk'], remind_every_s: 600 },
    'Severe and above from rule river or quake in all zones, at any time, to Ana Ruiz by Mail, then Desk if that fails. ' +
      'No escalation. Reminders every 10 min until acknowledged. Messages by Desk go to the channel’s own recipients.',
  ],
  [
    { channels: ['desk', 'siren'], every_channel: true, escalation: [{ after_s: 100, to: ANA, channels: ['mail'] }] },
    `${ANY} by Desk and Siren. Escalate after 100 s to Ana Ruiz by Mail, unless acknowledged.`,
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
    'Every alert in all zones, Mon to Fri from 18:00 to 08:00 and Sat, Sun all day (Europe/Rome), to operators and admins by Mail. ' +
      'Escalate after 5 min to Ana Ruiz and all admins; after 1 h by Siren, unless acknowledged.',
  ],
  [
    { to: ANA, channels: ['mail'], summary_at: '08:00', remind_every_s: 600, status: ['Exercise'] },
    `${ANY} to Ana Ruiz by Mail. Sent as a daily summary at 08:00 (UTC), without escalation or reminders. Applies only to exercises.`,
  ],
  [
    { channels: ['mail', 'siren'] },
    `${ANY} to the channel’s recipients by Mail, then Siren if that fails. No escalation. Skips Mail, because the route names no recipients.`,
  ],
];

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
  await eventually(async () => assert.deepEqual(((await page.evaluate(SENTENCES)) as string[]).toSorted(), expected));
  await assertForEverybody(page);
});

test('a slow page neither says that there are no routes, nor starts one without knowing the accounts', async () => {
  const openWithout = async (path: string): Promise<Page> => {
    const slow = await page.browserContext().newPage();
    const untilStalled = await stallRequests(slow, path);
    await slow.goto(page.url());
    await untilStalled();
    await says(slow, 'Add a channel');
    await says(slow, 'Siren');
    return slow;
  };
  const withoutRoutes = await openWithout('/v1/routes');
  assert.doesNotMatch(await visibleText(withoutRoutes), /No notification routes/);
  const withoutAccounts = await openWithout('/v1/accounts');
  await shows(withoutAccounts, 'Add a route', 'button:disabled');
});
