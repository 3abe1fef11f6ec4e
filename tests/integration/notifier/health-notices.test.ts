import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import type { Finding } from '../../../core/health/finding.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { RoutingDirectory } from '../../../services/notifier/directory/directory.ts';
import { NotifierRegistryCache } from '../../../services/notifier/directory/registry-cache.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { RestartReporter } from '../../../runtime/supervisor/restart-reporter.ts';
import { AdminHealthNotifier } from '../../../services/notifier/health/admin-health-notifier.ts';
import { openTestSenders } from '../../support/channels/senders.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

const log = createLogger('test', 'silent');
const allowed = openTestSenders();
const refused = openTestSenders({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '' });
let platform: Notifying;
let server: HookReceiver;
/** What health finds when the probe's last result is old, as it is just after a restart. */
let staleProbe: Finding;

before(async () => {
  platform = await openNotifying();
  server = await new HookReceiver().start();
  for (const id of ['phone', 'tablet']) {
    const url = `${server.url}/${id}`;
    await platform.addChannel({ kind: 'webhook', preset: 'ntfy', id, name: id, url, health_notices: true });
  }
  const notifier = await platform.startNotifier();
  await platform.untilDirectoryIsCurrent();
  await notifier.close();
  await platform.stores.redis.del(redisKeys.probe);
  await platform.stores.database.query(
    `DELETE FROM proofs; INSERT INTO proofs (link, looked_at) VALUES ('notifier', now() - interval '1 hour')`,
  );
  const { findings } = await new HealthMonitor(platform.stores).report();
  staleProbe = findings.find(({ code }) => code === 'link-broken')!;
  assert.match(JSON.stringify(staleProbe), /does not run/);
});
beforeEach(() => platform.stores.redis.del(redisKeys.healthNotices));
after(async () => {
  for (const each of [platform, server, allowed, refused]) await each[Symbol.asyncDispose]();
});

const NO_WORKER: Finding = { code: 'no-worker', level: 'problem', facts: {} };
const BEHIND: Finding = { code: 'notifier-behind', level: 'problem', facts: { ageS: 60 } };
const NO_WORKING_CHANNEL: Finding = {
  code: 'channels-failing',
  level: 'problem',
  subject: { type: 'rule', id: 'warm' },
  facts: { zones: null },
};
const failing = (id: string): Finding => ({
  code: 'channel-failing',
  level: 'problem',
  subject: { type: 'channel', id },
  facts: { name: id, failure: 'its address is private', isDisabled: false },
});

/** Starts a coordinator. The result runs health checks with these findings, and returns what has arrived. */
async function start(sender = allowed) {
  const { stores, keyRing } = platform;
  const { redis } = stores;
  const directory = new RoutingDirectory(redis, keyRing, log, () => undefined);
  await directory.refresh();
  const registry = new NotifierRegistryCache(redis, log, () => undefined);
  const context = { directory, registry, sender, keyRing, redis, log, publicUrl: 'https://alerts.example.org' };
  const notices = new AdminHealthNotifier({ ...context, isCoordinator: () => true, outages: { current: [] } });
  const report = await new HealthMonitor(stores).report();
  return async (checks: number, findings: readonly Finding[]): Promise<string[]> => {
    for (let done = 0; done < checks; done += 1) await notices.follow({ ...report, findings });
    const messages = server.posts.splice(0).map((post) => jsonOf(post));
    return messages.map(({ topic, title, message }) => [topic, title, message].join(' | ')).sort();
  };
}

test('an undelivered notice is not sent with the findings of a restart', async () => {
  const problems = [failing('phone'), failing('tablet'), NO_WORKING_CHANNEL];
  const checkBefore = await start(refused);
  assert.deepEqual(await checkBefore(5, problems), []);
  const check = await start();
  assert.deepEqual(await check(2, [staleProbe, BEHIND, ...problems]), []);
  assert.deepEqual(await check(20, []), []);
});

test('a problem that outlasts a restart is reported, and a notifier never says that it does not run', async () => {
  const checkBefore = await start(refused);
  await checkBefore(5, [NO_WORKER]);
  const check = await start();
  const notices = await check(3, [staleProbe, NO_WORKER]);
  assert.equal(notices.length, 2);
  assert.doesNotMatch(notices.join(), /notifier/);
  assert.deepEqual(await check(20, [staleProbe]), [], 'without a test reading, nothing shows a recovery');
  assert.match((await check(12, [])).join(), /has recovered/);
});

