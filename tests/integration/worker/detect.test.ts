import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { publishedTransitionSchema } from '../../../contracts/alerts/alert-transition.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { RegistryVersionWatcher } from '../../../platform/redis/registry-version-watcher.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendEntry, appendPack } from '../../support/admitted-packs.ts';
import {
  createDetecting,
  describeTransitions,
  projectDevice,
  projectRule,
  readTransitions,
  rateRule,
  type Detecting,
} from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';
import { EVERY_SHARD, TOKEN } from '../../support/held.ts';

const LATE_US = 60_000_000;
const nowUs = (): number => Date.now() * 1000;

/** Aborted from this look at it on: in the middle of a pass, always at the same place. */
function stoppedAtLook(look: number): AbortSignal {
  const { signal } = new AbortController();
  let looks = 0;
  Object.defineProperty(signal, 'aborted', { get: () => (looks += 1) >= look });
  return signal;
}

function startDetecting(stores: WorkerStores): Detecting {
  return createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
}

test('a pass that is told to stop looks at nothing more, and the next one at all that is left', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1');
  const stopped = startDetecting(stores).loop;
  for (const [index, value] of [11, 4, 12].entries()) {
    await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', nowUs() + index, value)] });
  }
  await stopped.pass(EVERY_SHARD, AbortSignal.abort());
  await stopped.checkpoint();
  assert.deepEqual(await describeTransitions(stores.redis), []);
  await startDetecting(stores).loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1', 'cleared dev-1 2', 'raised dev-1 1']);
});

test('a pass that is stopped between two entries keeps what it knows up to there', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1');
  const shard = shardOf('dev-1', SHARD_COUNT);
  for (const [index, value] of [11, 12, 4, 13].entries()) {
    await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', nowUs() + index, value)] });
  }
  const stopped = startDetecting(stores).loop;
  await stopped.pass(new Map([[shard, TOKEN]]), stoppedAtLook(3));
  await stopped.checkpoint();
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']);
  await startDetecting(stores).loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1', 'cleared dev-1 2', 'raised dev-1 1']);
});

test('a pass that has used up its time leaves the other entries to the next passes', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1');
  for (const [index, value] of [11, 4, 12].entries()) {
    await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', nowUs() + index, value)] });
  }
  const { loop } = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis }, 0);
  const expected = ['raised dev-1 1', 'cleared dev-1 2', 'raised dev-1 1'];
  for (let passes = 1; passes <= expected.length; passes += 1) {
    await loop.pass(EVERY_SHARD);
    assert.deepEqual(await describeTransitions(stores.redis), expected.slice(0, passes));
  }
});

test('a pass that is stopped calls nobody silent whose entries it has not looked at', async () => {
  await using stores = await openWorkerStores();
  const { id, version, severity, status, headline } = thresholdRule({ id: 'silent' });
  const absence = { kind: 'absence', absent_s: 2, scope: { metrics: ['x'] }, id, version, severity, status, headline };
  await projectRule(stores.redis, ruleSchema.parse(absence));
  await projectDevice(stores.redis, 'dev-1');
  const { loop } = startDetecting(stores);
  const append = () => appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', nowUs(), 1)] });
  await append();
  await loop.pass(EVERY_SHARD);
  await append();
  await delay(4000);
  await loop.pass(EVERY_SHARD, AbortSignal.abort());
  assert.deepEqual(await describeTransitions(stores.redis), []);
  // It has been silent since, and the rule says so once all entries are looked at.
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']);
});

