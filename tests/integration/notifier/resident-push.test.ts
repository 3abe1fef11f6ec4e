import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { ResidentPushPayload } from '../../../contracts/residents/push-payload.ts';
import { openPushKey } from '../../../control/residents/push-key.ts';
import { openPushSubscription } from '../../../control/residents/push-store.ts';
import { countPushSubscribers, removePushSubscribers } from '../../../control/residents/push-subscribers.ts';
import { PushSubscriberSync } from '../../../control/residents/push-sync.ts';
import { resealSecrets } from '../../../control/security/secrets/reseal.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { earthquakeFields } from '../../../testbed/load/earthquake.ts';
import { PushBrowser } from '../../support/channels/push-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let service: HookReceiver;
let api: string;
const browser = new PushBrowser();
const MEXICO_CITY = { type: 'Point', coordinates: [-99.12766, 19.42847] };

before(async () => {
  platform = await openNotifying();
  service = await new HookReceiver().start();
  api = await platform.startApi({
    TELLTALE_API_PUSH_SERVICES: service.url,
    TELLTALE_API_PUSH_MAX_SUBSCRIBERS: '2',
    TELLTALE_API_PUSH_PER_HOUR: '8',
  });
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await service[Symbol.asyncDispose]();
});

const subscriptionAt = (path: string) => browser.target(`${service.url}${path}`);
const sync = (keyRing = platform.keyRing) =>
  new PushSubscriberSync({ database: platform.stores.database, redis: platform.stores.redis, keyRing }).pass();
const readKey = async () => await (await fetch(`${api}/v1/public/push/key`)).text();

/** Returns the problem's code, or the status. */
async function ask(method: string, path: string, body: object): Promise<string | number> {
  const request = { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`${api}/v1/public/push/subscription${path}`, request);
  return response.ok ? response.status : ((await response.json()) as { code: string }).code;
}
const subscribe = (subscription: object) => ask('PUT', '', { subscription, position: MEXICO_CITY, language: 'es' });
const requestTest = (path: string) => ask('POST', '/tests', { subscription: subscriptionAt(path) });

const nextPush = (path: string) =>
  eventually(() => {
    const index = service.posts.findIndex((post) => post.path === path);
    const [post] = index < 0 ? [] : service.posts.splice(index, 1);
    assert.ok(post, 'nothing was pushed');
    return { ...(JSON.parse(browser.decrypt(post.body)) as ResidentPushPayload), headers: post.headers };
  });

test('a subscription needs a known service, a valid key and room, and only its browser can end it', async () => {
  const phone = subscriptionAt('/phone');
  assert.equal(await subscribe({ ...phone, endpoint: 'https://push.invalid/phone' }), 'push-service-unknown');
  assert.equal(await subscribe({ ...phone, keys: { ...phone.keys, p256dh: `B${'A'.repeat(86)}` } }), 'key-invalid');
  assert.deepEqual([await subscribe(phone), await subscribe(subscriptionAt('/tablet'))], [204, 204]);
  assert.deepEqual([await subscribe(subscriptionAt('/third')), await subscribe(phone)], ['too-many-subscribers', 204]);
  await ask('POST', '/removal', { subscription: new PushBrowser().target(phone.endpoint) });
  assert.equal(await countPushSubscribers(platform.stores), 2);
  assert.equal(await requestTest('/third'), 'not-found');
});

test('subscriptions and the key are stored sealed and coarse, and outlive the data of Redis', async () => {
  const { database, redis } = platform.stores;
  const key = await readKey();
  await sync();
  const { rows } = await database.query('SELECT * FROM resident_push_subscribers');
  assert.match(JSON.stringify(rows), /"lat":19\.45,"lon":-99\.15/);
  assert.doesNotMatch(JSON.stringify(rows), /127\.0\.0\.1|19\.428/);
  await redis.del(await redis.keys('tt:{push}:*'));
  await sync();
  assert.deepEqual([await countPushSubscribers(platform.stores), await readKey()], [2, key]);
});

