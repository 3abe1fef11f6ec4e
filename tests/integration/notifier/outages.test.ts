import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { listDeliveries, resendDelivery } from '../../../control/notifications/deliveries/deliveries.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis } from '../../../platform/redis/open-redis.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { NotifierStore } from '../../../services/notifier/store/notifier-store.ts';
import { quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, jsonOf, type ReceivedPost } from '../../support/hook-receiver.ts';
import { insertSite } from '../../support/insert-site.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { startRedis } from '../../support/redis.ts';
import { realDeadlines } from '../../support/deadlines.ts';

const OUTAGE = { status: 503, headers: { 'retry-after': '3600' } };

const alertIdOf = (post: ReceivedPost): string => (jsonOf(post)['data'] as { alert: { id: string } }).alert.id;

/** A platform with one route to a siren. */
async function openSiren() {
  const platform = await openNotifying();
  const receiver = await new HookReceiver().start();
  await platform.addChannel({ kind: 'webhook', name: 'Siren', url: receiver.url });
  await platform.addRoute({ id: 'siren', channels: ['siren'] });
  const events = (): readonly string[] =>
    receiver.posts.map((post) => String(jsonOf(post)['type']).replace('alert.', ''));
  return {
    platform,
    receiver,
    untilEvents: (expected: readonly string[]) => eventually(() => assert.deepEqual(events(), expected)),
    [Symbol.asyncDispose]: async () => {
      await receiver[Symbol.asyncDispose]();
      await platform[Symbol.asyncDispose]();
    },
  };
}

/** Waits until the history has these deliveries, as `<kind> <state>`. */
const untilHistory = (platform: Notifying, expected: readonly string[]) =>
  eventually(async () => {
    const { items } = valueOf(await listDeliveries(platform.accounts, ADMIN, { limit: 20 }));
    assert.deepEqual(items.map(({ alert, state }) => `${alert?.kind} ${state}`).sort(), expected.toSorted());
    return items;
  });

test('a notifier starts and sends while PostgreSQL hangs, with nothing readable in Redis, and the history follows', async () => {
  await using siren = await openSiren();
  await using server = await new MailServer().start();
  const { platform, receiver } = siren;
  const { database, redis, databaseUrl } = platform.stores;
  await storeQuorums(database);
  await platform.addPerson('marta');
  await platform.addMailChannel(server.port);
  await platform.addRoute({ id: 'staff', to: { people: ['marta'] }, channels: ['mail'] });
  const first = await platform.startNotifier();
  const projected = await eventually(async () => {
    const json = (await redis.hvals(redisKeys.notifyDirectory)).join();
    assert.match(json, /"marta"/);
    return json;
  });
  assert.ok(
    !projected.includes('marta@example.org') && !projected.includes(receiver.url) && !projected.includes('whsec_'),
  );
  await first.close();

  const behind = await standBefore(databaseUrl);
  await using network = behind.server;
  network.cutOff = true;
  const second = await platform.startNotifier({ DATABASE_URL: behind.url });
  await platform.tell('raised', quorumOf('earthquake', 'quake'));
  await siren.untilEvents(['raised']);
  await eventually(() =>
    assert.match(partOf(server.mails[0] ?? assert.fail('no email'), 'text/plain'), /Home of south-family/),
  );
  await platform.tell('cleared', quorumOf('earthquake', 'quake'));
  await siren.untilEvents(['raised', 'cleared']);
  await untilHistory(platform, []);

  network.cutOff = false;
  const items = await untilHistory(
    platform,
    ['raised', 'raised', 'cleared', 'cleared'].map((kind) => `${kind} delivered`),
  );
  await eventually(async () =>
    assert.equal((await database.query('SELECT FROM delivery_attempts')).rowCount, items.length),
  );
  await second.close();
});

test('people read the site in the title while PostgreSQL hangs, programs get a field, and a label is no site', async () => {
  await using siren = await openSiren();
  await using server = await new MailServer().start();
  const { platform, receiver } = siren;
  const { database, databaseUrl } = platform.stores;
  await new Registry(database).registerDevices([
    deviceRegistration('dev-1', { name: 'Basement', site: 'South building' }),
    deviceRegistration('dev-2', { name: 'Roof', site: 'NZ.WEL' }),
  ]);
  await insertSite(database, 'south', 'South building');
  await platform.projectRegistry();
  await platform.addMailChannel(server.port, { to: ['desk@example.org'] });
  await platform.addRoute({ id: 'desk', channels: ['mail'] });
  const first = await platform.startNotifier();
  await platform.tell('raised', { subject: 'dev-2' });
  await untilHistory(platform, ['raised delivered', 'raised delivered']);
  await first.close();

  const behind = await standBefore(databaseUrl);
  await using network = behind.server;
  network.cutOff = true;
  const second = await platform.startNotifier({ DATABASE_URL: behind.url });
  await platform.tell('raised');
  await siren.untilEvents(['raised', 'raised']);
  const places = () => server.mails.map((mail) => partOf(mail, 'text/plain').split(':')[0]);
  await eventually(() => assert.deepEqual(places(), ['Roof', 'Basement, South building']));
  const [labelled, sited] = receiver.posts.map((post) => jsonOf(post)['data'] as { title: string; alert: Alert });
  assert.match(sited?.title ?? '', /Strong motion: Basement$/);
  assert.deepEqual([labelled?.alert.site, sited?.alert.site], [undefined, 'South building']);
  network.cutOff = false;
  await second.close();
});