test('a reading beyond the limit raises an alert and one below the second limit clears it, as frames and in the stream', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1');
  const subscriber = stores.openSubscriber('test-subscriber');
  const frames: string[] = [];
  subscriber.on('message', (_channel, frame) => frames.push(frame));
  await subscriber.subscribe(redisChannels.alerts);
  const { loop } = startDetecting(stores);

  const startUs = nowUs();
  const values = [1, 10, 10.5, 20, 7, 5.1, 5, 4];
  for (const [index, value] of values.entries()) {
    await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', startUs + index, value)] });
  }
  // A pass gives each shard a limited time.
  const logged = await eventually(async () => {
    await loop.pass(EVERY_SHARD);
    const read = await readTransitions(stores.redis);
    assert.equal(read.length, 2);
    return read;
  });
  const [raised, cleared] = logged.map(({ transition }) => transition);
  assert.deepEqual([raised?.kind, raised?.version, raised?.at_us], ['raised', 1, startUs + 2]);
  assert.deepEqual([cleared?.kind, cleared?.version, cleared?.at_us], ['cleared', 2, startUs + 6]);
  assert.equal(raised?.alert_id, cleared?.alert_id);
  assert.deepEqual(raised?.position, { lat: 47.5, lon: 19.04 });
  assert.deepEqual(raised.zones, ['budapest']);
  assert.equal(raised.status, 'Test');
  assert.deepEqual(raised.evidence, {
    rule_version: 1,
    limit: 10,
    since_us: startUs + 2,
    side: 'above',
    peak: { metric: 'x', value: 10.5, time_us: startUs + 2 },
    readings: [{ device: 'dev-1', metric: 'x', time_us: startUs + 2, value: 10.5 }],
  });
  await eventually(() => assert.equal(frames.length, 2));
  assert.deepEqual(
    frames.map((frame) => publishedTransitionSchema.parse(JSON.parse(frame))),
    logged.map(({ cursor, transition }, index) => ({
      type: 'alert',
      cursor,
      previous: logged[index - 1]?.cursor ?? '0-0',
      ...transition,
    })),
  );
});

test('a fast rise raises an alert that says how fast, of which two readings, and a slow one clears it', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, rateRule());
  await projectDevice(stores.redis, 'dev-1');
  const { loop } = startDetecting(stores);
  const startUs = nowUs() - 1_000_000;
  const samples = [
    [0, 1],
    [50_000, 1.5],
    [100_000, 1.8],
    [200_000, 3.3],
    [300_000, 3.6],
  ] as const;
  for (const [afterUs, value] of samples) {
    await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', startUs + afterUs, value)] });
  }
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1', 'cleared dev-1 2']);
  const [raised] = await readTransitions(stores.redis);
  assert.deepEqual(raised?.transition.rule_kind, 'rate');
  assert.deepEqual(raised.transition.evidence, {
    rule_version: 1,
    limit: 10,
    measure: (3.3 - 1.8) / 0.1,
    since_us: startUs + 200_000,
    side: 'above',
    peak: { metric: 'x', value: (3.3 - 1.8) / 0.1, time_us: startUs + 200_000 },
    readings: [
      { device: 'dev-1', metric: 'x', time_us: startUs + 100_000, value: 1.8 },
      { device: 'dev-1', metric: 'x', time_us: startUs + 200_000, value: 3.3 },
    ],
  });
});

test('a rule that this version cannot read keeps no other from being evaluated', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await stores.redis.hset(redisKeys.rules, 'of-later', JSON.stringify({ ...thresholdRule(), kind: 'of-later' }));
  await projectDevice(stores.redis, 'dev-1');
  const { loop } = startDetecting(stores);
  await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', nowUs(), 99)] });
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']);
});

test('a device without a position, in no zone, raises alerts too', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1', { position: null, zones: [] });
  await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', nowUs(), 11)] });
  await startDetecting(stores).loop.pass(EVERY_SHARD);
  const [logged] = await readTransitions(stores.redis);
  assert.equal(logged?.transition.position, null);
});

test('late readings and readings older than the newest raise nothing, and what was live when it came does', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1');
  await projectDevice(stores.redis, 'dev-2');
  const startUs = nowUs();
  await appendPack(stores.redis, {
    device: 'dev-1',
    readings: [numberReading('x', startUs - LATE_US - 1_000_000, 99), numberReading('x', startUs, 1)],
  });
  await appendPack(stores.redis, {
    device: 'dev-1',
    readings: [numberReading('x', startUs - 1, 99), numberReading('x', startUs, 99)],
  });
  await appendPack(stores.redis, {
    device: 'dev-2',
    readings: [numberReading('x', startUs - LATE_US - 1, 99)],
    receivedUs: startUs - LATE_US,
  });
  const { loop } = startDetecting(stores);
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-2 1']);
  await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', startUs + 1, 99)] });
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-2 1', 'raised dev-1 1']);
});

