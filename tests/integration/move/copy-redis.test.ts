import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { copyRedis } from '../../../runtime/move/copy-redis.ts';
import { markRedisMoveInProgress } from '../../../runtime/move/targets.ts';
import { startRedis } from '../../support/redis.ts';

/** Several pages of values that are not UTF-8. */
const VALUES = Array.from({ length: 700 }, (_, index) => Buffer.from([0xff, 0, index >> 8, index]));

function connect(url: string): Redis & Disposable {
  const redis = new Redis(url, { protocol: 2 });
  return Object.assign(redis, { [Symbol.dispose]: () => redis.disconnect() });
}

async function fill(redis: Redis): Promise<void> {
  const commands = redis.pipeline().set('string', Buffer.concat(VALUES), 'EX', 3600);
  for (const [index, value] of VALUES.entries()) {
    commands.hset('hash', value, index).sadd('set', value).rpush('list', value);
    commands.zadd('zset', index / 3, value).xadd('stream', `1-${index}`, 'pack', value);
  }
  commands.xgroup('CREATE', 'stream', 'persist', '0').xgroup('CREATE', 'stream', 'unread', '0');
  commands.xreadgroup('GROUP', 'persist', 'worker', 'COUNT', 300, 'STREAMS', 'stream', '>');
  commands.xack('stream', 'persist', '1-0', '1-1', '1-7').xtrim('stream', 'MINID', '1-2');
  commands.xadd('trimmed', '5-5', 'pack', '').xgroup('CREATE', 'trimmed', 'persist', '$').xdel('trimmed', '5-5');
  for (const [error] of (await commands.exec()) ?? []) assert.ifError(error);
}

async function readAll(redis: Redis): Promise<unknown> {
  const pending = (await redis.xpending('stream', 'persist', '-', '+', 1000)) as unknown[][];
  return await Promise.all([
    redis.getBuffer('string'),
    redis.pexpiretime('string'),
    redis.pexpiretime('hash'),
    redis.hmget('hash', ...VALUES),
    redis.smismember('set', ...VALUES),
    redis.zmscore('zset', ...VALUES),
    redis.lrangeBuffer('list', 0, -1),
    redis.xrangeBuffer('stream', '-', '+'),
    redis.xinfo('GROUPS', 'stream'),
    redis.xinfo('GROUPS', 'trimmed'),
    Promise.resolve(pending.map(([id, consumer, _idleMs, deliveries]) => [id, consumer, deliveries])),
  ]);
}

test('every type of key is copied with its bytes, expiry, consumer groups and pending entries', async () => {
  await using server = await startRedis();
  using source = connect(server.url);
  using target = connect(`${server.url}/1`);
  await fill(source);
  const before = await readAll(source);
  assert.equal(await copyRedis(source, target), 7);
  assert.deepEqual(await readAll(target), before);
  assert.deepEqual(await readAll(source), before);
  await assert.rejects(target.xadd('trimmed', '5-5', 'pack', ''), /equal or smaller/);
});

test('a copy whose length differs from its source is an error', async () => {
  await using server = await startRedis();
  using source = connect(server.url);
  using target = connect(`${server.url}/1`);
  await Promise.all([source.sadd('set', 'a'), target.sadd('set', 'b')]);
  await assert.rejects(copyRedis(source, target), /set has length 1, but its copy has 2/);
});

test('only a repeated move of the same folder deletes keys, and only those of Telltale', async () => {
  await using server = await startRedis();
  using target = connect(server.url);
  await target.set('another-application', '1');
  await markRedisMoveInProgress(target, '/data/a');
  await target.mset('tt:{0}:epoch', '1', '{tt:jobs}:id', '1');
  await assert.rejects(markRedisMoveInProgress(target, '/data/b'), /already contains Telltale data/);
  assert.equal(await target.dbsize(), 4);
  await markRedisMoveInProgress(target, '/data/a');
  assert.deepEqual((await target.keys('*')).sort(), ['another-application', 'tt:{registry}:shards']);
});