test('a browser decrypts its test, the warning and, from the next notifier, only the cancellation', async () => {
  const leader = await platform.startNotifier();
  assert.equal(await requestTest('/phone'), 204);
  assert.match((await nextPush('/phone')).title, /^PRUEBA/);
  const standby = await platform.startNotifier();
  service.respond = ({ path }) => ({ status: path === '/tablet' ? 410 : 201 });
  const earthquake = earthquakeFields({ lat: 16.5, lon: -98.4 }, 7.2, Date.now());
  const { alert_id: id } = await platform.append('raised', earthquake);
  const { body, url, headers, warning, sentMs } = await nextPush('/phone');
  assert.match(body, /en Ciudad de México en \d+ s/);
  assert.deepEqual(
    [url, headers['urgency'], headers['topic'], Number(headers['ttl'])],
    [`/public/earthquakes/${id}`, 'high', id.replaceAll('-', ''), Math.floor((warning.endsMs - sentMs) / 1000)],
  );
  assert.ok(headers.authorization?.endsWith((JSON.parse(await readKey()) as { public_key: string }).public_key));
  await eventually(async () => assert.equal(await countPushSubscribers(platform.stores), 1));
  await leader.close();
  await platform.append('cancelled', { ...earthquake, evidence: { ...earthquake.evidence, fraction: 0.1 } });
  assert.equal((await nextPush('/phone')).warning.isCancelled, true);
  assert.deepEqual(
    service.posts.map(({ path }) => path),
    ['/tablet'],
  );
  await standby.close();
});

test('a push service in a private network that is not allowed gets nothing, and health says so', async () => {
  service.posts.length = 0;
  const notifier = await platform.startNotifier({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.2' });
  await requestTest('/phone');
  await eventually(async () => {
    const { findings } = await new HealthMonitor(platform.stores).report();
    assert.match(JSON.stringify(findings.filter(({ code }) => code === 'resident-push-failing')), /private network/);
  });
  assert.deepEqual(service.posts, []);
  await notifier.close();
});

test('tests and subscriptions are rate-limited', async () => {
  const repeat = async (times: number, request: () => Promise<unknown>) =>
    (await Promise.all(Array.from({ length: times }, request))).filter((code) => code === 'quota-exceeded').length;
  assert.ok((await repeat(4, () => requestTest('/phone'))) >= 1);
  assert.equal(await repeat(9, () => subscribe(subscriptionAt('/phone'))), 1);
});

test('a rotation of secrets reaches the copies in Redis', async () => {
  const { redis } = platform.stores;
  const newest = KeyRing.createKey('new');
  const keyRing = KeyRing.parse(`${newest} ${platform.settings['TELLTALE_API_KEY_RING']}`);
  await sync();
  valueOf(await resealSecrets({ database: platform.stores.database, keyRing }, ADMIN));
  await sync(keyRing);
  const [[id, json] = ['', '']] = Object.entries(await redis.hgetall(redisKeys.pushSubscribers));
  const { sealed } = JSON.parse(json) as { sealed: string };
  assert.equal(openPushSubscription(KeyRing.parse(newest), id, sealed).endpoint, `${service.url}/phone`);
  assert.ok(openPushKey(KeyRing.parse(newest), (await redis.get(redisKeys.pushKey)) ?? ''));
});

test('health names a push service that refuses everything while another one delivers, until it delivers too', async () => {
  await using town = await openNotifying();
  await using refusing = await new HookReceiver().start();
  const origins = [service.url, refusing.url];
  const url = `${await town.startApi({ TELLTALE_API_PUSH_SERVICES: origins.join() })}/v1/public/push`;
  await (await fetch(`${url}/key`)).text();
  const headers = { 'content-type': 'application/json' };
  for (const origin of origins) {
    const body = JSON.stringify({
      subscription: browser.target(`${origin}/phone`),
      position: MEXICO_CITY,
      language: 'es',
    });
    assert.equal((await fetch(`${url}/subscription`, { method: 'PUT', headers, body })).status, 204);
  }
  const expectFindings = async (status: number, expected: readonly string[]): Promise<void> => {
    refusing.respond = () => ({ status, body: status === 403 ? '{"reason":"BadJwtToken"}' : '' });
    await town.append('raised', {
      ...earthquakeFields({ lat: 16.5, lon: -98.4 }, 7.2, Date.now()),
      rule: `quake-${status}`,
    });
    await eventually(async () => {
      const { findings } = await new HealthMonitor(town.stores).report();
      const found = findings.filter(({ code }) => code.includes('push'));
      assert.deepEqual(
        found.map(({ code, facts }) => `${code} ${Object.values(facts).join(' ')}`),
        expected,
      );
    });
  };
  await town.startNotifier();
  await expectFindings(403, [
    `push-service-failing ${refusing.url} ${new URL(refusing.url).host} answers 403: BadJwtToken`,
  ]);
  await expectFindings(201, []);
});

test('removed subscribers stay removed', async () => {
  assert.equal(valueOf(await removePushSubscribers(platform.stores, ADMIN)), 1);
  await sync();
  assert.equal(await countPushSubscribers(platform.stores), 0);
});
