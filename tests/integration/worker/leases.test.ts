import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { after, afterEach, before, beforeEach, test } from 'node:test';
import { Registry } from 'prom-client';
import { redisKeys, type LeaseName } from '../../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis, waitForRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript } from '../../../platform/redis/script.ts';
import { Leases } from '../../../services/worker/lease/leases.ts';
import { createWorkerMetrics } from '../../../services/worker/metrics.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { seededRandom } from '../../support/seeded.ts';

const log = createLogger('test', 'silent');
const TAGS: readonly LeaseName[] = [0, 1, 2, 3, 4, 5, 6, 7, 'alerts', 'registry'];
/** The longest lease: it expires by `elapse`, not by real time. */
const LASTS_MS = 60_000;

let server: TestRedis;
let redis: Redis;
let clock: ManualClock;

before(async () => {
  server = await startRedis();
  redis = openRedis({ url: server.url, name: 'test', mode: 'offline-queue' }, log);
  await waitForRedis(redis, 10_000);
  await redis.config('SET', 'appendfsync', 'no');
});
beforeEach(async () => {
  await redis.flushall();
  clock = new ManualClock('performance.now');
});
afterEach(() => clock[Symbol.dispose]());
after(async () => {
  redis.disconnect();
  await server[Symbol.asyncDispose]();
});

function worker(name: string, durationMs = LASTS_MS, tags = TAGS) {
  const metrics = new Registry();
  const options = { worker: name, tags, durationMs };
  return { leases: new Leases(redis, options, { metrics: createWorkerMetrics(metrics), log }), metrics };
}

const heldBy = (leases: Leases): LeaseName[] => TAGS.filter((tag) => leases.tokenOf(tag) !== undefined);
const tokensOf = (leases: Leases): number[] => TAGS.map((tag) => leases.tokenOf(tag) ?? 0);

/** Advances the workers' clock, and ages the timestamps in Redis by as much. */
async function elapse(ms: number): Promise<void> {
  clock.advance(ms);
  for (const tag of TAGS) await redis.hincrby(redisKeys.lease(tag), 'until', -ms);
  for (const name of await redis.zrangebyscore(redisKeys.workers, '-inf', '+inf'))
    await redis.zincrby(redisKeys.workers, -ms, name);
}

async function checkInTurns(workers: readonly Leases[], rounds: number): Promise<void> {
  for (let round = 0; round < rounds; round += 1) {
    for (const leases of workers) await leases.check();
  }
}

test('a worker that is alone has all leases, and keeps them with their tokens', async () => {
  const { leases } = worker('a');
  await leases.check();
  assert.deepEqual(heldBy(leases), TAGS);
  const tokens = tokensOf(leases);
  await elapse(LASTS_MS / 2);
  await leases.check();
  await elapse(LASTS_MS / 2 + 50);
  assert.deepEqual(tokensOf(leases), tokens);
});

test('after an outage that cost every lease and one worker, the others each take their share in one request', async () => {
  const [a, b, c] = [worker('a').leases, worker('b').leases, worker('c').leases];
  await checkInTurns([a, b, c], 4);
  await elapse(2 * LASTS_MS);
  await redis.config('RESETSTAT');
  await checkInTurns([a, b], 1);
  assert.deepEqual([heldBy(a).length, heldBy(b).length], [5, 5]);
  // For each worker: a renewal, a heartbeat and the acquisition.
  assert.match(await redis.info('commandstats'), /cmdstat_evalsha:calls=6,/);
});

test('a worker that is still loading takes free leases, but none from another worker', async () => {
  const [a, b] = [worker('a').leases, worker('b').leases];
  await a.check({ isStarting: true });
  assert.deepEqual(heldBy(a), TAGS);
  await b.check({ isStarting: true });
  await checkInTurns([a], 2);
  assert.deepEqual(heldBy(a), TAGS);
  await checkInTurns([b, a], 3);
  assert.equal(heldBy(b).length, TAGS.length / 2);
});

test('a second worker gets its share after a while, and nobody has what the other one has', async () => {
  const [a, b] = [worker('a').leases, worker('b').leases];
  await a.check();
  await checkInTurns([b, a], 4);
  assert.equal(heldBy(a).length, 5);
  assert.equal(heldBy(b).length, 5);
  assert.deepEqual(new Set([...heldBy(a), ...heldBy(b)]), new Set(TAGS));
});

