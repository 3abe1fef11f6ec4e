import assert from 'node:assert/strict';
import { after, afterEach, before, test, type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { emissionIntervalUs, type RateLimitPolicy } from '../../../core/limits/gcra.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis, waitForRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { readProcessReports, reportProcess } from '../../../platform/redis/process-report.ts';
import type { RateLimitVerdict } from '../../../core/limits/rate-limit-quota.ts';
import {
  RateLimiter,
  type IngestRateLimitPolicies,
  type RateLimitSubject,
} from '../../../services/ingest/limit/rate-limiter.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const log = createLogger('test', 'silent');

let server: TestRedis;
let redis: Redis;
const opened: RateLimiter[] = [];

before(async () => {
  server = await startRedis();
  redis = openRedis({ url: server.url, name: 'test', mode: 'fail-fast' }, log);
  await waitForRedis(redis, 10_000);
});
afterEach(() => {
  for (const limits of opened.splice(0)) limits.close();
});
after(async () => {
  redis.disconnect();
  await server[Symbol.asyncDispose]();
});

const WIDE: RateLimitPolicy = { name: 'wide', quota: 1_000_000, windowS: 1 };
const hourly = (name: string, quota: number): RateLimitPolicy => ({ name, quota, windowS: HOUR_S });
const policies = (burst: number, sustained: number): readonly RateLimitPolicy[] => [
  hourly('burst', burst),
  { name: 'sustained', quota: sustained, windowS: 24 * HOUR_S },
];

/** Each is a process of its own. The device's policies are one array, as the limiter wants them. */
function openLimiter(limits: Partial<IngestRateLimitPolicies>, store = redis): RateLimiter {
  const usual = policies(1000, 1000);
  const all = { device: () => usual, address: [WIDE], overall: [WIDE], ...limits };
  const limiter = new RateLimiter({ redis: store, shardCount: 16, limits: all, log });
  opened.push(limiter);
  return limiter;
}

const ofDevice = (...device: readonly RateLimitPolicy[]): Partial<IngestRateLimitPolicies> => ({
  device: () => device,
});
const requesterOf = (deviceId: string, address?: string): RateLimitSubject => ({
  deviceId,
  deviceClass: 'fixed',
  address,
});
const nowUs = (): number => Date.now() * 1000;
const nameOf = (verdict: RateLimitVerdict): string => (verdict.allowed ? 'allowed' : verdict.refusedBy.name);
const ask = (limits: RateLimiter, requester: RateLimitSubject, times: number): RateLimitVerdict[] =>
  Array.from({ length: times }, () => limits.decide(requester, nowUs()));
const passedOf = (verdicts: readonly RateLimitVerdict[]): number => verdicts.filter(({ allowed }) => allowed).length;

/** Advances the limiters' clock, and ages the device's state in Redis by as much. Real time passes in Redis on top of that. */
async function elapse(clock: ManualClock, deviceId: string, ms: number): Promise<void> {
  clock.advance(ms);
  for (const key of await redis.keys(`tt:*:limit:${deviceId}`)) {
    const aged = ((await redis.get(key)) ?? '').replaceAll(/\d+/g, (us) => String(Number(us) - ms * 1000));
    await redis.set(key, aged, 'KEEPTTL');
  }
}

/** How many intervals of the policy one who is refused has to wait. */
function intervalsToWait(verdict: RateLimitVerdict | undefined, policy: RateLimitPolicy): number {
  assert.ok(verdict?.allowed === false);
  return Math.ceil(verdict.waitUs / emissionIntervalUs(policy));
}

test('a device passes as often as its tightest policy says, also within one event-loop turn', () => {
  const limits = openLimiter(ofDevice(...policies(3, 5)));
  const verdicts = ask(limits, requesterOf('d1'), 5);
  assert.deepEqual(verdicts.map(nameOf), ['allowed', 'allowed', 'allowed', 'burst', 'burst']);
  const [, , third, refused] = verdicts;
  assert.ok(third?.allowed === true && third.remaining === 0 && third.scarcest.name === 'burst');
  assert.ok(refused?.allowed === false && refused.waitUs > 1190e6 && refused.waitUs <= 1200e6);
});

test('what one policy refuses does not count for the other', async () => {
  const limits = openLimiter(ofDevice({ name: 'burst', quota: 2, windowS: 1 }, hourly('sustained', 4)));
  using clock = new ManualClock('Date.now');
  const seen: string[] = [];
  for (let step = 0; step < 10; step += 1) {
    seen.push(...ask(limits, requesterOf('d2'), 8).map(nameOf));
    await limits.report();
    await elapse(clock, 'd2', 250);
  }
  assert.equal(seen.at(-1), 'sustained');
  assert.equal(seen.filter((name) => name === 'allowed').length, 4);
  assert.ok(seen.filter((name) => name === 'burst').length > 4);
});

test('devices do not count for each other, and classes have limits of their own', async () => {
  const [mobile, fixed] = [policies(1, 1), policies(2, 2)];
  const limits = openLimiter({ device: (deviceClass) => (deviceClass === 'mobile' ? mobile : fixed) });
  const seen: string[] = [];
  for (const [deviceId, deviceClass] of [
    ['d3', 'mobile'],
    ['d3', 'mobile'],
    ['d4', 'fixed'],
    ['d4', 'fixed'],
    ['d4', 'fixed'],
  ] as const) {
    seen.push(nameOf(limits.decide({ deviceId, deviceClass, address: undefined }, nowUs())));
    await limits.report();
  }
  assert.deepEqual(seen, ['allowed', 'burst', 'allowed', 'allowed', 'burst']);
});

test('an address counts for all devices behind it, and what it refuses does not count for the device', async () => {
  const limits = openLimiter({ ...ofDevice(hourly('burst', 2)), address: [hourly('address', 3)] });
  const seen = ['e1', 'e2', 'e3', 'e4', 'e4', 'e4'].map((id) => limits.decide(requesterOf(id, '203.0.113.1'), nowUs()));
  assert.deepEqual(seen.map(nameOf), ['allowed', 'allowed', 'allowed', 'address', 'address', 'address']);
  await limits.report();
  assert.deepEqual(ask(limits, requesterOf('e4', '203.0.113.2'), 3).map(nameOf), ['allowed', 'allowed', 'burst']);
});

test('an address counts for strangers and devices together', () => {
  const limits = openLimiter({ address: [hourly('address', 3)] });
  const address = '203.0.113.3';
  const verdicts = [
    limits.decideAnonymous(address, nowUs()),
    limits.decide(requesterOf('e5', address), nowUs()),
    limits.decideAnonymous(address, nowUs()),
    limits.decideAnonymous(address, nowUs()),
    limits.decide(requesterOf('e5', address), nowUs()),
  ];
  assert.deepEqual(verdicts.map(nameOf), ['allowed', 'allowed', 'allowed', 'address', 'address']);
  const [first] = verdicts;
  assert.ok(first?.allowed === true && first.scarcest.name === 'address' && first.remaining === 2);
});

test('the process has a limit of its own, for devices and for strangers without an address', async () => {
  const limits = openLimiter({ overall: [hourly('overall', 2)] });
  const verdicts = [
    ...ask(limits, requesterOf('f1'), 1),
    limits.decideAnonymous(undefined, nowUs()),
    limits.decideAnonymous(undefined, nowUs()),
    ...ask(limits, requesterOf('f2'), 1),
  ];
  assert.deepEqual(verdicts.map(nameOf), ['allowed', 'allowed', 'overall', 'overall']);
  await limits.report();
  const other = openLimiter({ overall: [hourly('overall', 2)] });
  assert.deepEqual(ask(other, requesterOf('f1'), 2).map(nameOf), ['allowed', 'allowed']);
});

test('a flood gets exactly its quota and what comes back meanwhile', async () => {
  const limits = openLimiter(ofDevice({ name: 'burst', quota: 20, windowS: 1 }));
  using clock = new ManualClock('Date.now');
  let passed = 0;
  for (let ms = 0; ms <= 1000; ms += 20) {
    passed += passedOf(ask(limits, requesterOf('flood'), 50));
    await limits.report();
    await elapse(clock, 'flood', 20);
  }
  assert.equal(passed, 20 + 20);
});

test('limiters on one Redis let through together their quota and at most what passed within one report', async () => {
  const burst = hourly('burst', 100);
  const limiters = [openLimiter(ofDevice(burst)), openLimiter(ofDevice(burst))];
  const withinReport = 10;
  let passed = 0;
  for (let round = 0; round < 30; round += 1) {
    for (const limits of limiters) passed += passedOf(ask(limits, requesterOf('shared'), withinReport));
    for (const limits of limiters) await limits.report();
  }
  assert.ok(passed >= 100 && passed <= 100 + withinReport, String(passed));
});

test('what limiters let through before they hear of each other is repaid by a longer wait', async () => {
  const burst = hourly('burst', 5);
  const limiters = [openLimiter(ofDevice(burst)), openLimiter(ofDevice(burst))];
  for (const limits of limiters) assert.equal(passedOf(ask(limits, requesterOf('twice'), 6)), 5);
  for (const limits of limiters) await limits.report();
  assert.equal(intervalsToWait(limiters[1]!.decide(requesterOf('twice'), nowUs()), burst), 6);
});

test('an address is shared as a device is', async () => {
  const address = hourly('address', 3);
  const limiters = [openLimiter({ address: [address] }), openLimiter({ address: [address] })];
  for (const [index, limits] of limiters.entries()) {
    assert.equal(nameOf(limits.decideAnonymous('203.0.113.4', nowUs())), 'allowed');
    assert.equal(nameOf(limits.decide(requesterOf(`k${index}`, '203.0.113.4'), nowUs())), 'allowed');
    await limits.report();
  }
  assert.equal(nameOf(limiters[1]!.decide(requesterOf('k2', '203.0.113.4'), nowUs())), 'address');
});

test('a limiter reports by itself once it is started, and no more when it is closed', async () => {
  const burst = hourly('burst', 1000);
  const [one, other] = [openLimiter(ofDevice(burst)), openLimiter(ofDevice(burst))];
  one.start();
  other.start();
  assert.equal(passedOf(ask(one, requesterOf('timed'), 600)), 600);
  assert.equal(passedOf(ask(other, requesterOf('timed'), 200)), 200);
  await eventually(() => {
    const verdict = other.decide(requesterOf('timed'), nowUs());
    assert.ok(verdict.allowed && verdict.remaining < 300, 'it has not heard of the others');
  });
  one.close();
  ask(one, requesterOf('closed'), 200);
  await eventually(async () => {
    ask(other, requesterOf('open'), 200);
    assert.equal((await redis.keys('tt:*:limit:open')).length, 1);
  });
  assert.deepEqual(await redis.keys('tt:*:limit:closed'), []);
});

test('a limiter that is restarted learns from its first report what was let through before', async () => {
  const burst = hourly('burst', 5);
  const before = openLimiter(ofDevice(burst));
  assert.equal(passedOf(ask(before, requesterOf('restart'), 5)), 5);
  await before.report();
  before.close();
  const after = openLimiter(ofDevice(burst));
  assert.equal(nameOf(after.decide(requesterOf('restart'), nowUs())), 'allowed');
  await after.report();
  assert.equal(intervalsToWait(after.decide(requesterOf('restart'), nowUs()), burst), 2);
});

test('the state of one who is silent vanishes after a minute, or when the allowance is whole again', async () => {
  for (const [windowS, ttlS] of [
    [1, 60],
    [HOUR_S, HOUR_S],
  ] as const) {
    const limits = openLimiter(ofDevice({ name: 'sustained', quota: 1, windowS }));
    const beforeMs = Date.now();
    limits.decide(requesterOf(`silent-${windowS}`), nowUs());
    await limits.report();
    const [key = ''] = await redis.keys(`tt:*:limit:silent-${windowS}`);
    const writtenMs = (await redis.pexpiretime(key)) - ttlS * 1000;
    assert.ok(writtenMs >= beforeMs && writtenMs <= Date.now(), `the TTL is not ${ttlS} s`);
  }
});

test('the limiter forgets one who is silent when the allowance is whole again, and nobody before', async (t: TestContext) => {
  t.mock.timers.enable({ apis: ['setInterval', 'Date'], now: Date.now() });
  const [short, long] = [[{ name: 'short', quota: 1, windowS: 1 }], [hourly('long', 1)]];
  const limits = openLimiter({ device: (deviceClass) => (deviceClass === 'mobile' ? short : long) });
  limits.start();
  limits.decide({ deviceId: 'i1', deviceClass: 'mobile', address: '203.0.113.5' }, nowUs());
  limits.decide({ deviceId: 'i2', deviceClass: 'fixed', address: '203.0.113.5' }, nowUs());
  assert.equal(limits.size, 3);
  await limits.report();
  t.mock.timers.tick(10_000);
  assert.equal(limits.size, 1);
  assert.equal(nameOf(limits.decide(requesterOf('i2'), nowUs())), 'long');
});

test('counting costs no write to the append-only file', async () => {
  const size = async (): Promise<string | undefined> =>
    /aof_current_size:(\d+)/.exec(await redis.info('persistence'))?.[1];
  await redis.set('something', 'to be written');
  const before = await size();
  assert.ok(Number(before) > 0);
  for (let i = 0; i < 20; i += 1) {
    const limits = openLimiter(ofDevice(hourly('burst', 5)));
    limits.decide(requesterOf('h1', '203.0.113.7'), nowUs());
    await limits.report();
  }
  assert.equal((await redis.keys('tt:*:limit:h1')).length, 1);
  assert.equal(await size(), before);
});

test('who uses little of an allowance is reported once a second, who uses much at once', async (t: TestContext) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const limits = openLimiter(ofDevice(hourly('burst', 100)));
  const reportedIn = async (reports: number, everyMs: number): Promise<number> => {
    let reported = 0;
    for (let report = 0; report < reports; report += 1) {
      await redis.del(...(await redis.keys('tt:*:limit:*')), 'none');
      ask(limits, requesterOf('modest'), 1);
      await limits.report();
      reported += (await redis.keys('tt:*:limit:modest')).length;
      t.mock.timers.tick(everyMs);
    }
    return reported;
  };
  assert.equal(await reportedIn(10, 250), 3);
  assert.equal(passedOf(ask(limits, requesterOf('modest'), 50)), 50);
  assert.equal(await reportedIn(10, 20), 10);
});

