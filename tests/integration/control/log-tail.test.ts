import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { LogTail } from '../../../control/fleet/overview/log-tail.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { openWorkerStores, SHARD_COUNT } from '../../support/worker-stores.ts';

test('any number of viewers share one bounded read of the log, which has the newest samples', async (context) => {
  await using stores = await openWorkerStores();
  const { redis } = stores;
  await redis.set(redisKeys.shardCount, SHARD_COUNT);
  const nowUs = Date.now() * 1000;
  await Promise.all(
    Array.from({ length: 700 }, (_, index) =>
      appendPack(redis, { device: 'station', readings: [numberReading('acc_z', nowUs, index + 1)] }),
    ),
  );
  const reads = context.mock.method(redis, 'xrevrange');
  const tail = new LogTail(redis);
  const views = await Promise.all(
    Array.from({ length: 50 }, () => tail.follow([{ device: 'station', metric: 'acc_z' }])),
  );
  assert.equal(reads.mock.callCount(), 5);
  for (const { buffers } of views) {
    const { min, max } = buffers[0]?.read(Date.now(), 0) ?? {};
    assert.deepEqual([min, max], [[201], [700]]);
  }
});
