import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { PROBE_DEVICE_ID } from '../../../contracts/redis/probe-device.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { readSensorProblems, readSensorState } from '../../../control/fleet/devices/sensor-health.ts';
import { readDeviceStates } from '../../../control/system/health/read-device-states.ts';
import { OFFLINE_TEMPLATE } from '../../../core/detection/rules/offline-template.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { createIngestHeartbeat, readIngestUptime } from '../../../platform/redis/ingest-heartbeat.ts';
import { encodePack, metricName, numberReading, type DevicePack } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { createDetecting, projectDevice, projectRule, readTransitions } from '../../support/detecting.ts';
import { EVERY_SHARD } from '../../support/held.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

/** As if it had been admitted at that time. */
async function admit({ redis }: WorkerStores, atMs: number, pack: DevicePack): Promise<void> {
  const stream = redisKeys.readings(shardOf(pack.device, SHARD_COUNT));
  await redis.xadd(stream, `${atMs}-0`, ADMITTED_PACK_FIELD, encodePack({ ...pack, receivedUs: atMs * 1000 }));
}

/** A new worker evaluates the log from the checkpoint. */
async function detect(stores: WorkerStores): Promise<void> {
  await stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  const { loop } = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
  // One pass reads at most one batch from each shard, so repeat until no shard advances.
  const positions = (): string => JSON.stringify(loop.positions.toSorted((a, b) => a.shard - b.shard));
  let before: string;
  do {
    before = positions();
    await loop.pass(EVERY_SHARD);
  } while (positions() !== before);
  await loop.checkpoint();
}

test('a stuck sensor is reported and is no listener, until its values change again', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule({ emits: 'trigger', scope: { metrics: ['acc_x'] } }));
  await projectDevice(stores.redis, 'dev-1');
  const startMs = Date.now() - 50_000;
  const send = async (second: number, valueOf: (index: number) => number): Promise<void> => {
    const atMs = startMs + second * 1000;
    const readings = Array.from({ length: 20 }, (_, index) =>
      numberReading('acc_x', (atMs - 950 + index * 50) * 1000, valueOf(index)),
    );
    await admit(stores, atMs, { device: 'dev-1', readings });
  };
  const listenedUntilS = async (): Promise<number> => {
    const [json = '[]'] = await stores.redis.hvals(redisKeys.presence(shardOf('dev-1', SHARD_COUNT)));
    return (Number((JSON.parse(json) as unknown[])[4]) / 1000 - startMs) / 1000;
  };
  for (let second = 1; second <= 48; second += 1) await send(second, () => 0.5);
  await detect(stores);
  const problems = await readSensorProblems(stores.redis);
  assert.deepEqual([problems.get('dev-1')?.map(({ kind }) => kind), await listenedUntilS()], [['stuck'], 40]);
  await send(49, (index) => 0.5 + index / 1000);
  await detect(stores);
  assert.deepEqual([(await readSensorProblems(stores.redis)).size, await listenedUntilS()], [0, 49]);
});

test('skipped readings are counted by rule and reason, once, across workers', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule({ unit: 'Cel', scope: { metrics: ['x', 'y', 'state'] } }));
  await projectDevice(stores.redis, 'dev-1');
  const nowMs = Date.now() - 1000;
  const x = (beforeS: number) => numberReading('x', (nowMs - beforeS * 1000) * 1000, 1, 'Cel');
  const text = { metric: metricName('state'), timeUs: nowMs * 1000, value: 'ON' };
  await admit(stores, nowMs, { device: 'dev-1', readings: [x(0), numberReading('y', nowMs * 1000, 1, 'm'), text] });
  await detect(stores);
  await admit(stores, nowMs + 1, { device: 'dev-1', readings: [x(2), x(1), x(0)] });
  await detect(stores);
  const state = await readSensorState(stores.redis, 'dev-1');
  assert.deepEqual(state?.skipped.map(({ reason, metric, count }) => `${reason} ${metric} ${count}`).sort(), [
    'not_a_number state 1',
    'out_of_order x 2',
    'same_time x 1',
    'wrong_unit y 1',
  ]);
  assert.deepEqual(
    state.problems.map((problem) => problem.kind === 'skipped' && problem.reason),
    ['wrong_unit', 'not_a_number'],
  );
});

const silent = ruleSchema.parse({
  kind: 'absence',
  id: 'silent',
  version: 1,
  severity: 'Minor',
  headline: 'Silent',
  absent_s: 30,
  scope: { metrics: ['x'] },
});

/** A device that last sent 100 s ago. Returns the seconds after which it was reported as silent. */
async function silentAfterS(
  stores: WorkerStores,
  stage: (sentMs: number) => Promise<unknown>,
): Promise<readonly number[]> {
  await projectRule(stores.redis, silent);
  await projectDevice(stores.redis, 'dev-1');
  const sentMs = Date.now() - 100_000;
  await admit(stores, sentMs, { device: 'dev-1', readings: [numberReading('x', sentMs * 1000, 1)] });
  await stage(sentMs);
  await detect(stores);
  return (await readTransitions(stores.redis)).map(({ transition }) => (transition.at_us / 1000 - sentMs) / 1000);
}

