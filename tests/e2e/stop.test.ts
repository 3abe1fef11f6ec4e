import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ruleSchema } from '../../core/detection/rules/rule.ts';
import type { DeliveryCounters } from '../../firmware-sim/report/tally.ts';
import { connectSubscriber } from '../support/alert-subscriber.ts';
import { assertNothingUnusual } from '../support/assert-nothing-unusual.ts';
import { shakenDeviceRule } from '../support/detecting.ts';
import { eventually } from '../support/eventually.ts';
import { LiveFleet } from '../support/live-fleet.ts';
import { startPlatform, type Stopped, type TestPlatform } from '../support/platform.ts';
import { encodeHead, openConnection } from '../../testbed/protocol/raw-http.ts';
import { assertNoReplyLost } from '../support/simulated-fleet.ts';

const SERVICE_RESTART = 1012;
const EVERY_TREMOR = ruleSchema.parse({
  kind: 'threshold',
  id: 'every-tremor',
  version: 1,
  scope: { metrics: ['acc_x', 'acc_y', 'acc_z'] },
  severity: 'Minor',
  status: 'Test',
  headline: 'A tremor',
  when: 'beyond',
  limit: 0.005,
  clear_limit: 0.005,
});

let platform: TestPlatform;
let fleet: LiveFleet;
before(async () => {
  platform = await startPlatform();
  fleet = await LiveFleet.open(platform);
});
after(async () => {
  await fleet[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

/** Exit code 0 also means in time: a service that misses its drain deadline exits with 1. */
function assertStoppedInOrder(name: string, { status, lines }: Stopped): void {
  assert.deepEqual(status, { code: 0, signal: null }, lines.join('\n'));
  assertNothingUnusual(name, lines);
}

/** A device that is about to connect may be refused; one that is connected has to be answered. */
async function isUnderFullLoad(): Promise<void> {
  await eventually(async () => assert.equal(await platform.metric('ingest', 'ingest_connections'), fleet.size));
  await fleet.accepts(50);
}

async function inFlight(atLeast: number): Promise<void> {
  await eventually(async () => {
    assert.ok((await platform.metric('ingest', 'ingest_in_flight_requests')) >= atLeast, 'too few are under way');
  });
}

function assertEveryReply({ packsAlreadyDelivered, retriesByReason: sentAgainByReason }: DeliveryCounters): void {
  assertNoReplyLost(packsAlreadyDelivered, Object.fromEntries(sentAgainByReason));
}

test('ingest answers what it was sent before SIGTERM, also when the log is slow', async () => {
  fleet.measure();
  await isUnderFullLoad();

  platform.redis.pause();
  await inFlight(10);
  const stopping = platform.stop('ingest');
  await eventually(() => assert.match(platform.service('ingest').running.lastLines().join('\n'), /"stopping"/));
  platform.redis.resume();
  assertStoppedInOrder('ingest', await stopping);
  await platform.start('ingest');
  await fleet.accepts(50);
  assertEveryReply(await fleet.rest());
  await fleet.assertStoredOnce();
});

test('no request is lost in repeated restarts of ingest under load', async () => {
  fleet.measure();
  for (let restart = 0; restart < 2; restart += 1) {
    await isUnderFullLoad();
    assertStoppedInOrder('ingest', await platform.stop('ingest'));
    await platform.start('ingest');
  }
  await fleet.accepts(50);
  assertEveryReply(await fleet.rest());
  await fleet.assertStoredOnce();
});

test('the worker ends in order with batches under way, and the next one goes on where it stopped', async () => {
  await platform.register((registry) => registry.applyRules([shakenDeviceRule()]));
  fleet.measure('quake');
  for (let restart = 0; restart < 2; restart += 1) {
    await fleet.accepts(100);
    assertStoppedInOrder('worker', await platform.stop('worker'));
    await fleet.accepts(50);
    await platform.start('worker');
  }
  const { retriesByReason: sentAgainByReason } = await fleet.rest();
  await fleet.assertStoredOnce();
  assert.deepEqual(sentAgainByReason, new Map());
  assert.equal(await platform.metric('worker', 'persist_known_rows_total'), 0, 'a stored batch was not acknowledged');
});

test('the broadcaster tells every subscriber that it restarts, in the middle of a burst of alerts', async () => {
  await platform.register((registry) => registry.applyRules([EVERY_TREMOR]));
  const subscribers = await Promise.all(
    Array.from({ length: 20 }, () => connectSubscriber(platform.alertsUrl, platform.createAlertToken)),
  );
  fleet.measure();
  await eventually(() =>
    assert.ok(
      subscribers.every(({ frames }) => frames.length > 200),
      'too few alerts',
    ),
  );

  assertStoppedInOrder('broadcaster', await platform.stop('broadcaster'));
  for (const { closed } of subscribers) assert.equal(await closed, SERVICE_RESTART);
  const [first] = subscribers;
  for (const { cursors } of subscribers) assert.deepEqual(cursors, first?.cursors);
  await fleet.rest();
  await fleet.assertStoredOnce();
});

test('a sender that never finishes its request does not keep ingest from ending in order', async () => {
  using connection = await openConnection(Number(new URL(platform.ingestUrl).port));
  const fields = [
    ['Host', 'x'],
    ['Content-Type', 'application/senml+json'],
    ['Content-Length', '100'],
  ] as const;
  await connection.write(encodeHead({ method: 'POST', target: '/v1/telemetry', fields, body: new Uint8Array() }));
  await connection.write(Buffer.from('[{"bn":'));
  await inFlight(1);
  assertStoppedInOrder('ingest', await platform.stop('ingest'));
  await connection.untilEnded();
});
