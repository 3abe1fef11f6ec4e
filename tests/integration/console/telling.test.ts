import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { serialiseLastSeen } from '../../../contracts/redis/ingest-counts.ts';
import { newDrillSchema } from '../../../contracts/operations/drills.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { startDrill } from '../../../control/notifications/drills/start-drill.ts';
import { DRAFT, says, untilLoaded, wear, WIDE, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import {
  assertForEverybody,
  choose,
  click,
  clickOn,
  fill,
  openConsoleBrowser,
  PHONE,
  press,
  shows,
  holdLoads,
} from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer, type ReceivedMail } from '../../../testbed/stack/mail-server.ts';
import { partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';

const OMETEPEC = { lat: 16.69, lon: -98.41 };
const TIJUANA = { lat: 32.51, lon: -117.04 };

let platform: Notifying;
let server: MailServer;
let browser: ConsoleBrowser;
let origin: string;
let page: Page;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  await platform.addPerson('ana', { role: 'admin' });
  for (const handle of ['marta', 'luis', 'rosa']) await platform.addPerson(handle);
  await platform.addMailChannel(server.port);
  await platform.stores.database.query(
    `INSERT INTO devices (id, registry_version, position) VALUES
       ('coast', 1, ST_SetSRID(ST_MakePoint($1, $2), 4326)), ('border', 1, ST_SetSRID(ST_MakePoint($3, $4), 4326))`,
    [OMETEPEC.lon, OMETEPEC.lat, TIJUANA.lon, TIJUANA.lat],
  );
  await platform.stores.database.query(
    `INSERT INTO rules (id, version, kind, definition, enabled, registry_version)
     VALUES ('earthquake', 1, 'quorum', '{"within_m": 150000, "wave": {"fast_m_s": 6500, "slow_m_s": 3700}}', true, 1)`,
  );
  origin = await platform.startApi();
  await platform.startNotifier();
  browser = await openConsoleBrowser(origin);
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'ana'));
  page = await browser.open(`/drills#welcome=${code}`);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

async function mailTo(name: string): Promise<ReceivedMail> {
  return await eventually(() => {
    const index = server.mails.findIndex(({ recipients }) => recipients.includes(`${name}@example.org`));
    const [mail] = index < 0 ? [] : server.mails.splice(index, 1);
    assert.ok(mail, `${name} has no mail`);
    return mail;
  });
}

/** Where a link of a mail leads on this machine. */
function linkIn(mail: ReceivedMail, pattern: RegExp): string {
  const [link] = pattern.exec(partOf(mail, 'text/plain')) ?? [];
  assert.ok(link, 'the mail has no such link');
  return link.replace('https://alerts.example.org', '');
}

test('of three people in a drill two answer, and the report says who, how fast and by which channel', async () => {
  await press(page, 'Start a drill');
  for (const name of ['marta', 'luis', 'rosa']) {
    await fill(page, 'Participants', name);
    await click(page, name);
  }
  await clickOn(page, 'input[name=at_night]');
  await press(page, 'Start drill');
  await says(page, '0 of 3 people responded');

  for (const name of ['marta', 'luis']) {
    const phone = await browser.open(linkIn(await mailTo(name), /https:\S+#got=\S+/));
    await press(phone, 'Confirm receipt');
    await says(phone, `Thank you, ${name}`);
    await phone.close();
  }
  await says(page, '2 of 3 people responded');
  await says(page, 'rosa: delivered, no response');
  const rows = (await page.evaluate(
    `[...document.querySelectorAll('table.who tbody tr')].map((row) => [...row.cells].map((cell) => cell.innerText))`,
  )) as string[][];
  assert.deepEqual(rows.map(([who, channel]) => [who, channel]).sort(), [
    ['luis', 'Mail'],
    ['marta', 'Mail'],
  ]);
  assert.ok(rows.every(([, , seconds]) => Number.parseInt(seconds ?? '') < 120));
});

test('the next drill is on the page of the last one, and can be called off', async () => {
  const tomorrow = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10);
  const [to, channels] = [{ people: ['marta', 'luis'], roles: [] }, ['mail']];
  const next = { name: 'Next month', to, channels, time_zone: 'UTC', at: `${tomorrow}T12:00` };
  valueOf(await startDrill(platform.stores, ADMIN, newDrillSchema.parse(next)));
  const { rows } = await platform.stores.database.query<{ id: string }>(
    'SELECT id FROM drills ORDER BY starts_at LIMIT 1',
  );
  await browser.load(page, `/drills/${rows[0]?.id ?? ''}`);
  await says(page, '2 people, via Mail.');
  await click(page, 'View');
  await says(page, '2 participants');
  await press(page, 'Cancel drill');
  await says(page, 'No notifications will be sent');
  await clickOn(page, 'dialog button.main');
  await says(page, 'None scheduled');
  await says(page, 'Cancelled');
});

test('a drill can be scheduled before the page has loaded the channels', async () => {
  await browser.load(page, '/drills');
  await click(page, 'Start a drill');
  await page.waitForSelector('dialog[open]');
  const tomorrow = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10);
  await page.evaluate(`document.querySelector('input[name=at]').value = '${tomorrow}T12:00'`);
  {
    await using _held = await holdLoads(page, '/v1/channels');
    await click(page, 'Start drill');
  }
  await click(page, 'Cancel drill');
  await shows(page, 'Cancel this drill?');
  await click(page, 'Cancel drill');
  await shows(page, 'Cancelled');
});

