import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { eventually } from '../../support/eventually.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { headerOf, MailServer, partOf } from '../../support/mail-server.ts';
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
