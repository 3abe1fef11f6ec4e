import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { after, before, beforeEach, test } from 'node:test';
import { Registry } from 'prom-client';
import { CHECKPOINT_CURSOR_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { MachineClocks } from '../../../measure/chaos/clocks/machine-clocks.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { createIngestHeartbeat, readIngestUptime } from '../../../platform/redis/ingest-heartbeat.ts';
import { RateLimitScript } from '../../../platform/redis/limit-script.ts';
import { defineLuaScript } from '../../../platform/redis/script.ts';
import { ClockWatch } from '../../../services/notifier/probe/clock-watch.ts';
import { COORDINATOR_LEASE_MS, NotifierStore } from '../../../services/notifier/store/notifier-store.ts';
import { Leases } from '../../../services/worker/lease/leases.ts';
import { ShardLogTrimmer } from '../../../services/worker/log/log-trimmer.ts';
import { createWorkerMetrics } from '../../../services/worker/metrics.ts';
import { openStack, type Stack } from '../../../testbed/stack/stack.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const observers = () => ({ metrics: createWorkerMetrics(new Registry()), log: createLogger('test', 'silent') });

let clocks: MachineClocks;
let stack: Stack;

before(async () => {
  clocks = MachineClocks.open() ?? assert.fail('stepping the clock of Redis needs Linux and gcc');
  stack = await openStack({ parent: tmpdir(), redis: { kind: 'single', environment: clocks.environmentOf('redis') } });
});
beforeEach(() => stack.redis.flushall());
after(async () => {
  await stack[Symbol.asyncDispose]();
  clocks[Symbol.dispose]();
});

async function whileAhead(seconds: number, act: () => Promise<unknown>): Promise<void> {
  clocks.set(['redis'], seconds);
  await act().finally(() => clocks.set(['redis'], 0));
}

test('shared rate limits keep their usage, and no more, when the clock is corrected', async () => {
  const script = new RateLimitScript(stack.redis);
  await whileAhead(HOUR_S, () => script.run([{ key: 'limit', usedUs: [600e6] }]));
  const [[usedUs = 0] = []] = await script.run([{ key: 'limit', usedUs: [0] }]);
  assert.ok(usedUs > 500e6 && usedUs <= 600e6, String(usedUs));
});

test('a lease that was released while the clock was ahead is free, and a dead worker has no share', async () => {
  const worker = (name: string) =>
    new Leases(stack.redis, { worker: name, tags: [0], durationMs: 60_000 }, observers());
  const [first, second] = [worker('first'), worker('second')];
  await whileAhead(50, async () => {
    await first.check();
    await worker('dead').check();
    await first.release();
  });
  await second.check();
  assert.notEqual(second.tokenOf(0), undefined);
  assert.deepEqual(await stack.redis.zrange(redisKeys.workers, 0, '-1'), ['second']);
});

test('a coordinator that died while the clock was ahead keeps its lease for one term at most', async () => {
  await whileAhead(HOUR_S, () => new NotifierStore(stack.redis, 'dead').heartbeat('first'));
  const standby = new NotifierStore(stack.redis, 'standby');
  assert.equal((await standby.heartbeat('second')).lease, undefined);
  await whileAhead(2 * (COORDINATOR_LEASE_MS / 1000), async () => {
    const { term, liveProcesses } = await standby.heartbeat('second');
    assert.deepEqual([term, [...liveProcesses]], ['second', ['standby']]);
  });
});

test('the outage that a forward step causes ends with the correction', async () => {
  const beat = createIngestHeartbeat(stack.redis);
  await beat();
  await whileAhead(HOUR_S, beat);
  await beat();
  const { outages, lastBeatUs = 0 } = await readIngestUptime(stack.redis);
  assert.deepEqual(
    outages.filter(([, toUs]) => toUs > lastBeatUs),
    [],
  );
});

test('a sign-in lockout lasts its own length', async () => {
  const count = defineLuaScript(
    stack.redis,
    'ttCount',
    '../../../services/api/access/count-attempt.lua',
    import.meta.url,
  );
  await whileAhead(HOUR_S, () => count(['attempts'], [1]));
  assert.equal(await count(['attempts'], [1]), 60_000);
});

test('the log is trimmed while its ids are ahead of the clock', async () => {
  const { redis } = stack;
  const stream = redisKeys.readings(0);
  await whileAhead(HOUR_S, () => redis.xadd(stream, '*', 'pack', ''));
  const ids = await Promise.all(Array.from({ length: 1500 }, () => redis.xadd(stream, '*', 'pack', '')));
  await redis.xgroup('CREATE', stream, consumerGroups.persist, '$');
  await redis.hset(redisKeys.detect(0), CHECKPOINT_CURSOR_FIELD, ids.at(-1) ?? '');
  await new ShardLogTrimmer(redis, observers()).trim([0]);
  assert.equal(await redis.xlen(stream), 1000);
});

test('health names the clock while a step gets devices rejected', async () => {
  using clock = new ManualClock('Date.now');
  const watch = new ClockWatch(stack.redis);
  clock.advance(HOUR_S * 1000);
  assert.equal(await watch.check(), null);
  const rejection = { code: 'timestamp-skew', detail: '', at_ms: Date.now(), since_ms: Date.now(), count: 1 };
  await stack.redis.hset(redisKeys.rejections, 'fridge', JSON.stringify([rejection]));
  await stack.redis.zadd(redisKeys.rejectedDevices, Date.now(), 'fridge');
  assert.match((await watch.check()) ?? '', /^wrong clock: .* forward/);
  clock[Symbol.dispose]();
  assert.equal(await watch.check(), null);
});