test('a second click on Start drill starts no second drill', async () => {
  await browser.load(page, '/drills');
  await click(page, 'Start a drill');
  await page.waitForSelector('dialog[open]');
  let starts = 0;
  page.on('request', (request) => {
    if (request.method() === 'POST' && request.url().endsWith('/v1/drills')) starts += 1;
  });
  const tomorrow = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10);
  // The requests differ, so that the form has to ignore the second one.
  await page.evaluate(`for (const time of ['12:00', '13:00']) {
    document.querySelector('input[name=at]').value = '${tomorrow}T' + time;
    document.querySelector('dialog button.main').click();
  }`);
  await shows(page, 'Cancel drill');
  assert.equal(starts, 1);
});

async function shake(device: string, { lat, lon }: typeof OMETEPEC, subject: string): Promise<void> {
  const timeUs = Date.now() * 1000;
  await platform.tell('raised', {
    at_us: timeUs,
    subject,
    rule: 'earthquake',
    rule_kind: 'quorum',
    headline: 'Earthquake',
    position: { lat, lon },
    evidence: {
      rule_version: 1,
      origin: { lat, lon, depth_m: 20_000, time_us: timeUs, error_m: 1000 },
      shaking: shakingOfMagnitude({ lat, lon }, 5),
      readings: [{ device, metric: 'x', time_us: timeUs, value: 4 }],
    },
  });
}

test('a mail server that dies shows in the console within a minute, and what did not arrive on the page of the alert', async () => {
  await using receiver = await new HookReceiver().start();
  const dying = await new MailServer().start();
  await platform.addMailChannel(dying.port, { id: 'dying', name: 'Dying' });
  await platform.addChannel({ kind: 'webhook', id: 'siren', name: 'Siren', url: receiver.url });
  await platform.addRoute({ id: 'duty', to: { people: ['marta'] }, channels: ['dying', 'siren'], rules: ['doors'] });
  await dying[Symbol.asyncDispose]();
  const raised = await platform.tell('raised', { subject: 'door', rule: 'doors', headline: 'Door' });
  await platform.untilStored(raised);
  await eventually(() => assert.equal(receiver.posts.length, 1));
  await browser.load(page, '/settings/channels');
  await says(page, 'Failing since');
  await page.goto(`${origin}/alerts/${raised.alert_id}`);
  await says(page, 'does not answer');
});

test('what is broken on the way fits a phone', async () => {
  await platform.stores.database.query(
    `INSERT INTO proofs (link, failure, looked_at) VALUES ('ingest', 'away', now() + interval '1 minute')
     ON CONFLICT (link) DO UPDATE SET failure = excluded.failure, looked_at = excluded.looked_at`,
  );
  await page.setViewport(PHONE);
  await browser.load(page, '/drills');
  await says(page, 'Needs attention');
  assert.equal(await page.evaluate('document.documentElement.scrollWidth'), PHONE.width);
  await page.setViewport(DRAFT);
});

