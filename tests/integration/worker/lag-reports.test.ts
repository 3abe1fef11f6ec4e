import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { parseDetectionLag } from '../../../contracts/redis/detection-lag.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis, waitForRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { DetectionLagReporter, type DetectionCursor } from '../../../services/worker/detect/lag-reporter.ts';
import { RuleCostTracker } from '../../../services/worker/detect/rule-cost-tracker.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';
import { ManualClock } from '../../support/manual-clock.ts';

let server: TestRedis;
let redis: Redis;

before(async () => {
  server = await startRedis();
  redis = openRedis({ url: server.url, name: 'test', mode: 'offline-queue' }, createLogger('test', 'silent'));
  await waitForRedis(redis, 10_000);
});
after(async () => {
  redis.disconnect();
  await server[Symbol.asyncDispose]();
});

const lagOf = async (shard: number) => {
  const text = await redis.get(redisKeys.detectLag(shard));
  return text === null ? undefined : parseDetectionLag(text).ms;
};

test('a report says how old the oldest entry is that rules have not seen, of shards that the worker has had for a while', async () => {
  const nowMs = Date.now();
  for (const shard of [0, 1]) {
    await redis.xadd(redisKeys.readings(shard), `${nowMs - 9000}-0`, 'pack', '');
    await redis.xadd(redisKeys.readings(shard), `${nowMs - 3000}-0`, 'pack', '');
  }
  using _frozen = new ManualClock('performance.now');
  const long = performance.now() - 11_000;
  let places: DetectionCursor[] = [
    { shard: 0, position: `${nowMs - 9000}-0`, sinceMs: long },
    { shard: 1, position: '0', sinceMs: performance.now() - 5000 },
    { shard: 2, position: '0', sinceMs: long },
  ];
  const times = new RuleCostTracker();
  for (const ms of [40, 40]) times.record(0, 'much', ms);
  times.record(0, 'once', 40);
  times.record(0, 'little', 0.4);
  times.sample(performance.now() + 500);
  const reports = new DetectionLagReporter(redis, () => places, times);
  await reports.send();
  const { packUs, busy } = parseDetectionLag((await redis.get(redisKeys.detectLag(0))) ?? '');
  assert.deepEqual([...packUs], [['much', 40_000]]);
  assert.ok(busy > 0, 'rules have worked');
  const lagMs = (await lagOf(0)) ?? 0;
  assert.ok(lagMs >= 3000 && lagMs <= 3001 + Date.now() - nowMs, `${lagMs} ms`);
  assert.equal(reports.maxLagMs, lagMs + 6000, 'storage also yields to a shard that was just taken over');
  assert.equal(await lagOf(1), undefined);
  assert.equal(await lagOf(2), 0);
  // Who dies says nothing any more, and what was said ends.
  const leftMs = await redis.pttl(redisKeys.detectLag(0));
  assert.ok(leftMs > 0 && leftMs <= 2000, `${leftMs} ms`);

  places = [{ shard: 0, position: `${nowMs - 3000}-0`, sinceMs: long }];
  await reports.send();
  assert.equal(await lagOf(0), 0);
  assert.equal(reports.maxLagMs, 0);
});
