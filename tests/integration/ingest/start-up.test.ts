import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { after, afterEach, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { StartupError } from '../../../platform/lifecycle/startup-error.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis, waitForRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { startProgram, type ServiceSettings } from '../../support/process.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { startIngestHere } from '../../support/running-ingest.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

let server: TestRedis;
let redis: Redis;

before(async () => {
  server = await startRedis();
  redis = openRedis({ url: server.url, name: 'test', mode: 'offline-queue' }, createLogger('test', 'silent'));
  await waitForRedis(redis, 10_000);
});
afterEach(async () => {
  await redis.config('SET', 'appendonly', 'yes', 'maxmemory-policy', 'noeviction');
  await redis.del(redisKeys.shardCount);
});
after(async () => {
  redis.disconnect();
  await server[Symbol.asyncDispose]();
});

async function settings(changes: ServiceSettings = {}): Promise<ServiceSettings> {
  return {
    REDIS_URL: server.url,
    TELLTALE_INGEST_PORT: String(await findFreePort()),
    TELLTALE_INGEST_ADMIN_PORT: String(await findFreePort()),
    ...changes,
  };
}

/** Ends by itself with a failure, says each of these, and shows no stack trace and no secret. */
async function assertRefuses(changes: ServiceSettings, ...explanations: readonly RegExp[]): Promise<void> {
  await using started = await startProgram('services/ingest/main.js', [], await settings(changes));
  const { code } = await started.running.exited;
  const output = started.running.lastLines(200).join('\n');
  assert.ok(code === 1 || code === 2, output);
  for (const explanation of explanations) assert.match(output, explanation);
  assert.doesNotMatch(output, /"stack":"[^"]|^\s+at /m);
  assert.ok(!output.includes(new URL(server.url).password), 'the password of Redis is in the log');
}

/** The same in this process. A start-up error is what a program prints without a stack trace. */
async function assertRefusesHere(changes: ServiceSettings, ...explanations: readonly RegExp[]): Promise<void> {
  const start = async () => await (await startIngestHere(server.url, changes))[Symbol.asyncDispose]();
  await assert.rejects(start, (error) => {
    assert.ok(error instanceof StartupError, String(error));
    for (const explanation of explanations) assert.match(error.message, explanation);
    assert.ok(!error.message.includes(new URL(server.url).password), 'the password of Redis is in the message');
    return true;
  });
}

test('a Redis without an append-only file is refused', async () => {
  await redis.config('SET', 'appendonly', 'no');
  await assertRefuses({}, /appendonly yes/);
});

test('a Redis that evicts is refused', async () => {
  await redis.config('SET', 'maxmemory-policy', 'allkeys-lru');
  await assertRefusesHere({}, /maxmemory-policy noeviction/);
});

test('another number of shards than the data has is refused', async () => {
  await redis.set(redisKeys.shardCount, '32');
  await assertRefusesHere({ TELLTALE_SHARDS: '16' }, /TELLTALE_SHARDS=32/);
  assert.equal(await redis.get(redisKeys.shardCount), '32');
});

test('the first start lays down the number of shards', async () => {
  await using ingest = await startIngestHere(server.url, { TELLTALE_SHARDS: '8' });
  assert.equal(await redis.get(redisKeys.shardCount), '8');
  assert.equal((await fetch(`${ingest.adminUrl}/readyz`)).status, 200);
});

test('unknown names and bad values are refused all at once, with a suggestion', async () => {
  await assertRefuses(
    { TELLTALE_INGEST_VERIFYER: 'noble', TELLTALE_INGEST_REPLAY_WINDOW: '100', TELLTALE_SHARDS: 'many', REDIS_URL: '' },
    /TELLTALE_INGEST_VERIFYER: no such setting; did you mean TELLTALE_INGEST_VERIFIER\?/,
    /TELLTALE_INGEST_REPLAY_WINDOW: must be a multiple of 8/,
    /TELLTALE_SHARDS: must be a whole number/,
    /REDIS_URL/,
  );
});

for (const [setting, what] of [
  ['TELLTALE_INGEST_PORT', 'a port'],
  ['TELLTALE_INGEST_ADMIN_PORT', 'an admin port'],
] as const) {
  test(`${what} that is in use is refused with its number and the name of its setting`, async () => {
    const other = createServer();
    other.listen(0, '127.0.0.1');
    await once(other, 'listening');
    try {
      const address = other.address();
      assert.ok(address !== null && typeof address === 'object');
      await assertRefuses(
        { [setting]: String(address.port) },
        new RegExp(`\\b${address.port}\\b`),
        new RegExp(setting),
      );
    } finally {
      other.close();
    }
  });
}

test('a second ingest on the port of the first is refused, and the first goes on', async () => {
  await using ingest = await startIngestHere(server.url);
  const port = String(ingest.port);
  await assertRefuses(
    { TELLTALE_INGEST_PORT: port, TELLTALE_SHARDS: String(SHARD_COUNT) },
    new RegExp(`\\b${port}\\b`),
    /TELLTALE_INGEST_PORT/,
  );
  assert.equal((await fetch(`${ingest.adminUrl}/readyz`)).status, 200);
  assert.equal((await fetch(`http://127.0.0.1:${port}/`)).status, 404);
});

test('the admin port is not where the public port is', async () => {
  await using ingest = await startIngestHere(server.url, { TELLTALE_INGEST_HOST: '127.0.0.2' });
  assert.equal((await fetch(`http://127.0.0.2:${ingest.port}/v1/time`)).status, 200);
  await assert.rejects(fetch(ingest.adminUrl.replace('127.0.0.1', '127.0.0.2')));
});

test('a Redis that is not there is refused after a while, with what to check', async () => {
  const absent = { REDIS_URL: `redis://127.0.0.1:${await findFreePort()}` };
  using clock = new ManualClock('setTimeout');
  const hurry = setInterval(() => clock.advance(10_000), 50);
  await assertRefusesHere(absent, /REDIS_URL/).finally(() => clearInterval(hurry));
});
