import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { Registry } from 'prom-client';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { openJobWorker } from '../../../platform/jobs/job-queues.ts';
import { isSolo } from '../../../platform/lifecycle/solo.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { createIngestHeartbeat, readIngestUptime } from '../../../platform/redis/ingest-heartbeat.ts';
import { openRedis, waitForRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { serviceEnvironment } from '../../../runtime/settings/environment.ts';
import { NotifierStore } from '../../../services/notifier/store/notifier-store.ts';
import { Leases } from '../../../services/worker/lease/leases.ts';
import { createWorkerMetrics } from '../../../services/worker/metrics.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';

const log = createLogger('test', 'silent');
const LEASE_MS = 60_000;
const { env: ownEnvironment } = process;

let server: TestRedis;
let redis: Redis;

before(async () => {
  server = await startRedis();
  redis = openRedis({ url: server.url, name: 'test', mode: 'offline-queue' }, log);
  await waitForRedis(redis, 10_000);
});
afterEach(async () => {
  process.env = ownEnvironment;
  await redis.flushall();
});
after(async () => {
  redis.disconnect();
  await server[Symbol.asyncDispose]();
});

function runAsService({ ownsRedis }: { readonly ownsRedis: boolean }): void {
  process.env = serviceEnvironment('worker', process.env, { redisUrl: server.url, databaseUrl: '', ownsRedis });
}

function createLeases(worker: string): Leases {
  const metrics = createWorkerMetrics(new Registry());
  return new Leases(redis, { worker, tags: [0], durationMs: LEASE_MS }, { metrics, log });
}

async function countDiskBytes(work: () => Promise<unknown>): Promise<number> {
  const read = async () => Number(/aof_current_size:(\d+)/.exec(await redis.info('persistence'))?.[1]);
  const bytes = await read();
  await work();
  return (await read()) - bytes;
}

async function crashRedis(): Promise<void> {
  await server.kill9();
  await server.restart();
  await eventually(() => redis.dbsize());
}

test('renewals reach the disk only of a Redis that can restart without the service', async () => {
  runAsService({ ownsRedis: true });
  const solo = createLeases('solo');
  await solo.check();
  assert.equal(await countDiskBytes(() => solo.check()), 0);

  await redis.flushall();
  runAsService({ ownsRedis: false });
  assert.equal(isSolo(), false);
  const leases = createLeases('one of several');
  await leases.check();
  assert.ok((await countDiskBytes(() => leases.check())) > 0);
});

test('a second worker sees the renewals of a solo one, whose token survives a crash', async () => {
  const second = createLeases('second');
  runAsService({ ownsRedis: true });
  const solo = createLeases('solo');
  await solo.check();
  await redis.hincrby(redisKeys.lease(0), 'until', -LEASE_MS / 2);
  await solo.check();
  const [written = 0, until = 0] = (await redis.hmget(redisKeys.lease(0), 'written', 'until')).map(Number);
  assert.ok(until - written > LEASE_MS / 2);
  await second.check();
  assert.equal(second.tokenOf(0), undefined);

  await crashRedis();
  assert.equal(Number(await redis.hget(redisKeys.lease(0), 'token')), solo.tokenOf(0));
});

test("a solo notifier's renewals cost no write, and a crash loses none of its steps", async () => {
  runAsService({ ownsRedis: true });
  const store = new NotifierStore(redis, 'solo');
  const renewing = async (): Promise<void> => {
    await store.heartbeat('first');
    assert.ok(await store.commit({ term: 'first', revision: 0, fields: new Map() }));
  };
  assert.equal(await countDiskBytes(renewing), 0);
  assert.ok(await store.commit({ term: 'first', revision: 1, fields: new Map([['cursor', '1-0']]) }));

  await crashRedis();
  assert.deepEqual(await store.loadLog(), new Map([['cursor', '"1-0"']]));
  await redis.hincrby(redisKeys.notifyLease, 'until', -LEASE_MS);
  const { lease } = await store.heartbeat('second');
  assert.ok(await store.commit({ term: 'second', revision: lease?.revision ?? -1, fields: new Map() }));
});

test("after a crash, ingest's outage begins at one of its last three heartbeats", async () => {
  runAsService({ ownsRedis: true });
  const beat = createIngestHeartbeat(redis);
  const isSaved: boolean[] = [];
  {
    using clock = new ManualClock('Date.now');
    for (let second = 0; second < 7; second += 1) {
      isSaved.push((await countDiskBytes(beat)) > 0);
      clock.advance(1000);
    }
  }
  assert.deepEqual(isSaved, [true, false, false, true, false, false, true]);
  const uptime = await readIngestUptime(redis);
  await crashRedis();
  assert.deepEqual(await readIngestUptime(redis), uptime);
});

test('the search for stalled jobs writes nothing while no job runs', async () => {
  const options = { concurrency: 1, maxStalledCount: 1 };
  await using jobs = openJobWorker('people', () => Promise.resolve(), { url: server.url, name: 'jobs' }, options, log);
  await jobs.worker.getBackend().moveStalledJobsToWait();
  assert.equal(await redis.exists(jobs.worker.toKey('stalled-check')), 0);
});
