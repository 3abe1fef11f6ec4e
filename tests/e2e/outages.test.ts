/** Outages as a real notifier finds them. The tests share one platform, and build on each other. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { newChannelSchema } from '../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../contracts/operations/routes.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { Actor } from '../../control/actor.ts';
import { acknowledgeOutage, unacknowledgeOutage } from '../../control/alerting/outages/acknowledge-outage.ts';
import { findOutage, listOutages } from '../../control/alerting/outages/list-outages.ts';
import { outageOfAlertSql } from '../../control/alerting/outages/stored-outage.ts';
import { saveSite } from '../../control/fleet/zones/save-site.ts';
import { addChannel } from '../../control/notifications/channels/change-channels.ts';
import { addRoute } from '../../control/notifications/routes/change-routes.ts';
import { ruleSchema } from '../../core/detection/rules/rule.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { openRedis } from '../../platform/redis/open-redis.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { loadNotifierConfig } from '../../services/notifier/config.ts';
import { startNotifier } from '../../services/notifier/service.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import { runTelltale } from '../support/command-line.ts';
import { eventually } from '../support/eventually.ts';
import { StagedDevice } from '../support/health/staged-device.ts';
import { HookReceiver } from '../support/hook-receiver.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { NO_DISK_CHECK } from '../support/process.ts';

const PAUSES_MS = { 'prove links': 1000, 'check health': 300, 'report downtime': 300 };
const WITHIN_MS = 60_000;
const SITES = { north: ['n1', 'n2'], south: ['s1', 's2'], barn: ['b1'] };

const log = createLogger('test', 'silent');
const resources = new ResourceStack(log);
const hooks = new HookReceiver();
const devices = Object.values(SITES).flatMap((ids) => ids.map((id) => new StagedDevice(id, 'fridge', {})));
const silenced = new Set<string>();
let platform: TestPlatform;
let stores: { database: ReturnType<typeof openPostgresPool>; redis: ReturnType<typeof openRedis> };
let notifier: ResourceStack;

const operator = (name: string, zone: string): Actor => ({
  ...ADMIN,
  name: `operator:${name}`,
  role: 'operator',
  zones: [zone],
});
const list = async (actor = ADMIN) => valueOf(await listOutages(stores, actor, { limit: 9 })).items;
const untilOutage = (cause: string, state: string) =>
  eventually(async () => {
    const outages = await list();
    return outages.find((each) => each.cause === cause && each.state === state) ?? assert.fail(JSON.stringify(outages));
  }, WITHIN_MS);
const bodiesAt = (path: string, pattern: RegExp): string[] =>
  hooks.posts
    .flatMap((post) => (post.path.startsWith(path) ? String(post.body) : []))
    .filter((body) => pattern.test(body));

async function openNotifier(settings = {}): Promise<void> {
  const config = loadNotifierConfig({
    ...platform.settingsOf('notifier'),
    ...NO_DISK_CHECK,
    TELLTALE_NOTIFIER_ADMIN_PORT: String(await findFreePort()),
    TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
    TELLTALE_NOTIFIER_OUTAGE_SETTLE_S: '4',
    ...settings,
  });
  notifier = new ResourceStack(log);
  await startNotifier({ config, log, resources: notifier, fail: () => undefined, pausesMs: PAUSES_MS });
}

async function restartNotifier(whileStopped?: () => Promise<unknown>): Promise<void> {
  await notifier.close();
  await whileStopped?.();
  await openNotifier();
}

before(async () => {
  await hooks.start();
  resources.defer('receiver', () => hooks[Symbol.asyncDispose]());
  platform = await startPlatform();
  resources.defer('platform', () => platform[Symbol.asyncDispose]());
  stores = {
    database: openPostgresPool({ url: platform.stores.databaseUrl, name: 'test', maxConnections: 2 }, log),
    redis: openRedis({ url: platform.stores.redisUrl, name: 'test', mode: 'offline-queue' }, log),
  };
  resources.defer('database', () => closePostgresPool(stores.database));
  resources.defer('Redis', () => stores.redis.disconnect());
  for (const id of Object.keys(SITES)) valueOf(await saveSite(stores, ADMIN, { id, name: id }));
  const common = { version: 1, severity: 'Severe', status: 'Actual', headline: 'Trouble' };
  const metrics = ['temperature'];
  const warm = { ...common, kind: 'threshold', unit: 'Cel', when: 'above', limit: 8, clear_limit: 7 };
  await platform.register(async (registry) => {
    const siteOf = (id: string) => Object.entries(SITES).find(([, ids]) => ids.includes(id))?.[0];
    await registry.registerDevices(
      devices.map(({ signer }) => ({ ...signer.registration(), site: siteOf(signer.registration().id) })),
    );
    return await registry.applyRules([
      ruleSchema.parse({ ...common, id: 'silent', kind: 'absence', scope: { metrics }, absent_s: 8 }),
      ...Object.keys(SITES).map((id) => ruleSchema.parse({ ...warm, id, scope: { metrics, zones: [id] } })),
    ]);
  });
  const accounts = { ...stores, keyRing: platform.keyRing };
  for (const [name, preset] of [
    ['phone', 'slack'],
    ['boss', 'slack'],
    ['program', 'standard'],
  ]) {
    const channel = { kind: 'webhook', name, preset, url: `${hooks.url}/${name}`, health_notices: true };
    valueOf(await addChannel(accounts, ADMIN, newChannelSchema.parse(channel)));
  }
  valueOf(await addRoute(stores, ADMIN, newRouteSchema.parse({ id: 'all', channels: ['phone'] })));

  const stop = new AbortController();
  const sending = (async () => {
    while (!stop.signal.aborted) {
      const live = devices.filter(({ signer }) => !silenced.has(signer.registration().id));
      await Promise.all([delay(1000), ...live.map((each) => each.report(Number(new URL(platform.ingestUrl).port)))]);
    }
  })();
  resources.defer('devices', async () => {
    stop.abort();
    await sending;
  });
  await platform.accepts(7 * devices.length, WITHIN_MS);
  resources.defer('notifier', () => notifier.close());
  await openNotifier();
});
after(async () => await resources.close());

test('an outage survives a restart, and each operator sees and acknowledges the devices of their zones', async () => {
  for (const id of [...SITES.north, ...SITES.south]) silenced.add(id);
  const { id } = await eventually(async () => {
    const outage = await untilOutage('network', 'active');
    assert.equal(outage.counts.total, 4);
    return outage;
  });
  const ana = operator('ana', 'north');
  const mine = valueOf(await acknowledgeOutage(stores, ana, id, { note: 'Power cut' }));
  assert.deepEqual([mine.devices.map((device) => device.id), mine.acknowledged?.by], [SITES.north, 'ana']);
  assert.deepEqual(await list(ana), [mine]);
  assert.deepEqual(await list(operator('eva', 'barn')), []);
  assert.equal(valueOf(await findOutage(stores, operator('sol', 'south'), id)).acknowledged, null);
  const bob = operator('bob', 'north');
  assert.equal(valueOf(await acknowledgeOutage(stores, bob, id, {})).acknowledged?.by, 'ana');
  assert.equal((await unacknowledgeOutage(stores, bob, id)).ok, false);

  await restartNotifier();
  const settings = { REDIS_URL: platform.stores.redisUrl, DATABASE_URL: platform.stores.databaseUrl };
  assert.equal((await runTelltale(['outages', 'ack', id, '--by', 'root'], settings)).code, 0);
  assert.equal(valueOf(await findOutage(stores, operator('sol', 'south'), id)).acknowledged?.by, 'root');
  assert.match(
    (await runTelltale(['outages', 'list'], settings)).stdout,
    new RegExp(`active +network +0 of 4 +ana +${id}`),
  );
  assert.equal((await list()).length, 1);
});

test('unreadable state ends the stored outage, which is found again, and a device that stays dead leaves it', async () => {
  const { id: lost } = await untilOutage('network', 'active');
  await restartNotifier(() => stores.redis.hset(redisKeys.outages, lost, 'unreadable'));
  assert.equal((await untilOutage('network', 'ended')).id, lost);
  const { id } = await untilOutage('network', 'active');
  for (const device of ['n1', 'n2', 's1']) {
    silenced.delete(device);
    await delay(1500);
  }
  await eventually(async () => {
    const { state, counts } = valueOf(await findOutage(stores, ADMIN, id));
    assert.deepEqual([state, counts.back], ['ended', 3]);
    const { rows } = await stores.database.query(
      `SELECT subject FROM alerts a WHERE ${outageOfAlertSql()} = $1 ORDER BY 1`,
      [id],
    );
    assert.deepEqual(rows, [{ subject: 'n1' }, { subject: 'n2' }, { subject: 's1' }]);
  }, WITHIN_MS);
  assert.equal((await acknowledgeOutage(stores, ADMIN, id, {})).ok, false);
  assert.deepEqual(bodiesAt('/', /needs attention/), []);
  silenced.clear();
});

test('only those whom no message about its devices reaches get the notices of an offline gateway', async () => {
  silenced.add('b1');
  await stores.database.query(`
    INSERT INTO gateways (id, token_hash, token_expires_at, enrolled_at) VALUES ('barn', 'a', now(), now());
    INSERT INTO gateway_devices (device_id, gateway_id, sensor) VALUES ('b1', 'barn', 'a')`);
  assert.equal((await untilOutage('gateway', 'active')).subject?.name, 'barn');
  const untilNotices = async (pattern: RegExp): Promise<void> => {
    const counts = () => ['/phone', '/boss', '/program'].map((path) => bodiesAt(path, pattern).length);
    await eventually(() => assert.deepEqual(counts(), [0, 1, 1]), WITHIN_MS);
  };
  await untilNotices(/needs attention: gateway/);
  await restartNotifier();
  silenced.clear();
  await stores.database.query('DELETE FROM gateway_devices; DELETE FROM gateways');
  await untilNotices(/Telltale has (partly )?recovered/);
});

test('each person learns once that Telltale was not watching, also across a restart and a channel that is down', async () => {
  const refuse = (isRefusing: boolean): void => {
    hooks.respond = ({ path }) => ({ status: isRefusing && path === '/boss' ? 503 : 204 });
  };
  const counts = () => ['/phone', '/boss', '/program'].map((path) => bodiesAt(path, /was not watching from \d/).length);
  refuse(true);
  await stores.redis.hset(redisKeys.ingestHeartbeat, 'outages', `${Date.now() - 600_000}-${Date.now()},`);
  await eventually(() => assert.ok((counts()[1] ?? 0) > 1, 'no second attempt'));
  let refused = 0;
  await restartNotifier(() => Promise.resolve((refused = counts()[1] ?? 0)));
  refuse(false);
  const { id } = await untilOutage('telltale', 'ended');
  await eventually(async () => assert.equal(await stores.redis.get(redisKeys.downtimeNotice(id)), ''));
  assert.deepEqual(counts(), [1, refused + 1, 0]);
});

test('without PostgreSQL, people still hear of every silent device, and of its return', async () => {
  await notifier.close();
  await openNotifier({ DATABASE_URL: `postgres://nobody@127.0.0.1:${await findFreePort()}/none` });
  const untilPosted = (...patterns: RegExp[]) =>
    eventually(() => {
      for (const pattern of patterns) assert.notDeepEqual(bodiesAt('/phone', pattern), [], `nothing says ${pattern}`);
    }, WITHIN_MS);
  hooks.posts.length = 0;
  for (const id of SITES.north) silenced.add(id);
  await untilPosted(/n1/, /n2/);
  hooks.posts.length = 0;
  silenced.clear();
  await untilPosted(/2 of 2 back|n1.*reporting again/, /2 of 2 back|n2.*reporting again/);
});