test('a door that stays open raises its alert when it has been open for long enough, though nothing more comes', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule({ duration_s: 1 }));
  await projectDevice(stores.redis, 'dev-1');
  const { loop } = startDetecting(stores);
  const openUs = nowUs();
  await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', openUs, 11)] });
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), []);
  await eventually(async () => {
    await loop.pass(EVERY_SHARD);
    assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']);
  });
  const [raised] = await readTransitions(stores.redis);
  assert.equal(raised?.transition.at_us, openUs + 1_000_000);
  assert.deepEqual(raised.transition.evidence.readings, [{ device: 'dev-1', metric: 'x', time_us: openUs, value: 11 }]);
});

test('new limits apply to the value that a sensor last sent, and their duration counts from the change', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule({ id: 'old', limit: 20 }));
  const sentUs = nowUs();
  for (const [device, values] of Object.entries({ warm: [11], cold: [1], recovered: [11, 7] })) {
    await projectDevice(stores.redis, device);
    for (const [index, value] of values.entries())
      await appendPack(stores.redis, { device, readings: [numberReading('x', sentUs + index, value)] });
  }
  const { loop, view } = startDetecting(stores);
  await loop.pass(EVERY_SHARD);
  const changedUs = nowUs();
  await projectRule(stores.redis, thresholdRule({ duration_s: 0.1, or_below: { limit: 2, clear_limit: 3 } }));
  view.clear();
  await eventually(async () => {
    await loop.pass(EVERY_SHARD);
    assert.deepEqual((await describeTransitions(stores.redis)).toSorted(), ['raised cold 1', 'raised warm 1']);
  });
  const { at_us: atUs, evidence } = (await readTransitions(stores.redis)).find(
    ({ transition }) => transition.subject === 'warm',
  )!.transition;
  assert.ok(atUs > changedUs);
  assert.deepEqual(evidence.readings, [{ device: 'warm', metric: 'x', time_us: sentUs, value: 11 }]);

  await appendPack(stores.redis, { device: 'warm', readings: [numberReading('x', nowUs(), 4)] });
  await loop.pass(EVERY_SHARD);
  assert.deepEqual((await describeTransitions(stores.redis)).slice(2), ['cleared warm 2']);
});

test('what is raised about a device is taken back when it is disabled, though nothing more comes', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1');
  const { loop, view } = startDetecting(stores);
  await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', nowUs(), 11)] });
  await loop.pass(EVERY_SHARD);
  await projectDevice(stores.redis, 'dev-1', { disabled: true });
  view.clear();
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1', 'cancelled dev-1 2']);
});

test('while the projection of the registry is lost, alerts stay and readings wait for it', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1');
  const { loop, view } = startDetecting(stores);
  await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', nowUs(), 11)] });
  await loop.pass(EVERY_SHARD);
  await stores.redis.del(redisKeys.devices, redisKeys.registryVersion);
  view.clear();
  await assert.rejects(loop.pass(EVERY_SHARD), /not projected yet/);
  await appendPack(stores.redis, { device: 'dev-2', readings: [numberReading('x', nowUs(), 11)] });
  await assert.rejects(loop.pass(EVERY_SHARD), /not projected yet/);
  for (const device of ['dev-1', 'dev-2']) await projectDevice(stores.redis, device);
  view.clear();
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1', 'raised dev-2 1']);
});

test('within a pack readings are evaluated by their times, whatever their order', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  await projectDevice(stores.redis, 'dev-1');
  const startUs = nowUs();
  await appendPack(stores.redis, {
    device: 'dev-1',
    readings: [numberReading('x', startUs, 1), numberReading('x', startUs - 1, 1), numberReading('x', startUs - 2, 99)],
  });
  const { loop } = startDetecting(stores);
  await loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1', 'cleared dev-1 2']);
});