test('when Redis is lost, the siren gets the end of the orphaned alert, and a pending message keeps its id', async () => {
  await using siren = await openSiren();
  const { platform, receiver } = siren;
  await platform.startNotifier();
  const { alert_id: id } = await platform.tell('raised');
  await untilHistory(platform, ['raised delivered']);
  await platform.tell('raised', { subject: 'dev-2' });
  await siren.untilEvents(['raised', 'raised']);
  receiver.replies.push(OUTAGE);
  await platform.tell('cleared', { subject: 'dev-2' });
  await untilHistory(platform, ['raised delivered', 'raised delivered', 'cleared waiting']);
  await eventually(async () => {
    const { rows } = await platform.stores.database.query(
      'SELECT FROM alerts a JOIN deliveries d ON d.alert_id = a.id AND d.alert_version = a.version WHERE d.attempts = 1',
    );
    assert.equal(rows.length, 2);
  });
  const pending = receiver.posts.at(-1)?.headers['webhook-id'];
  receiver.posts.length = 0;

  await platform.stores.redis.flushall();
  await siren.untilEvents(['cleared', 'cleared']);
  assert.ok(receiver.posts.some((post) => alertIdOf(post) === id));
  assert.ok(receiver.posts.some(({ headers }) => headers['webhook-id'] === pending));
});

test('after Redis is restored from a backup, a finished earthquake is not announced again', async () => {
  await using siren = await openSiren();
  const { platform, receiver } = siren;
  const { server, database, redis } = platform.stores;
  const first = await platform.startNotifier();
  receiver.replies.push('never');
  await platform.tell('raised', quorumOf('earthquake', 'quake'));
  await siren.untilEvents(['raised']);
  await first.close();
  await server.stop();
  const restore = await server.backUp();
  await server.restart();

  const second = await platform.startNotifier();
  await siren.untilEvents(['raised', 'raised']);
  await platform.tell('cleared', quorumOf('earthquake', 'quake'));
  await untilHistory(platform, ['raised delivered', 'cleared delivered']);
  await eventually(async () =>
    assert.equal((await database.query(`SELECT FROM alerts WHERE state = 'cleared'`)).rowCount, 1),
  );
  await second.close();
  await server.stop();
  await restore();
  await server.restart();
  // The backup is a day old.
  await eventually(async () => await redis.hincrby(redisKeys.notifyLease, 'until', -86_400_000));
  receiver.posts.length = 0;

  await platform.startNotifier();
  const { alert_id: id } = await platform.tell('raised', { subject: 'dev-2' });
  await untilHistory(platform, ['raised delivered', 'cleared delivered', 'raised delivered']);
  assert.deepEqual(receiver.posts.map(alertIdOf), [id]);
});

test('with two notifiers, a send in flight is never overtaken, also when its coordinator hands over', async () => {
  await using siren = await openSiren();
  const { platform, receiver } = siren;
  const first = await platform.startNotifier();
  await platform.tell('raised', { subject: 'dev-0' });
  await siren.untilEvents(['raised']);
  await platform.startNotifier();
  let reply = (): void => undefined;
  receiver.replies.push(new Promise((resolve) => (reply = () => resolve({ status: 204 }))));
  await platform.tell('raised');
  await siren.untilEvents(['raised', 'raised']);
  await platform.tell('cleared');
  await platform.tell('cleared', { subject: 'dev-0' });
  await untilHistory(platform, ['raised delivered', 'cleared delivered', 'raised waiting', 'cleared waiting']);
  await siren.untilEvents(['raised', 'raised', 'cleared']);
  const closed = first.close();
  reply();
  await closed;
  await untilHistory(
    platform,
    ['raised', 'raised', 'cleared', 'cleared'].map((kind) => `${kind} delivered`),
  );
  await siren.untilEvents(['raised', 'raised', 'cleared', 'cleared']);
});

test('warnings go out while the queue’s Redis is down and the main one is full', async () => {
  await using siren = await openSiren();
  const { platform } = siren;
  await platform.startNotifier({ TELLTALE_JOBS_REDIS_URL: `redis://127.0.0.1:${await findFreePort()}` });
  await platform.tell('raised');
  await siren.untilEvents(['raised']);
  await platform.stores.redis.config('SET', 'maxmemory', '1');
  await platform.append('cleared');
  await siren.untilEvents(['raised', 'cleared']);
  await platform.stores.redis.config('SET', 'maxmemory', '0');
});

