/** Outages as a real notifier finds them. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Actor } from '../../../control/actor.ts';
import { acknowledgeOutage, unacknowledgeOutage } from '../../../control/alerting/outages/acknowledge-outage.ts';
import { findOutage, listOutages } from '../../../control/alerting/outages/list-outages.ts';
import { outageOfAlertSql } from '../../../control/alerting/outages/stored-outage.ts';
import type { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { WatchedFleet } from '../../support/watched-fleet.ts';
import type { WorkerStores } from '../../support/worker-stores.ts';

const PAUSES_MS = { 'check health': 100, 'report downtime': 100 };
const SETTINGS = { TELLTALE_NOTIFIER_HEALTH_NOTICES: 'true', TELLTALE_NOTIFIER_OUTAGE_SETTLE_S: '1' };
const [NORTH, SOUTH] = [
  ['n1', 'n2'],
  ['s1', 's2'],
];
const DEVICES = [
  ...NORTH.map((id) => ({ id, site: 'north' })),
  { id: 's1', site: 'south' },
  { id: 's2', site: 'south', absentS: 1 },
  { id: 'b1', site: 'barn' },
];

let platform: Notifying;
let stores: WorkerStores;
let hooks: HookReceiver;
let fleet: WatchedFleet;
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
  });
const bodiesAt = (path: string, pattern: RegExp): string[] =>
  hooks.posts
    .flatMap((post) => (post.path.startsWith(path) ? String(post.body) : []))
    .filter((body) => pattern.test(body));

async function restartNotifier(whileStopped?: () => Promise<unknown>, settings = {}): Promise<void> {
  await notifier.close();
  await whileStopped?.();
  notifier = await platform.startNotifier({ ...SETTINGS, ...settings }, PAUSES_MS);
}

beforeEach(async () => {
  platform = await openNotifying();
  ({ stores } = platform);
  hooks = await new HookReceiver().start();
  fleet = await WatchedFleet.register(platform, DEVICES);
  for (const [name, preset] of [
    ['phone', 'slack'],
    ['boss', 'slack'],
    ['program', 'standard'],
  ])
    await platform.addChannel({ kind: 'webhook', name, preset, url: `${hooks.url}/${name}`, health_notices: true });
  await platform.addRoute({ id: 'all', channels: ['phone'] });
  notifier = await platform.startNotifier(SETTINGS, PAUSES_MS);
  await platform.untilDirectoryIsCurrent();
});
afterEach(async () => {
  await platform[Symbol.asyncDispose]();
  await hooks[Symbol.asyncDispose]();
});

test('an outage survives a restart, and each operator sees and acknowledges the devices of their zones', async () => {
  await fleet.silence([...NORTH, ...SOUTH]);
  const { id } = await eventually(async () => {
    const outage = await untilOutage('network', 'active');
    assert.equal(outage.counts.total, 4);
    return outage;
  });
  const ana = operator('ana', 'north');
  const mine = valueOf(await acknowledgeOutage(stores, ana, id, { note: 'Power cut' }));
  assert.deepEqual([mine.devices.map((device) => device.id), mine.acknowledged?.by], [NORTH, 'ana']);
  assert.deepEqual(await list(ana), [mine]);
  assert.deepEqual(await list(operator('eva', 'barn')), []);
  assert.equal(valueOf(await findOutage(stores, operator('sol', 'south'), id)).acknowledged, null);
  const bob = operator('bob', 'north');
  assert.equal(valueOf(await acknowledgeOutage(stores, bob, id, {})).acknowledged?.by, 'ana');
  assert.equal((await unacknowledgeOutage(stores, bob, id)).ok, false);

  await restartNotifier();
  const settings = { REDIS_URL: stores.server.url, DATABASE_URL: stores.databaseUrl };
  assert.equal((await runTelltale(['outages', 'ack', id, '--by', 'root'], settings)).code, 0);
  assert.equal(valueOf(await findOutage(stores, operator('sol', 'south'), id)).acknowledged?.by, 'root');
  assert.match(
    (await runTelltale(['outages', 'list'], settings)).stdout,
    new RegExp(`active +network +0 of 4 +ana +${id}`),
  );
  assert.equal((await list()).length, 1);
});

test('unreadable state ends the stored outage, which is found again, and a device that stays dead leaves it', async () => {
  await fleet.silence([...NORTH, ...SOUTH]);
  const { id: lost } = await untilOutage('network', 'active');
  await restartNotifier(() => stores.redis.hset(redisKeys.outages, lost, 'unreadable'));
  assert.equal((await untilOutage('network', 'ended')).id, lost);
  const { id } = await untilOutage('network', 'active');
  await fleet.resume([...NORTH, 's1']);
  await eventually(async () => {
    const { state, counts } = valueOf(await findOutage(stores, ADMIN, id));
    assert.deepEqual([state, counts.back], ['ended', 3]);
    const { rows } = await stores.database.query(
      `SELECT subject FROM alerts a WHERE ${outageOfAlertSql()} = $1 ORDER BY 1`,
      [id],
    );
    assert.deepEqual(rows, [{ subject: 'n1' }, { subject: 'n2' }, { subject: 's1' }]);
  });
  assert.equal((await acknowledgeOutage(stores, ADMIN, id, {})).ok, false);
  assert.deepEqual(bodiesAt('/', /needs attention/), []);
});

test('only those whom no message about its devices reaches get the notices of an offline gateway', async () => {
  await restartNotifier(async () => {
    const seenAt = new Date(await fleet.silence(['b1']));
    await stores.database.query(
      `INSERT INTO gateways (id, token_hash, token_expires_at, enrolled_at) VALUES ('barn', 'a', now(), $1)`,
      [seenAt],
    );
    await stores.database.query(
      `INSERT INTO gateway_devices (device_id, gateway_id, sensor) VALUES ('b1', 'barn', 'a')`,
    );
  });
  assert.equal((await untilOutage('gateway', 'active')).subject?.name, 'barn');
  const untilNotices = async (pattern: RegExp): Promise<void> => {
    const counts = () => ['/phone', '/boss', '/program'].map((path) => bodiesAt(path, pattern).length);
    await eventually(() => assert.deepEqual(counts(), [0, 1, 1]));
  };
  await untilNotices(/needs attention: gateway/);
  await restartNotifier();
  await fleet.resume(['b1']);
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
  await restartNotifier(undefined, { DATABASE_URL: `postgres://nobody@127.0.0.1:${await findFreePort()}/none` });
  const untilPosted = (...patterns: RegExp[]) =>
    eventually(() => {
      for (const pattern of patterns) assert.notDeepEqual(bodiesAt('/phone', pattern), [], `nothing says ${pattern}`);
    });
  await fleet.silence(NORTH);
  await untilPosted(/n1/, /n2/);
  hooks.posts.length = 0;
  await fleet.resume(NORTH);
  await untilPosted(/2 of 2 back|n1.*reporting again/, /2 of 2 back|n2.*reporting again/);
});