test('text, booleans, sums, unreadable entries and unknown devices are passed over', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule({ scope: { metrics: ['x', 'constructor'] } }));
  await projectDevice(stores.redis, 'dev-1');
  const startUs = nowUs();
  await appendEntry(stores.redis, shardOf('dev-1', SHARD_COUNT), 'not a pack');
  await appendPack(stores.redis, { device: 'stranger', readings: [numberReading('x', startUs, 99)] });
  await appendPack(stores.redis, {
    device: 'dev-1',
    readings: [
      { metric: metricName('x'), timeUs: startUs, value: '99' },
      { metric: metricName('x'), timeUs: startUs + 1, value: true },
      { metric: metricName('x'), timeUs: startUs + 2, sum: 99 },
      numberReading('constructor', startUs + 3, 99),
    ],
  });
  await startDetecting(stores).loop.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']);
});

test('a changed rule, a changed device and a new device take effect while detection runs', async () => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule({ limit: 100, clear_limit: 50 }));
  await projectDevice(stores.redis, 'dev-1', { zones: [] });
  const { loop, view } = startDetecting(stores);
  const subscriber = stores.openSubscriber('test-subscriber');
  const watch = new RegistryVersionWatcher({
    redis: stores.redis,
    subscriber,
    onChange: () => view.clear(),
    log: stores.log,
  });
  await watch.start();
  let timeUs = nowUs();
  const send = async (device: string, value: number): Promise<readonly string[]> => {
    await appendPack(stores.redis, { device, readings: [numberReading('x', (timeUs += 1), value)] });
    await loop.pass(EVERY_SHARD);
    return await describeTransitions(stores.redis);
  };
  const announce = async (version: string): Promise<void> => {
    await stores.redis.set(redisKeys.registryVersion, version);
    await stores.redis.publish(redisChannels.registryChanged, version);
  };
  try {
    assert.deepEqual(await send('dev-1', 20), []);
    await projectRule(stores.redis, thresholdRule({ version: 2 }));
    await announce('2');
    await eventually(async () => assert.deepEqual(await send('dev-1', 20), ['raised dev-1 1']));
    assert.equal((await readTransitions(stores.redis))[0]?.transition.evidence.rule_version, 2);

    await projectRule(stores.redis, thresholdRule({ version: 3, scope: { metrics: ['x'], zones: ['coast'] } }));
    await projectDevice(stores.redis, 'dev-2', { zones: ['inland'] });
    await projectDevice(stores.redis, 'dev-3', { zones: ['inland', 'coast'] });
    await announce('3');
    const rescoped = ['cancelled dev-1 2', 'raised dev-3 1'];
    await eventually(async () => assert.deepEqual((await send('dev-3', 20)).slice(1).sort(), rescoped));
    assert.deepEqual((await send('dev-2', 20)).slice(3), []);
    // A rule that was announced by nobody: the next look at the version finds it.
    await projectRule(stores.redis, thresholdRule({ version: 4 }));
    await stores.redis.set(redisKeys.registryVersion, '4');
    const widened = ['raised dev-1 1', 'raised dev-2 1'];
    await eventually(async () => assert.deepEqual((await send('dev-2', 20)).slice(3).sort(), widened));
  } finally {
    watch.close();
  }
});

test('after a change of the registry rules wait for Redis a few times, not once for each device', async (t) => {
  await using stores = await openWorkerStores();
  await projectRule(stores.redis, thresholdRule());
  const devices = Array.from({ length: 200 }, (_, index) => `dev-${index}`);
  // The first is not registered, and the last raises.
  await Promise.all(devices.slice(1).map((device) => projectDevice(stores.redis, device)));
  const { loop, view } = startDetecting(stores);
  await Promise.all(
    devices.map((device, index) =>
      appendPack(stores.redis, { device, readings: [numberReading('x', nowUs(), index % 199 === 0 ? 11 : 1)] }),
    ),
  );
  const sent = t.mock.method(stores.redis, 'sendCommand');
  view.clear();
  await eventually(async () => {
    await loop.pass(EVERY_SHARD);
    assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-199 1']);
  });
  await loop.untilWritten();
  const questions = sent.mock.calls.filter((call) => call.arguments[0].args[0] === redisKeys.devices).length;
  assert.ok(questions > 0 && questions <= 12, `${questions} questions`);
});