test('a notifier that takes over sends by itself, because the queue may still offer jobs to the lost one', async () => {
  await using siren = await openSiren();
  const { platform } = siren;
  const countQueuedJobs = async () => Number(await platform.stores.redis.get('{tt:jobs}:v3:notifications:id'));
  const first = await platform.startNotifier();
  await platform.tell('raised');
  await untilHistory(platform, ['raised delivered']);
  const queued = await countQueuedJobs();
  assert.ok(queued > 0);
  await first.close();
  await platform.tell('cleared');
  await platform.startNotifier();
  await siren.untilEvents(['raised', 'cleared']);
  assert.equal(await countQueuedJobs(), queued);
});

test('repeating the start of an alert that has ended sends its end, so the siren stays off', async () => {
  await using siren = await openSiren();
  const { platform, receiver } = siren;
  await platform.startNotifier();
  await platform.tell('raised');
  const [start] = await untilHistory(platform, ['raised delivered']);
  await platform.tell('cleared');
  await untilHistory(platform, ['raised delivered', 'cleared delivered']);
  valueOf(await resendDelivery(platform.accounts, ADMIN, start?.id ?? ''));
  await siren.untilEvents(['raised', 'cleared', 'cleared']);
  assert.equal(receiver.posts[2]?.headers['webhook-id'], start?.id);
  await untilHistory(platform, ['raised delivered', 'cleared delivered']);
});

test('a zone’s mail server never gets the address of an account outside the zone', async () => {
  await using platform = await openNotifying();
  await using server = await new MailServer().start();
  await platform.addPerson('root', { role: 'admin' });
  await platform.addMailChannel(server.port);
  await platform.addRoute({ to: { people: ['root'] }, channels: ['mail'] });
  await platform.stores.database.query(`UPDATE channels SET zones = '{budapest}'`);
  await platform.startNotifier();
  await platform.tell('raised');
  const [delivery] = await untilHistory(platform, ['raised failed']);
  assert.match(delivery?.reason ?? '', /only accounts within its zones/);
  assert.deepEqual(server.mails, []);
});

test('one step can commit as many fields as an earthquake has subscribers in a city', async () => {
  await using server = await startRedis();
  const redis = openRedis({ url: server.url, name: 'test', mode: 'offline-queue' }, createLogger('test', 'silent'));
  using _connection = { [Symbol.dispose]: () => redis.disconnect() };
  const store = new NotifierStore(redis, 'process');
  await store.heartbeat('term');
  const fields = new Map(Array.from({ length: 100_000 }, (_, index) => [`delivery|${index}`, 1]));
  assert.equal(await store.commit({ term: 'term', revision: 0, fields }), true);
  assert.equal(await redis.hlen(redisKeys.notifyLog), fields.size);
});

test('a result that Redis has lost is reported again, so the end of the alert is not held up', async () => {
  await using siren = await openSiren();
  const { platform, receiver } = siren;
  const { redis } = platform.stores;
  await platform.startNotifier();
  let reply = (): void => undefined;
  receiver.replies.push(new Promise((resolve) => (reply = () => resolve({ status: 204 }))));
  await platform.tell('raised');
  await siren.untilEvents(['raised']);
  const inFlight = await redis.hgetall(redisKeys.notifyLog);
  reply();
  await untilHistory(platform, ['raised delivered']);
  // As a replica that takes over without the last writes.
  await redis
    .multi()
    .del(redisKeys.notifyLog)
    .hset(redisKeys.notifyLog, inFlight)
    .hset(redisKeys.notifyLease, 'revision', 0)
    .exec();
  await platform.tell('cleared');
  await siren.untilEvents(['raised', 'cleared']);
});

test('an alert that ends and returns while a restarted notifier waits for PostgreSQL is resolved, not lost', async () => {
  using _deadlines = realDeadlines();
  await using siren = await openSiren();
  const { platform, receiver } = siren;
  const { redis, databaseUrl } = platform.stores;
  const first = await platform.startNotifier();
  await platform.tell('raised');
  await untilHistory(platform, ['raised delivered']);
  await first.close();
  await redis.hset(redisKeys.notifyLease, 'until', Date.now() - 60_000);
  const revision = await redis.hget(redisKeys.notifyLease, 'revision');

  const behind = await standBefore(databaseUrl);
  await using network = behind.server;
  network.cutOff = true;
  const starting = platform.startNotifier({ DATABASE_URL: behind.url });
  // By its first renewal of the lease, the notifier has read the stream, and is waiting.
  await eventually(async () => assert.notEqual(await redis.hget(redisKeys.notifyLease, 'revision'), revision));
  await platform.tell('cleared');
  await platform.tell('raised');
  await siren.untilEvents(['raised', 'cleared', 'raised']);
  assert.match(JSON.stringify(receiver.posts.map(jsonOf)), /"title":"Resolved: /);
  network.cutOff = false;
  await (await starting).close();
});