test('only other channels are told that a channel is failing, and that it has recovered', async () => {
  const check = await start();
  const topicsOf = (notices: readonly string[]) => notices.map((notice) => notice.split(' ')[0]);
  const notices = await check(5, [failing('phone'), NO_WORKING_CHANNEL]);
  assert.deepEqual(topicsOf(notices), ['tablet']);
  assert.match(notices.join(), /phone is failing/);
  assert.deepEqual(topicsOf(await check(12, [])), ['tablet']);
});

test('a phone that is added after a notice is not told of its recovery', async () => {
  const checkBefore = await start();
  assert.equal((await checkBefore(5, [NO_WORKER])).length, 2);
  const state = JSON.parse((await platform.stores.redis.get(redisKeys.healthNotices)) ?? '') as { told: string[] };
  const told = state.told.filter((key) => !key.includes('tablet'));
  await platform.stores.redis.set(redisKeys.healthNotices, JSON.stringify({ ...state, told }));
  const [recovery = '', ...others] = await (await start())(12, []);
  assert.match(recovery, /^phone \| Telltale has recovered \| .* ends no alert/);
  assert.deepEqual(others, []);
});

test('a channel that counts as failing gets the other problems', async () => {
  const check = await start();
  const [phone = '', tablet = ''] = await check(3, [failing('phone'), NO_WORKING_CHANNEL, NO_WORKER]);
  assert.match(phone, /^phone .*worker/);
  assert.doesNotMatch(phone, /failing/);
  assert.match(tablet, /phone is failing/);
});

test('when the network is back, the delayed notice does not say that the other channel is failing', async () => {
  await using world = await openNotifying();
  const port = await findFreePort();
  for (const id of ['phone', 'tablet']) {
    const url = `http://127.0.0.1:${port}/${id}`;
    await world.addChannel({ kind: 'webhook', preset: 'ntfy', id, name: id, url, health_notices: true });
  }
  await world.addRoute({ channels: ['phone', 'tablet'] });
  const pausesMs = { 'check health': 200, 'check channels': 3_600_000 };
  await world.startNotifier({ TELLTALE_NOTIFIER_HEALTH_NOTICES: 'true' }, pausesMs);
  await eventually(async () => {
    const state = (await world.stores.redis.get(redisKeys.healthNotices)) ?? '';
    assert.match(state, /channel-failing[^"]*tablet":(?:[4-9]|\d\d)/);
  });
  await using back = await new HookReceiver().start('127.0.0.1', port);
  // No worker runs here, which is still worth a notice.
  await eventually(() => assert.equal(back.posts.length, 2), 60_000);
  assert.doesNotMatch(back.posts.map(({ body }) => body).join(), /failing/);
});

test('a restart is told once it can be, and further restarts of that part within the hour only show in health', async () => {
  const reporter = new RestartReporter(platform.stores.server.url);
  const exit = { part: 'worker', exit: 'exit code 1', logPath: '/data/logs/worker.log', isDiskFull: false } as const;
  const findRestarts = async () => {
    await reporter.flush();
    return (await new HealthMonitor(platform.stores).report()).findings.filter(({ code }) => code === 'part-restarted');
  };
  const nowMs = Date.now();
  reporter.add(exit, nowMs - 90 * MINUTE_MS);
  assert.deepEqual(await (await start(refused))(1, await findRestarts()), []);
  const check = await start();
  const [first = ''] = await check(1, await findRestarts());
  assert.match(
    first,
    /needs attention: the worker was restarted .* stopped with exit code 1 .* in \/data\/logs\/worker\.log/,
  );
  assert.deepEqual(await check(20, await findRestarts()), [], 'it has no recovery either');

  reporter.add(exit, nowMs - 80 * MINUTE_MS);
  assert.deepEqual(await check(1, await findRestarts()), []);
  reporter.add(exit, nowMs);
  assert.match((await check(1, await findRestarts())).join(), /restarted 3 times in 24 hours/);
});
