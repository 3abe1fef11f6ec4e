import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { changeAccount } from '../../../control/identity/accounts/change-account.ts';
import {
  createAcknowledgeToken,
  previewAcknowledgeLink,
} from '../../../control/notifications/routes/acknowledge-by-link.ts';
import { createOptOutToken, setRouteEmailsEnabled } from '../../../control/notifications/routes/email-opt-out.ts';
import { loadRoutes } from '../../../control/notifications/routes/stored-route.ts';
import { DIRECTORY_QUERIES } from '../../../services/notifier/directory/parts.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying } from '../../support/notifying.ts';

test('a route with tags notifies only of their devices, also in a notifier that cannot reach PostgreSQL', async () => {
  await using server = await new MailServer().start();
  await using platform = await openNotifying();
  await platform.stores.database.query(`INSERT INTO devices (id, registry_version, name, tags)
    VALUES ('f1', 1, 'Fridge 1', '{fridge,cellar}'), ('oven', 1, 'Oven', '{kitchen}')`);
  await platform.addPerson('ana');
  await platform.addMailChannel(server.port);
  await platform.addRoute({ id: 'fridges', tags: ['fridge'], to: { people: ['ana'] }, channels: ['mail'] });
  const first = await platform.startNotifier();
  await platform.projectRegistry();
  await eventually(async () =>
    assert.equal(await platform.stores.redis.hexists(redisKeys.notifyDirectory, 'deviceTags'), 1),
  );
  await first.close();

  await platform.startNotifier({ DATABASE_URL: `postgres://nobody@127.0.0.1:${await findFreePort()}/none` });
  const subjects = (): string[] => server.mails.map((mail) => headerOf(mail, 'subject'));
  const alert = { headline: 'Too warm', severity: 'Severe' } as const;
  for (const subject of ['oven', 'f1']) await platform.append('raised', { ...alert, subject });
  await eventually(() => assert.deepEqual(subjects(), ['Too warm: Fridge 1, severe']));
  for (const subject of ['oven', 'f1']) await platform.append('cleared', { ...alert, subject });
  await eventually(() => assert.equal(server.mails.length, 2));
  assert.equal(subjects()[1], 'Resolved: Too warm: Fridge 1');
});

test("tags in a route's definition select devices, also after an edit has moved them to `tag_filter`", async () => {
  await using platform = await openNotifying();
  const { database } = platform.stores;
  await database.query(`INSERT INTO devices (id, registry_version, name, tags)
    VALUES ('f1', 1, 'Fridge 1', '{fridge}'), ('oven', 1, 'Oven', '{kitchen}')`);
  await platform.addChannel({ kind: 'webhook', name: 'Hook', url: 'https://hook.example.org' });
  await platform.addRoute({ id: 'fridges', channels: ['hook'] });
  const readSelection = async () => {
    const [{ route } = assert.fail()] = await loadRoutes(database);
    const { rows } = await database.query<{ device: string }>(DIRECTORY_QUERIES.deviceTags);
    return [route.tags, route.rules, rows.map(({ device }) => device)];
  };
  await database.query('UPDATE routes SET definition = definition || $1', [{ tags: ['fridge'], rules: ['warm'] }]);
  assert.deepEqual(await readSelection(), [['fridge'], ['warm'], ['f1']]);

  // Release 0.7.0 stores an edit in the same way.
  await platform.changeRoute('fridges', { tags: ['kitchen'] });
  assert.deepEqual(await readSelection(), [['kitchen'], ['warm'], ['oven']]);
  const { rows } = await database.query(`SELECT definition ? 'tags' AS has_tags, tag_filter FROM routes`);
  assert.deepEqual(rows, [{ has_tags: false, tag_filter: { tags: ['kitchen'], rules: ['warm'] } }]);
});