test("the offline switch uses an operator's interval, and ignores retired devices and the platform's probe", async () => {
  await using stores = await openWorkerStores();
  const sentMs = Date.now() - 100_000;
  const devices = { fast: {}, unknown: {}, retired: { disabled: true, retired: true }, [PROBE_DEVICE_ID]: {} };
  const intervals = ['fast', 'retired', PROBE_DEVICE_ID].map((device) => [device, 20]);
  await stores.redis.set(redisKeys.reportIntervals, JSON.stringify(intervals));
  await projectRule(stores.redis, ruleSchema.parse({ ...OFFLINE_TEMPLATE.rules[0], version: 1, absent_s: 30 }));
  for (const [index, [device, fields]] of Object.entries(devices).entries()) {
    await projectDevice(stores.redis, device, fields);
    await admit(stores, sentMs + index, { device, readings: [numberReading('x', sentMs * 1000, 1)] });
  }
  await detect(stores);
  const raised = (await readTransitions(stores.redis)).map(({ transition }) => transition);
  assert.deepEqual(
    raised.map(({ subject, at_us: atUs, evidence }) => [subject, atUs / 1000 - sentMs, evidence.offline_since_us]),
    [['fast', 60_000, sentMs * 1000]],
  );
});

test('a device that was already dead when the rule was enabled raises its alert, dated from its last message', async () => {
  await using stores = await openWorkerStores();
  const sentMs = Date.now() - 100_000;
  const devices = {
    dead: { metrics: { x: null }, tags: ['cold'] },
    'other-metric': { metrics: { y: null }, tags: ['cold'] },
    'other-tag': { metrics: { x: null } },
    disabled: { metrics: { x: null }, tags: ['cold'], disabled: true },
  };
  for (const [index, [device, record]] of Object.entries(devices).entries()) {
    await projectDevice(stores.redis, device, record);
    await admit(stores, sentMs + index, { device, readings: [numberReading('x', sentMs * 1000, 1)] });
  }
  await detect(stores);
  await projectRule(stores.redis, ruleSchema.parse({ ...silent, scope: { metrics: ['x'], tags: ['cold'] } }));
  await detect(stores);
  const alerts = async () => (await readTransitions(stores.redis)).map(({ transition }) => transition);
  assert.deepEqual(await alerts(), [], 'the device gets absent_s to report');

  // Entries dated a minute ahead advance the log time of every shard.
  for (const [index, device] of Object.keys(devices).entries())
    await admit(stores, Date.now() + 60_000 + 10 * index, { device, readings: [numberReading('y', sentMs * 1000, 1)] });
  await detect(stores);
  const [alert, ...others] = await alerts();
  assert.deepEqual([alert?.kind, alert?.subject, others], ['raised', 'dead', []]);
  assert.equal(Math.round((alert?.at_us ?? 0) / 1000 - (alert?.evidence.measure ?? 0) * 1000), sentMs);
});

test('no device is silent while ingest is down, nor when it has just come back', async () => {
  await using stores = await openWorkerStores();
  const stop = (sentMs: number) => stores.redis.hset(redisKeys.ingestHeartbeat, 'last', sentMs + 5000);
  assert.deepEqual(await silentAfterS(stores, stop), []);
  await createIngestHeartbeat(stores.redis)();
  assert.equal((await readIngestUptime(stores.redis)).outages.length, 1);
  await detect(stores);
  assert.deepEqual(await readTransitions(stores.redis), []);
});

test('a device that stays silent after an outage is reported later by the length of the outage', async () => {
  await using stores = await openWorkerStores();
  const stage = (sentMs: number) =>
    stores.redis.hset(redisKeys.ingestHeartbeat, { last: Date.now(), outages: `${sentMs + 5000}-${sentMs + 65_000},` });
  assert.deepEqual(await silentAfterS(stores, stage), [90]);
});

test('a stale heartbeat does not suspend absence rules if messages arrived after it', async () => {
  await using stores = await openWorkerStores();
  const stage = (sentMs: number) => stores.redis.hset(redisKeys.ingestHeartbeat, 'last', sentMs - 3_600_000);
  assert.deepEqual(await silentAfterS(stores, stage), [30]);
});

test('a Test alert ends when its device becomes Actual, and the next reading raises a real one', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule({ status: 'Actual', duration_s: 5 }));
  const startMs = Date.now() - 20_000;
  const send = async (second: number, status: 'Test' | 'Actual'): Promise<void> => {
    await projectDevice(stores.redis, 'dev-1', { status });
    const atMs = startMs + second * 1000;
    await admit(stores, atMs, { device: 'dev-1', readings: [numberReading('x', atMs * 1000, 20)] });
    await detect(stores);
  };
  const alerts = async () =>
    (await readTransitions(stores.redis)).map(({ transition }) => `${transition.kind} ${transition.status}`);
  await send(0, 'Test');
  await send(17, 'Test');
  await send(18, 'Actual');
  const expected = ['raised Test', 'cancelled Test', 'raised Actual'];
  assert.deepEqual(await alerts(), expected);
  await send(19, 'Actual');
  assert.deepEqual(await alerts(), expected);
});

test('the worker records which metrics are booleans, and which have stopped', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule({ scope: { metrics: ['wet'] } }));
  await projectDevice(stores.redis, 'dev-1');
  const startMs = Date.now() - 210_000;
  for (let index = 0; index < 20; index += 1) {
    const atMs = startMs + index * 10_000;
    const wet = index < 15 ? [{ metric: metricName('wet'), timeUs: atMs * 1000, value: false }] : [];
    await admit(stores, atMs, { device: 'dev-1', readings: [numberReading('battery', atMs * 1000, 90), ...wet] });
    if (index === 14 || index === 19) await detect(stores);
  }
  const states = await readDeviceStates(stores.redis, new Map(), ['dev-1']);
  assert.deepEqual([...states.overdue], [['dev-1', [{ metric: 'wet', isPeriodic: true }]]]);
  assert.deepEqual([...states.switches], [['dev-1', ['wet']]]);
});