test('after an outage of Redis no lease is handed over for a while, and the quorums never are', async () => {
  const tags = [...TAGS, 'triggers'] as const;
  const [a, b] = [worker('a', LASTS_MS, tags).leases, worker('b', LASTS_MS, tags).leases];
  const countOf = (leases: Leases) => tags.filter((tag) => leases.tokenOf(tag) !== undefined).length;
  await a.check();
  await redis.flushall();
  await checkInTurns([a, b], 4);
  assert.equal(countOf(a), tags.length);
  for (let half = 0; half < 7; half += 1) {
    await elapse(LASTS_MS / 2);
    await checkInTurns([a, b], 3);
  }
  assert.deepEqual([countOf(a), countOf(b), b.tokenOf('triggers')], [6, 5, undefined]);
});

test('a worker hands nothing over until it has cleared the backlog of a takeover, unless that takes too long', async () => {
  const a = worker('a').leases;
  const b = worker('b').leases;
  const heldAfter = async (leaseDurations: number): Promise<number> => {
    for (let half = 0; half < 2 * leaseDurations; half += 1) {
      await a.check({ isBehind: true });
      await b.check();
      await elapse(LASTS_MS / 2);
    }
    return heldBy(a).length;
  };
  assert.equal(await heldAfter(19), TAGS.length);
  assert.equal(await heldAfter(3), TAGS.length / 2);
});

test('a worker checks more often only while a lease is about to expire or to be handed over', async () => {
  const a = worker('a').leases;
  const b = worker('b').leases;
  const hurries = async (leases: Leases): Promise<boolean> => {
    clock.advance(1);
    await leases.check();
    return leases.pace.idle?.until.lastMs === performance.now();
  };
  assert.deepEqual([await hurries(a), await hurries(b)], [false, true]);
  await checkInTurns([a, b], 2);
  await elapse(a.checkIntervalMs);
  assert.deepEqual([await hurries(a), await hurries(b)], [false, false]);
  await elapse(a.checkIntervalMs);
  assert.equal(await hurries(b), false);
  await elapse(a.checkIntervalMs);
  assert.equal(await hurries(b), true);
});

test('what a worker gives back is worked on by nobody for one check, so that it can finish', async () => {
  const [a, b] = [worker('a').leases, worker('b').leases];
  await a.check();
  await b.check();
  await a.check();
  assert.equal(heldBy(a).length, 5);
  await b.check();
  assert.deepEqual(heldBy(b), []);
  await a.check();
  await b.check();
  assert.equal(heldBy(b).length, 5);
});

test('what a worker releases is free at once', async () => {
  const [a, b] = [worker('a').leases, worker('b').leases];
  await a.check();
  await a.release();
  assert.deepEqual(heldBy(a), []);
  await b.check();
  assert.deepEqual(heldBy(b), TAGS);
});

test('the leases of a worker that died go to the one that is left when they run out, with newer tokens', async () => {
  const [a, b] = [worker('a').leases, worker('b').leases];
  await a.check();
  const before = tokensOf(a);
  await b.check();
  assert.deepEqual(heldBy(b), []);
  await elapse(LASTS_MS + 20);
  await b.check();
  assert.deepEqual(heldBy(b), TAGS);
  for (const [index, token] of tokensOf(b).entries()) assert.ok(token > (before[index] ?? Infinity));
});

test('a worker that stood still knows at once that it has nothing any more, and says so', async () => {
  const { leases: a, metrics } = worker('a');
  await a.check();
  await elapse(LASTS_MS + 10);
  assert.deepEqual(heldBy(a), []);
  await worker('b').leases.check();
  await a.check();
  assert.deepEqual(heldBy(a), []);
  const lost = await metrics.getSingleMetric('leases_lost_total')?.get();
  assert.equal(lost?.values[0]?.value, TAGS.length);
});

test('a lease that ran out gets a new token, also when nobody else has taken it', async () => {
  const { leases } = worker('a');
  await leases.check();
  const before = tokensOf(leases);
  await elapse(LASTS_MS + 10);
  await leases.check();
  for (const [index, token] of tokensOf(leases).entries()) assert.ok(token > (before[index] ?? Infinity));
});

test('tokens go on growing when Redis loses everything', async () => {
  const { leases } = worker('a');
  await leases.check();
  const before = tokensOf(leases);
  await redis.flushall();
  await eventually(() => assert.ok(Date.now() > Math.max(...before), 'tokens are timestamps'));
  await leases.check();
  for (const [index, token] of tokensOf(leases).entries()) assert.ok(token > (before[index] ?? Infinity));
});

