import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { openJobQueue, openJobWorker } from '../../../platform/jobs/job-queues.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import { assertSafeRedisConfig } from '../../../platform/redis/check-redis.ts';
import { openRedis, openSubscriber, waitForRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { assertFinds, diagnose } from '../../support/doctor.ts';
import { eventually } from '../../support/eventually.ts';
import { FENCE } from '../../support/held.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

const log = createLogger('test', 'silent');
const PASSWORD = 'of-telltale-alone';

let stores: WorkerStores;
before(async () => {
  stores = await openWorkerStores();
});
after(() => stores[Symbol.asyncDispose]());

function urlWith(change: (url: URL) => void): string {
  const url = new URL(stores.server.url);
  change(url);
  return url.href;
}

/** As docs/own-servers.md says, but for what is left out. */
async function createUser(name: string, without: RegExp): Promise<string> {
  const page = await readFile('docs/own-servers.md', 'utf8');
  const [line = ''] = /^ACL SETUSER .*$/m.exec(page) ?? [];
  const rules = line.replace('PASSWORD', PASSWORD).replace(without, '').split(/ +/).slice(3);
  await stores.redis.call('ACL', 'SETUSER', name, 'reset', ...rules);
  return urlWith((url) => {
    url.username = name;
    url.password = PASSWORD;
  });
}

test('two platforms on one server, each in a database of its own, hear nothing of each other', async () => {
  const told: string[] = [];
  const opened: { disconnect: () => void }[] = [];
  const platforms: Redis[] = [];
  for (const database of ['0', '1', '12']) {
    const url = urlWith((each) => (each.pathname = `/${database}`));
    const subscriber = openSubscriber({ url, name: 'test' }, log);
    subscriber.on('message', (channel) => told.push(`${database} ${channel}`));
    await subscriber.subscribe(databaseScopedChannel(subscriber, redisChannels.alerts));
    const redis = openRedis({ url, name: 'test', mode: 'offline-queue' }, log);
    platforms.push(redis);
    opened.push(subscriber, redis);
  }
  for (const redis of platforms) await new AlertLog(redis).append(transitionRequest('raised', 1), FENCE);
  await eventually(() => assert.equal(told.length, 3));
  assert.deepEqual(told, ['0 tt:{alerts}', '1 tt:{alerts}:1', '12 tt:{alerts}:12']);
  for (const each of opened) each.disconnect();
  await stores.redis.flushall();
});

test('a user with the rights that the documentation names runs workers and jobs', async () => {
  const url = await createUser('telltale', /^$/);
  await using worker = await startWorkerProcess(url, stores.databaseUrl);
  await eventually(async () => assert.equal((await fetch(`${worker.adminUrl}/readyz`)).status, 200));
  const settings = { REDIS_URL: url, DATABASE_URL: stores.databaseUrl, TELLTALE_SHARDS: String(SHARD_COUNT) };
  const { checks } = await diagnose({ ...settings, TELLTALE_BROADCASTER_PUBLIC: 'true' });
  assert.deepEqual(
    // It has no notifier, channel or rule, which health warns of.
    checks.filter(
      ({ check, level }) => level === 'problem' || (level === 'warning' && !['health', 'binding'].includes(check)),
    ),
    [],
  );
  const server = { url, name: 'test' };
  await using asking = openJobQueue<{ n: number }>('people', server, {}, log);
  const done: number[] = [];
  await using _working = openJobWorker<{ n: number }>(
    'people',
    ({ data }) => Promise.resolve(done.push(data.n)),
    server,
    { concurrency: 1, maxStalledCount: 1, limiter: { max: 10, duration: 1000 } },
    log,
  );
  await waitForRedis(asking.redis, 5000);
  await asking.queue.add('count', { n: 1 }, { delay: 50 });
  await eventually(() => assert.deepEqual(done, [1]));
});

test('without the right to publish nothing is half done, a worker says so in one line, and doctor what to do', async () => {
  const url = await createUser('mute', / \+publish/);
  const redis = openRedis({ url, name: 'test', mode: 'offline-queue' }, log);
  await assert.rejects(new AlertLog(redis).append(transitionRequest('raised', 1), FENCE), /NOPERM/);
  redis.disconnect();
  assert.equal(await stores.redis.xlen(redisKeys.alerts), 0);
  await assert.rejects(
    startWorkerProcess(url, stores.databaseUrl),
    /lacks permissions that Telltale needs: PUBLISH tt:\{alerts\}/,
  );
  // Ingest tells nobody: a user of its own that may not publish is enough for it.
  const narrow = openRedis({ url, name: 'test', mode: 'offline-queue' }, log);
  await assertSafeRedisConfig(narrow, 'ingest');
  narrow.disconnect();
  assertFinds(await diagnose({ REDIS_URL: url }), 'redis', 'problem', {
    found: /lacks permissions that Telltale needs: PUBLISH/,
    fix: /docs\/own-servers\.md/,
  });
});