test('a personal acknowledge link is not sent through a channel that needs review', async () => {
  await using trusted = await new MailServer().start();
  await using unreviewed = await new MailServer().start();
  await using platform = await openNotifying();
  await platform.addPerson('ana');
  await platform.addMailChannel(trusted.port);
  await platform.addMailChannel(unreviewed.port, { name: 'Old' });
  for (const id of ['mail', 'old'])
    await platform.addRoute({ id, acknowledge_by_link: true, to: { people: ['ana'] }, channels: [id] });
  await platform.stores.database.query(`UPDATE channels SET needs_review = true WHERE id = 'old'`);
  await platform.startNotifier();
  await platform.append('raised', { headline: 'Too warm', severity: 'Severe', subject: 'f1' });
  const hasPersonalLink = ({ mails }: MailServer) =>
    mails.map((mail) => /#acknowledge=/.test(partOf(mail, 'text/plain')));
  await eventually(() => assert.deepEqual([trusted, unreviewed].map(hasPersonalLink), [[true], [false]]));
});

test("a route's language is used, and stored with `drills` outside its definition", async () => {
  await using server = await new MailServer().start();
  await using platform = await openNotifying();
  await platform.addMailChannel(server.port, { to: ['desk@example.org'] });
  await platform.addRoute({ id: 'town', language: 'es', drills: true, channels: ['mail'] });
  const { rows } = await platform.stores.database.query(
    `SELECT drills, definition ?| '{language,drills}' AS is_in_definition FROM routes`,
  );
  assert.deepEqual(rows, [{ drills: true, is_in_definition: false }]);
  await platform.startNotifier();
  await platform.append('raised', { headline: 'Calor', severity: 'Severe', subject: 'f1' });
  await eventually(() =>
    assert.match(server.mails.map((mail) => headerOf(mail, 'subject')).join(), /^Calor.*, grave$/),
  );
});

test('personal links, including those of 0.3.0, end when the address changes', async () => {
  await using server = await new MailServer().start();
  await using platform = await openNotifying();
  const { id } = await platform.addPerson('ana', { email: 'first@example.org' });
  const changeAddress = async (email: string) =>
    valueOf(await changeAccount(platform.accounts, ADMIN, 'ana', { email }));
  await changeAddress('ana@example.org');
  await platform.addMailChannel(server.port);
  await platform.addRoute({ id: 'night', acknowledge_by_link: true, to: { people: ['ana'] }, channels: ['mail'] });
  await platform.startNotifier();
  const nowUs = (Date.now() + 1) * 1000;
  await platform.tell('raised', {
    headline: 'Too warm',
    severity: 'Severe',
    subject: 'f1',
    at_us: nowUs,
  });
  const { keyRing } = platform;
  const stores = { ...platform.accounts, redis: platform.stores.redis };
  await eventually(async () => {
    const delivered = await stores.database.query(
      `SELECT FROM deliveries WHERE route_id = 'night' AND state = 'delivered'`,
    );
    assert.equal(delivered.rowCount, 1);
  });
  const mail = server.mails.find((each) => headerOf(each, 'subject').startsWith('Too warm')) ?? assert.fail('no email');
  const [, alert = '', acknowledge = ''] = /alerts\/([\w-]+)#acknowledge=(\S+)/.exec(partOf(mail, 'text/plain')) ?? [];
  assert.ok(
    partOf(mail, 'text/plain').includes(`View details:\r\nhttps://alerts.example.org/alerts/${alert}#acknowledge=`),
  );
  const [, unsubscribe = ''] = /\/(night~[^>]+)>/.exec(headerOf(mail, 'list-unsubscribe')) ?? [];
  const tryLinks = async () =>
    [
      await previewAcknowledgeLink(stores, acknowledge),
      await previewAcknowledgeLink(stores, createAcknowledgeToken(keyRing, alert, 'night', id, null)),
      await setRouteEmailsEnabled(stores, unsubscribe, true, null),
      await setRouteEmailsEnabled(stores, createOptOutToken(keyRing, 'night', id, null), true, null),
    ].map((outcome) => outcome.ok || outcome.error.code);
  assert.deepEqual(await tryLinks(), [true, true, true, true]);
  await changeAddress('other@example.org');
  assert.deepEqual(await tryLinks(), ['not-found', 'not-found', 'not-found', 'not-found']);
});