test('a lone process keeps light use to itself, and reports it once a second one has started', async () => {
  using clock = new ManualClock('Date.now');
  const resources = new ResourceStack(log);
  const startProcess = async (count: number): Promise<void> => {
    reportProcess(redis, 'ingest', { config: {}, log, resources });
    await eventually(async () => assert.equal((await readProcessReports(redis)).length, count));
  };
  const limits = openLimiter(ofDevice(hourly('burst', 100)));
  const isReported = async (deviceId: string, requests: number): Promise<boolean> => {
    ask(limits, requesterOf(deviceId), requests);
    clock.advance(1000);
    await limits.report();
    return (await redis.keys(`tt:*:limit:${deviceId}`)).length > 0;
  };
  try {
    await startProcess(1);
    assert.deepEqual([await isReported('light', 1), await isReported('heavy', 50)], [false, true]);
    await startProcess(2);
    assert.equal(await isReported('light', 1), true);
  } finally {
    await resources.close();
  }
});

test('a device that stays below its limit at each of four processes gets no more of them together', async () => {
  const limiters = Array.from({ length: 4 }, () => openLimiter(ofDevice({ name: 'burst', quota: 40, windowS: 2 })));
  using clock = new ManualClock('Date.now');
  const passedInFourSeconds = async (): Promise<number> => {
    let passed = 0;
    for (let ms = 0; ms < 4000; ms += 55) {
      for (const limits of limiters) passed += passedOf(ask(limits, requesterOf('balanced'), 1));
      await Promise.all(limiters.map((limits) => limits.report()));
      await elapse(clock, 'balanced', 55);
    }
    return passed;
  };
  await passedInFourSeconds();
  const startedMs = performance.now();
  const passed = await passedInFourSeconds();
  const seconds = 4 + (performance.now() - startedMs) / 1000;
  assert.ok(passed <= seconds * 20 + 40, `${passed} in ${seconds} s, with a limit of 20 per second`);
});

