import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { toNumericReadings } from '../../../contracts/redis/pack-readings.ts';
import { isLateReading } from '../../../core/telemetry/reading.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { GatewayClock } from '../../../services/gateway/clock.ts';
import { BinaryStates } from '../../../services/gateway/forward/binary-states.ts';
import { Forwarder } from '../../../services/gateway/forward/forwarder.ts';
import { Uplink } from '../../../services/gateway/forward/uplink.ts';
import { DiskQueue } from '../../../services/gateway/queue/disk-queue.ts';
import type { QueueEntry, Series } from '../../../services/gateway/queue/entry.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestPlatform } from '../../support/ingest-platform.ts';
import type { ServiceSettings } from '../../support/process.ts';
import { startIngestHere } from '../../support/running-ingest.ts';

/** A forwarder for one device, before a real ingest. It sends only while `until` waits. */
async function openForwarder(
  settings: ServiceSettings = {},
  clock = new GatewayClock(),
  otherUrls: readonly string[] = [],
) {
  const platform = await openIngestPlatform(settings);
  const device = await platform.addDevice();
  const link = await standBefore(`http://127.0.0.1:${platform.port}`);
  const directory = await mkdtemp(join(tmpdir(), 'telltale-forwarder-'));
  const discarded: string[] = [];
  const done = () => Promise.resolve();
  const unexpected = () => assert.fail('the queue lost readings');
  const queue = new DiskQueue({
    directory,
    maxBytes: 1e7,
    nowUs: () => clock.nowUs(),
    checkpoint: done,
    onLoss: unexpected,
    onDamage: unexpected,
  });
  const uplink = new Uplink({
    ingestUrl: () => link.url,
    otherUrls,
    clock,
    saveClock: done,
    log: createLogger('test', 'silent'),
  });
  const credential = { name: `${device.id}/1`, key: device.keys[0]!.privateKey, apiKey: device.apiKey.text };
  const forwarder = new Forwarder({
    queue,
    uplink,
    clock,
    binaryStates: new BinaryStates(),
    credentialOf: () => credential,
    isAdopted: (id) => id === device.id,
    canVote: (metric) => metric === 'vibration',
    isCatchingUp: () => false,
    onSent: () => undefined,
    onDiscard: (reason, readings) => discarded.push(`${readings} ${reason}`),
  });
  return {
    platform,
    device,
    clock,
    discarded,
    uplink,
    forwarder,
    link: link.server,
    submit: (series: readonly Series[], flags: Partial<QueueEntry> = {}) =>
      forwarder.submit({ device: device.id, series, ...flags }),
    untilQueued: (readings: number) =>
      eventually(() => {
        uplink.tick();
        forwarder.tick();
        assert.equal(queue.readings, readings);
      }),
    admitted: async () =>
      (await platform.admitted(device)).flatMap((pack) =>
        toNumericReadings(pack).map((reading) => ({
          ...reading,
          isLate: isLateReading(reading.timeUs, { createdUs: pack.created_us, receivedUs: pack.received_us }),
        })),
      ),
    [Symbol.asyncDispose]: async () => {
      uplink.close();
      await forwarder.close();
      await queue.close();
      await link.server[Symbol.asyncDispose]();
      await platform[Symbol.asyncDispose]();
      await rm(directory, { recursive: true });
    },
  };
}

const reading = (n: string, v: number | boolean, ageS = 0, u: string | null = null): Series => ({
  n,
  u,
  v,
  t: Date.now() * 1000 - ageS * 1e6,
});

test('values that ingest rejects cost no others', async () => {
  await using gateway = await openForwarder({ TELLTALE_INGEST_MAX_READING_AGE_S: '3600' });
  await gateway.platform.registry.addMetric(gateway.device, 1, 'level', 'm');
  gateway.submit([reading('a', 1), reading('level', 2, 0, 'V'), reading('b', 3), reading('b', 4, 7200)]);
  gateway.submit([reading('c', 5), reading('c', 6, 8 * 86_400), reading('bad name', 7)]);
  gateway.submit([reading('a', 8, 100)], { device: 'retired' });
  await gateway.untilQueued(0);
  assert.deepEqual((await gateway.admitted()).map(({ value }) => value).sort(), [1, 3, 5]);
  assert.deepEqual(gateway.discarded.sort(), ['1 expired', '1 not_adopted', '1 rejected', '1 rejected', '1 rejected']);
});

