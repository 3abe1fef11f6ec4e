import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { findRoute } from '../../../control/notifications/routes/list-routes.ts';
import { setRouteEmailsEnabled } from '../../../control/notifications/routes/email-opt-out.ts';
import { createBacklogReader } from '../../../platform/redis/stream-backlog.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { MailServer, type ReceivedMail } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let server: MailServer;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  await platform.addPerson('marta');
  await platform.addMailChannel(server.port);
  await platform.addRoute({ id: 'everything', to: { people: ['marta'] }, channels: ['mail'] });
  await platform.startNotifier({ TELLTALE_NOTIFIER_MAP_WAIT_MS: '60000' });
});
beforeEach(() => {
  server.mails.length = 0;
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

async function nextMail(): Promise<ReceivedMail> {
  return await eventually(() => {
    const mail = server.mails.shift();
    assert.ok(mail, 'no mail has come');
    return mail;
  });
}

test('a mail about an earthquake has a map of it', async () => {
  const { database } = platform.stores;
  await database.query(
    `INSERT INTO devices (id, registry_version, name, position) VALUES ('coast', 1, 'Ometepec', ST_SetSRID(ST_MakePoint(-98.41, 16.69), 4326))`,
  );
  await database.query(
    `INSERT INTO rules (id, version, kind, definition, enabled, registry_version)
     VALUES ('earthquake', 1, 'quorum', '{"within_m": 150000, "wave": {"fast_m_s": 6500, "slow_m_s": 3700}}', true, 1)`,
  );
  const timeUs = Date.now() * 1000;
  await platform.tell('raised', {
    subject: 'region',
    rule: 'earthquake',
    rule_kind: 'quorum',
    headline: 'Earthquake',
    position: { lat: 16.2, lon: -98.2 },
    evidence: {
      rule_version: 1,
      limit: 1,
      measure: 1,
      fraction: 1,
      origin: { lat: 16.2, lon: -98.2, depth_m: 20_000, time_us: timeUs, error_m: 1000 },
      readings: [{ device: 'coast', metric: 'x', time_us: timeUs, value: 4 }],
    },
  });
  const mail = await nextMail();
  assert.match(partOf(mail, 'text/html'), /<img\s+src="cid:map"/);
  for (const type of ['text/plain', 'text/html'] as const) assert.match(partOf(mail, type), /GeoNames.*CC BY 4\.0/s);
  const [head = '', picture = ''] = mail.source.slice(mail.source.indexOf('Content-Type: image/png')).split('\r\n\r\n');
  assert.match(head, /Content-Id: <map>/i);
  const png = Buffer.from(picture, 'base64');
  assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [1040, 520]);
});

/** How many messages an alert makes that is raised now. */
async function countPlanned(subject: string): Promise<number> {
  const { alert_id: id } = await platform.tell('raised', { subject });
  const readBacklog = createBacklogReader(platform.stores.redis);
  await eventually(async () =>
    assert.equal(
      (await readBacklog([{ key: redisKeys.alerts, group: consumerGroups.notify }]))[0]?.entries,
      0,
      'not all is planned',
    ),
  );
  const { rowCount } = await platform.stores.database.query('SELECT FROM deliveries WHERE alert_id = $1', [id]);
  return rowCount ?? 0;
}

test('whoever stops the mails of a route gets no more of them, and gets them again', async () => {
  await platform.tell('raised', { subject: 'dev-1' });
  const mail = await nextMail();
  assert.equal(headerOf(mail, 'list-unsubscribe-post'), 'List-Unsubscribe=One-Click');
  assert.ok(partOf(mail, 'text/plain').includes('#take'), 'an operator may take it on all the same');
  const [, token = ''] = /\/leave\/([^>]+)>/.exec(headerOf(mail, 'list-unsubscribe')) ?? [];
  const forged = await setRouteEmailsEnabled(platform.accounts, token.replace('everything', 'other'), false, null);
  assert.equal(forged.ok, false);

  valueOf(await setRouteEmailsEnabled(platform.accounts, token, false, null));
  let count = 0;
  // What the notifier knows of routes is a second old at most.
  await eventually(async () => assert.equal(await countPlanned(`stopped-${(count += 1)}`), 0));
  const findStopped = async () => valueOf(await findRoute(platform.stores, ADMIN, 'everything')).without_mails;
  assert.deepEqual(await findStopped(), ['marta']);
  valueOf(await setRouteEmailsEnabled(platform.accounts, token, true, null));
  await eventually(async () => assert.equal(await countPlanned(`again-${(count += 1)}`), 1));
  assert.deepEqual(await findStopped(), []);
});