test('a refusal costs no call', async () => {
  const limits = openLimiter(ofDevice(hourly('burst', 1)));
  const calls = async (): Promise<string | undefined> =>
    /cmdstat_evalsha:calls=(\d+)/.exec(await redis.info('commandstats'))?.[1];
  ask(limits, requesterOf('j1'), 1);
  await limits.report();
  const before = await calls();
  assert.ok(Number(before) > 0);
  assert.equal(passedOf(ask(limits, requesterOf('j1'), 100)), 0);
  await limits.report();
  assert.equal(await calls(), before);
});

test('without Redis limits hold within the process', async () => {
  const away = openRedis({ url: server.url, name: 'test', mode: 'fail-fast' }, log);
  away.disconnect();
  const burst = hourly('burst', 3);
  const limits = openLimiter(ofDevice(burst), away);
  assert.deepEqual(ask(limits, requesterOf('g1', '203.0.113.9'), 2).map(nameOf), ['allowed', 'allowed']);
  await limits.report();
  const verdicts = ask(limits, requesterOf('g1', '203.0.113.9'), 3);
  assert.deepEqual(verdicts.map(nameOf), ['allowed', 'burst', 'burst']);
  await limits.report();
  assert.equal(intervalsToWait(limits.decide(requesterOf('g1'), nowUs()), burst), 1);
});

test('a Redis that hangs delays nobody, and hears of what passes again when it is back', async () => {
  const limits = openLimiter(ofDevice(hourly('burst', 500)));
  limits.start();
  server.pause();
  let reporting: Promise<void>;
  try {
    const requester = requesterOf('g2', '203.0.113.10');
    assert.equal(nameOf(limits.decide(requester, nowUs())), 'allowed');
    reporting = limits.report();
    for (let i = 0; i < 100; i += 1) {
      assert.equal(nameOf(limits.decide(requester, nowUs())), 'allowed');
      await turn();
    }
  } finally {
    server.resume();
  }
  await reporting;
  await eventually(async () => {
    ask(limits, requesterOf('g3'), 70);
    assert.equal((await redis.keys('tt:*:limit:g3')).length, 1);
  });
});