test('a metric without a unit continues when its sensor gains one, and another quantity is reported until it ends', async () => {
  await using gateway = await openForwarder();
  await gateway.platform.registry.addMetric(gateway.device, 1, 'pressure', null);
  await gateway.platform.registry.addMetric(gateway.device, 2, 'level', 'm');
  gateway.submit([{ ...reading('pressure', 101_300, 2, 'Pa'), r: 1013 }, reading('level', 2, 2, 'V')]);
  await gateway.untilQueued(0);
  const [rejected, ...others] = gateway.forwarder.rejectedValues;
  assert.deepEqual([rejected?.metric, rejected?.ongoing, others], ['level', true, []]);
  assert.match(rejected?.reason ?? '', /stored in m but was sent in V.*correct-unit/);
  gateway.submit([reading('level', 3, 0, 'm')]);
  await gateway.untilQueued(0);
  assert.deepEqual(
    (await gateway.admitted()).map(({ value }) => value),
    [1013, 3],
  );
  assert.equal(gateway.forwarder.rejectedValues.length, 0);
  gateway.submit([reading('pressure', 3, 0, 'V')]);
  await gateway.untilQueued(0);
  assert.equal(gateway.forwarder.rejectedValues[0]?.metric, 'pressure', 'volts are no pressure');
});

test('live readings and restated alarms go first, and nothing that could vote is sent before it is late', async () => {
  await using gateway = await openForwarder();
  gateway.submit([reading('smoke', false, 900), reading('smoke', true, 600), reading('vibration', true, 600)]);
  gateway.submit([reading('vibration', 2, 60.5)], { held: true });
  gateway.submit([reading('vibration', 3)], { held: true });
  gateway.submit([reading('level', 4)]);
  await gateway.untilQueued(1);
  assert.deepEqual(
    (await gateway.admitted()).map(({ metric, value, isLate }) => `${isLate ? 'late' : 'live'} ${metric} ${value}`),
    ['live level 4', 'live smoke 1', 'late smoke 0', 'late smoke 1', 'late vibration 1', 'late vibration 2'],
  );
});

test('a backlog that exceeds the quota is delivered completely', async () => {
  await using gateway = await openForwarder({ TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '2' });
  for (let index = 0; index < 5000; index += 1) gateway.submit([reading('level', index, 9000 - index)]);
  await gateway.untilQueued(0);
  assert.equal(new Set((await gateway.admitted()).map(({ value }) => value)).size, 5000);
});

test('readings that were stamped by a wrong clock get their true time', async () => {
  const realNow = Date.now.bind(Date);
  Date.now = () => realNow() - 400 * 86_400_000;
  const clock = new GatewayClock();
  const stampUs = clock.stampUs();
  // As when NTP steps the system clock.
  Date.now = realNow;
  const trueUs = Date.now() * 1000;
  await using gateway = await openForwarder({}, clock);
  gateway.submit([{ n: 'level', u: null, t: stampUs, v: 1 }], { run: clock.run });
  await gateway.untilQueued(0);
  const [admitted] = await gateway.admitted();
  assert.ok(Math.abs((admitted?.timeUs ?? 0) - trueUs) < 60e6, `stored at ${admitted?.timeUs}, not ${trueUs}`);
});

test('a connection that died silently is replaced', async () => {
  await using gateway = await openForwarder();
  gateway.submit([reading('smoke', false, 1)]);
  await gateway.untilQueued(0);
  gateway.link.strand();
  gateway.submit([reading('smoke', true)]);
  await gateway.untilQueued(0);
  assert.deepEqual(
    (await gateway.admitted()).map(({ value }) => value),
    [0, 1],
  );
});

test('with several addresses, readings leave a frozen, a cut-off and a dead ingest', async (t) => {
  const otherUrls: string[] = [];
  await using gateway = await openForwarder({}, undefined, otherUrls);
  const first = gateway.uplink.url;
  const redis = await standBefore(gateway.platform.stores.server.url);
  await using redisLink = redis.server;
  await using other = await startIngestHere(redis.url);
  const second = `http://127.0.0.1:${other.port}`;
  const dead = await standBefore(second);
  await dead.server[Symbol.asyncDispose]();
  otherUrls.push(dead.url, second);
  const send = async (value: number, url: string) => {
    const startedMs = performance.now();
    gateway.submit([reading('level', value, 4 - value)]);
    await gateway.untilQueued(0);
    t.diagnostic(`reading ${value}: ${Math.round(performance.now() - startedMs)} ms`);
    assert.equal(gateway.uplink.url, url);
  };
  await send(1, first);

  gateway.link.cutOff = true;
  await send(2, second);
  gateway.link.drop();
  gateway.link.cutOff = false;

  // Without Redis, ingest still tells the time, but responds to readings with 503.
  redisLink.cutOff = true;
  redisLink.drop();
  await send(3, first);
  redisLink.cutOff = false;

  gateway.link.answersUntilBreak = 0;
  await send(4, second);
  assert.deepEqual(new Set((await gateway.admitted()).map(({ value }) => value)), new Set([1, 2, 3, 4]));
});
