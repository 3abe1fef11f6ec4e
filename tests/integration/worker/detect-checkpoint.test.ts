import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CHECKPOINT_CURSOR_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { defineLuaScript } from '../../../platform/redis/script.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { openWorkerStores, SHARD_COUNT } from '../../support/worker-stores.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { createDetecting, projectDevice } from '../../support/detecting.ts';
import { EVERY_SHARD, TOKEN } from '../../support/held.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const FOLDER = new URL('../../../services/worker/detect/', import.meta.url).href;

test('a checkpoint never goes back to where another worker has been before, and is kept while Redis is full', async () => {
  await using stores = await openWorkerStores();
  const keep = defineLuaScript(stores.redis, 'testCheckpoint', 'checkpoint.lua', FOLDER);
  const key = redisKeys.detect(0);
  const keys = [key, redisKeys.lease(0)];
  const read = () => stores.redis.hgetall(key);
  assert.equal(await keep(keys, [TOKEN, CHECKPOINT_CURSOR_FIELD, '0']), 1);
  assert.equal(
    await keep(keys, [TOKEN, CHECKPOINT_CURSOR_FIELD, '1790000000000-9', 'state:a', '1', 'state:b', '2']),
    1,
  );
  for (const behind of ['1790000000000-8', '1789999999999-10', '0']) {
    assert.equal(await keep(keys, [TOKEN, CHECKPOINT_CURSOR_FIELD, behind, 'state:a', 'old']), 0);
  }
  assert.deepEqual(await read(), { [CHECKPOINT_CURSOR_FIELD]: '1790000000000-9', 'state:a': '1', 'state:b': '2' });
  assert.equal(await keep(keys, [TOKEN, CHECKPOINT_CURSOR_FIELD, '1790000000000-9', 'state:a', '3']), 1);
  await stores.redis.config('SET', 'maxmemory', '1');
  assert.equal(await keep(keys, [TOKEN, CHECKPOINT_CURSOR_FIELD, '1790000000000-10', 'state:c', '4']), 1);
  assert.deepEqual(await read(), {
    [CHECKPOINT_CURSOR_FIELD]: '1790000000000-10',
    'state:a': '3',
    'state:b': '2',
    'state:c': '4',
  });
});

test('a large checkpoint sets and deletes fields in several hashes', async () => {
  await using stores = await openWorkerStores();
  const keep = defineLuaScript(stores.redis, 'testCheckpoint', 'checkpoint.lua', FOLDER);
  const hashes = [redisKeys.detect(0), redisKeys.contacts(0), redisKeys.ingestCounts(0), redisKeys.sensors(0)];
  await stores.redis.hset(redisKeys.detect(0), 'gone', 'old');
  const many = Array.from({ length: 5000 }, (_, index) => [`device-${index}`, String(index)]);
  const position = [CHECKPOINT_CURSOR_FIELD, '1-0'];
  const next = ['', ''];
  const changes = [position, ['before', '1'], ['gone', ''], ['after', '2'], next, ...many, next, next, ['last', '3']];
  await keep([hashes[0]!, redisKeys.lease(0), ...hashes.slice(1)], [TOKEN, changes.flat()]);
  assert.deepEqual(await Promise.all(hashes.map((key) => stores.redis.hgetall(key))), [
    { [CHECKPOINT_CURSOR_FIELD]: '1-0', before: '1', after: '2' },
    Object.fromEntries(many),
    {},
    { last: '3' },
  ]);
});

test('a worker that has lost a shard leaves its checkpoint as it is', async () => {
  await using stores = await openWorkerStores();
  const keep = defineLuaScript(stores.redis, 'testCheckpoint', 'checkpoint.lua', FOLDER);
  const keys = [redisKeys.detect(0), redisKeys.lease(0)];
  await stores.redis.hset(redisKeys.lease(0), 'token', '1790000000001');
  assert.equal(await keep(keys, ['1790000000001', CHECKPOINT_CURSOR_FIELD, '1790000000000-9']), 1);
  assert.equal(await keep(keys, ['1790000000000', CHECKPOINT_CURSOR_FIELD, '1790000000000-10', 'state:a', 'stale']), 0);
  assert.deepEqual(await stores.redis.hgetall(redisKeys.detect(0)), { [CHECKPOINT_CURSOR_FIELD]: '1790000000000-9' });
});

test('a shard is checkpointed after a new entry, and otherwise only every ten seconds', async () => {
  await using stores = await openWorkerStores();
  using clock = new ManualClock('performance.now');
  await projectDevice(stores.redis, 'dev-1');
  const { loop } = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
  const isWritten = async (): Promise<boolean> => {
    await loop.checkpoint();
    return (await stores.redis.hdel(redisKeys.detect(shardOf('dev-1', SHARD_COUNT)), CHECKPOINT_CURSOR_FIELD)) === 1;
  };
  for (const value of [1, 2]) {
    await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', Date.now() * 1000, value)] });
    await loop.pass(EVERY_SHARD);
    assert.deepEqual([await isWritten(), await isWritten()], [true, false]);
  }
  clock.advance(10_001);
  assert.equal(await isWritten(), true);
});
