import assert from 'node:assert/strict';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkListedServers } from '../../../cli/system/doctor/servers-check.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { openRedis, waitForRedis } from '../../../platform/redis/open-redis.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { Child } from '../../../testbed/stack/child.ts';
import { openDatabase, withRedis } from '../../../testbed/stack/clients.ts';
import { startPostgresServer } from '../../../testbed/stack/postgres-server.ts';
import { replicate } from '../../../testbed/stack/redis-server.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis } from '../../support/redis.ts';
import { requireVariable } from '../../support/require-variable.ts';
import { seededUuid } from '../../support/seeded.ts';

const parent = requireVariable('TELLTALE_TEST_DATA');

async function connect(url: string, withinMs = 20_000) {
  const redis = openRedis({ url, name: 'test', mode: 'fail-fast' }, createLogger('test', 'silent'));
  await waitForRedis(redis, withinMs).catch((error: unknown) => {
    redis.disconnect();
    throw error;
  });
  return Object.assign(redis, { [Symbol.dispose]: () => redis.disconnect() });
}

async function startSentinel(masterUrl: string) {
  const [{ port: masterPort, password }, port] = [new URL(masterUrl), await findFreePort()];
  const path = join(mkdtempSync(join(parent, 'sentinel-')), 'sentinel.conf');
  const settings = [`monitor main 127.0.0.1 ${masterPort} 1`, `auth-pass main ${password}`];
  const lines = [
    'bind 127.0.0.1',
    `port ${port}`,
    'requirepass s/ecret',
    ...settings.map((line) => `sentinel ${line}`),
  ];
  writeFileSync(path, lines.join('\n'));
  const spec = { name: 'sentinel', command: 'redis-server', args: [path, '--sentinel'], env: process.env };
  return Object.assign(await new Child({ name: 'sentinel', spawn: () => startProcess(spec) }, {}).start(), { port });
}

test('a Sentinel URL leads to the new master while the old one and the first Sentinel are frozen', async () => {
  await using old = await startRedis();
  await using next = await startRedis();
  const { password } = new URL(old.url);
  await replicate(next.url, old.url);
  await withRedis(next.url, (redis) => redis.config('SET', 'requirepass', password));
  await using first = await startSentinel(old.url);
  await using second = await startSentinel(old.url);
  await using third = await startSentinel(old.url);
  const hosts = [first, second, third].map(({ port }) => `127.0.0.1:${port}`).join();
  const mistyped = `redis+sentinel://:${password}@${hosts}/mian?sentinelPassword=s%2Fecret`;
  const mistake = assert.rejects(connect(mistyped, 5000), /Sentinel monitors no master named "mian"/);
  using redis = await connect(`redis+sentinel://:${password}@${hosts}/main/2?sentinelPassword=s%2Fecret`);
  await redis.set('kept', 'yes');
  await redis.wait(1, 1500);

  await mistake;
  old.pause();
  await first.freeze();
  using promoted = await connect(`redis://:${password}@${new URL(next.url).host}/2`);
  await promoted.replicaof('NO', 'ONE');
  // What an election ends with. A real one takes seconds, and is part of `npm run chaos -- --machine-loss`.
  for (const { port } of [second, third]) {
    using sentinel = await connect(`redis://:s%2Fecret@127.0.0.1:${port}`);
    await sentinel.call('sentinel', 'remove', 'main');
    await sentinel.call('sentinel', 'monitor', 'main', '127.0.0.1', new URL(next.url).port, 2);
  }
  await eventually(() => redis.set('after', 'the failover'));
  assert.deepEqual(await promoted.mget('kept', 'after'), ['yes', 'the failover']);

  // A connection that ends between two attempts lets go of the Sentinels, or its process could not exit.
  await next.kill9();
  await new Promise((resolve) => redis.once('reconnecting', resolve));
  redis.disconnect();
  using sentinel = await connect(`redis://:s%2Fecret@127.0.0.1:${second.port}`);
  await eventually(async () => assert.doesNotMatch(String(await sentinel.client('LIST')), / sub=1 /));
});

test('a master whose replica does not answer publishes no alert, if the worker waits before alerts', async () => {
  await using master = await startRedis();
  await using replica = await startRedis();
  await replicate(replica.url, master.url);
  using redis = await connect(master.url);
  const log = new AlertLog(redis, { redis, wait: { replicas: 1, onDisk: false, timeoutMs: 100 }, waitsFirst: true });
  const raise = () => log.append(transitionRequest('raised', 1), { lease: 'operator', token: 0 });
  replica.pause();
  await assert.rejects(raise(), /0 of 1 replicas/);
  assert.equal(await redis.xlen(redisKeys.alerts), 0);
  replica.resume();
  await eventually(raise);
  assert.equal(await redis.xlen(redisKeys.alerts), 1);

  await eventually(async () => {
    await redis.config('RESETSTAT');
    const { cause, transition } = transitionRequest('raised', 1);
    const requests = [1, 2, 3].map(() => ({ cause, transition: { ...transition, subject: seededUuid() } }));
    await Promise.all(requests.map((request) => log.append(request, { lease: 'operator', token: 0 })));
  });
  assert.match(await redis.info('commandstats'), /cmdstat_wait:calls=1,/, 'concurrent alerts share one wait');
});

test('a URL with several PostgreSQL hosts skips a standby, and leaves a frozen primary for the promoted one', async () => {
  await using old = await startPostgresServer({ parent });
  await using next = await startPostgresServer({ parent });
  const [{ host }, standbyUrl] = [new URL(old.url('postgres')), new URL(next.url('postgres'))];
  const { password } = standbyUrl;
  await old.administer(`ALTER ROLE postgres PASSWORD '${password}'`);
  await next.administer(`COPY (SELECT WHERE false) TO PROGRAM 'touch standby.signal'`);
  await next.restart();
  await using pool = openDatabase(`postgres://postgres:${password}@${standbyUrl.host},${host}/postgres`);
  const servingHost = async () => `127.0.0.1:${(await pool.query<{ port: string }>('SHOW port')).rows[0]?.port}`;
  assert.equal(await servingHost(), host);
  await assert.rejects(
    migrate(standbyUrl.href, () => undefined),
    /is a standby/,
  );
  const databaseUrl = `postgres://${host},127.0.0.1:${await findFreePort()}/postgres`;
  const findings = await checkListedServers({ databaseUrl, redisUrl: undefined });
  assert.match(
    findings.map(({ found }) => found).join(),
    /^127\.0\.0\.1:\d+, a server in DATABASE_URL, does not answer$/,
  );

  await old.freeze();
  await using standby = openDatabase(standbyUrl.href);
  await standby.query('SELECT pg_promote()');
  await assert.rejects(servingHost(), /the primary is now/);
  assert.equal(await servingHost(), standbyUrl.host);
});