test('a stranger subscribes to an area, is told of an earthquake there and of none elsewhere, and leaves', async () => {
  server.mails.length = 0;
  const stranger = await browser.open('/public');
  await says(stranger, 'Place names: GeoNames, CC BY 4.0');
  await fill(stranger, 'Your town', 'ometep');
  await click(stranger, 'Ometepec');
  await click(stranger, 'Warnings by email');
  await says(stranger, 'No such alerts in the last 30 days.');
  await fill(stranger, 'Email', 'eva@example.org');
  await choose(stranger, 'Write to me for', 'Light shaking');
  await click(stranger, 'Subscribe');
  await says(stranger, 'We have sent you an email');
  const stored = await platform.stores.database.query('SELECT min_intensity FROM subscribers');
  assert.deepEqual(stored.rows, [{ min_intensity: 4 }]);

  const confirming = await browser.open(linkIn(await mailTo('eva'), /https:\S+#confirm=\S+/));
  await says(confirming, 'earthquake emails for Ometepec');
  await click(confirming, 'Confirm subscription');
  await shows(confirming, /light shaking or more is expected in Ometepec.* Your place: Ometepec/);
  await click(confirming, 'Hear a test');
  await says(confirming, 'TEST. No earthquake.');
  await confirming.close();

  await shake('border', TIJUANA, 'elsewhere');
  await shake('coast', OMETEPEC, 'there');
  const told = await mailTo('eva');
  assert.match(partOf(told, 'text/plain'), /Earthquake/);
  assert.equal(server.mails.length, 0, 'the earthquake elsewhere is told to nobody');

  await stranger.bringToFront();
  await shows(stranger, /Drop, cover and hold on .* in Ometepec/);
  await stranger.close();

  const leaving = await browser.open(linkIn(told, /https:\S+\/leave\/\S+/));
  await press(leaving, 'Unsubscribe');
  await says(leaving, 'You are unsubscribed');
  const { rows } = await platform.stores.database.query('SELECT FROM subscribers');
  assert.equal(rows.length, 0);
});

/** One that was heard just now, and goes on to be. */
async function hear(device: string): Promise<void> {
  const { redis } = platform.stores;
  const atUs = Date.now() * 1000;
  const contact = { atUs, newestUs: atUs, periodUs: 600e6, packs: 9, readings: 9 };
  await redis.set(redisKeys.shardCount, '1');
  await redis.hset(redisKeys.contacts(0), device, serialiseLastSeen(contact));
}

test('pages about telling people are for everybody', async () => {
  await hear('coast');
  await shake('coast', OMETEPEC, 'now');
  await browser.load(page, '/drills');
  const { rows } = await platform.stores.database.query<{ id: string }>('SELECT id FROM drills LIMIT 1');
  const faults: string[] = [];
  const look = async (path: string): Promise<void> => {
    await keepPictures(path);
    await assertForEverybody(page).catch((error: unknown) => faults.push(String(error)));
  };
  for (const path of ['/settings/channels', '/drills', `/drills/${rows[0]?.id ?? ''}`]) {
    await browser.go(page, path);
    await look(path);
  }
  for (const path of ['/public', '/embed']) {
    await page.goto(`${origin}${path}`);
    await untilLoaded(page);
    await look(path);
  }
  assert.deepEqual(faults, []);
});

/** To be looked at beside the design, where somebody wants them. */
async function keepPictures(path: string): Promise<void> {
  const folder = process.env['TELLTALE_TEST_PICTURES'];
  if (folder === undefined) return;
  const name = path.split('/').slice(1, 3).join('-').slice(0, 20);
  for (const [look, viewport] of [
    ['light', WIDE],
    ['dark', WIDE],
    ['phone', PHONE],
  ] as const) {
    await wear(page, look === 'dark' ? 'dark' : 'light');
    await page.setViewport(viewport);
    await page.screenshot({ path: join(folder, `${name}-${look}.png`), fullPage: true });
  }
  await page.setViewport(WIDE);
}