test('a worker that listed itself and then died keeps no lease from being taken', async () => {
  const [a, b] = [worker('a').leases, worker('b').leases];
  await redis.zadd(redisKeys.workers, Date.now(), 'dead', Date.now(), 'dead too');
  await checkInTurns([a, b], 30);
  await elapse(LASTS_MS);
  await checkInTurns([a, b], 4);
  assert.deepEqual(new Set([...heldBy(a), ...heldBy(b)]), new Set(TAGS));
});

test('however workers stand still, start and stop, no two have one lease, and its tokens only grow', async () => {
  // Real time: the invariants hold at any pace, and the test ends after a number of handovers.
  clock[Symbol.dispose]();
  const durationMs = 120;
  const names = ['a', 'b', 'c'];
  const workers = names.map((name) => worker(name, durationMs).leases);
  const done = new AbortController();
  const highest = new Map<LeaseName, { readonly token: number; readonly owner: number }>();
  let changes = 0;
  const look = (): void => {
    for (const tag of TAGS) {
      const owners = workers.flatMap((leases, owner) => {
        const token = leases.tokenOf(tag);
        return token === undefined ? [] : [{ owner, token }];
      });
      assert.ok(owners.length <= 1, `${tag} is held by ${owners.length} workers`);
      const [now] = owners;
      const before = highest.get(tag);
      if (now === undefined) continue;
      if (before !== undefined) assert.ok(now.token >= before.token, `the token of ${tag} went back`);
      if (before?.owner === now.owner && before.token === now.token) continue;
      if (before !== undefined) assert.ok(now.token > before.token, `${tag} changed hands under one token`);
      highest.set(tag, now);
      changes += 1;
    }
  };
  const live = async (leases: Leases): Promise<void> => {
    while (!done.signal.aborted) {
      const fate = seededRandom();
      if (fate < 0.05) await leases.release();
      else if (fate < 0.15) await delay(durationMs * 1.5);
      else await leases.check();
      await delay(seededRandom() * leases.checkIntervalMs);
    }
  };
  const watch = async (): Promise<void> => {
    while (changes < 30 * TAGS.length) {
      look();
      await delay(1);
    }
  };
  await Promise.all([...workers.map(live), watch().finally(() => done.abort())]);
});

test('acquired leases, kept and taken over while Redis is full', async () => {
  const [a, b] = [worker('a').leases, worker('b').leases];
  await redis.config('SET', 'maxmemory', '1');
  try {
    await a.check();
    assert.deepEqual(heldBy(a), TAGS);
    await redis.config('SET', 'maxmemory', '0');
    await elapse(LASTS_MS + 20);
    await redis.config('SET', 'maxmemory', '1');
    await b.check();
    assert.deepEqual(heldBy(b), TAGS);
    await b.release();
  } finally {
    await redis.config('SET', 'maxmemory', '0');
  }
});

test('a lease that seems to last for hours, because the clock of Redis was set back, is taken', async () => {
  const { leases } = worker('a');
  const aheadMs = Date.now() + 3_600_000;
  await redis.hset(redisKeys.lease(0), { owner: 'dead', token: '5', until: aheadMs, written: aheadMs });
  await leases.check();
  assert.deepEqual(heldBy(leases), TAGS);
});

test('a lease that is given back late does not end the one that the same worker has taken since', async () => {
  const url = new URL('../../../services/worker/lease/leases.ts', import.meta.url).href;
  const lease = defineLuaScript(redis, 'testLease', 'lease.lua', url);
  const ask = async (...asked: readonly [number, number | '']): Promise<number> =>
    Number(await lease([redisKeys.lease(3)], ['a', ...asked]));
  const first = await ask(LASTS_MS, 0);
  await ask(0, first);
  const second = await ask(LASTS_MS, 0);
  assert.ok(second > first);
  await ask(0, first);
  assert.equal(await ask(LASTS_MS, ''), second);
  // Nor when it comes only after the worker has taken the lease anew.
  const third = await ask(LASTS_MS, 0);
  assert.ok(third > second);
  await ask(0, second);
  assert.equal(await ask(LASTS_MS, ''), third);
  await ask(0, third);
  assert.equal(await ask(LASTS_MS, ''), 0);
});
