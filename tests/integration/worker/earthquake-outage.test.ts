import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePastAlert } from '../../../contracts/redis/past-alert.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { wasCutShort } from '../../../core/place-warning/cut-short.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { createAssociating } from '../../support/associating.ts';
import { eventually } from '../../support/eventually.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import {
  alertsOf,
  atKm,
  earthquakeRules,
  packsOf,
  quakeAt,
  SPARSE_NETWORK,
  START_US,
} from '../../support/simulated-stations.ts';
import { append, detect, projectNetwork, readLive } from '../../support/worker-earthquakes.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

/** Catching up takes a worker several CPU seconds. */
const CATCH_UP_DEADLINE_MS = 180_000;
const ORIGIN_S = 22;
const UNTIL_S = 55;
const RECORDING = { stations: SPARSE_NETWORK, motions: [quakeAt(atKm(0, 0), 6.5, ORIGIN_S)], untilS: UNTIL_S };
const PACKS = packsOf(RECORDING);
/** The last version of the alert without an outage. */
const EXPECTED = alertsOf(RECORDING, earthquakeRules(), PACKS)[0]?.at(-1)?.evidence;

/** The shift of the recording after which it ended this many seconds ago. */
const shiftToEndAgoUs = (agoS: number): number => (Math.floor(Date.now() / 1000) - agoS - UNTIL_S - 2) * 1e6 - START_US;

const startAssociating = (stores: WorkerStores) =>
  createAssociating({ reader: stores.openRedis('test-associate'), redis: stores.redis });
const readPast = async ({ redis }: WorkerStores) =>
  (await redis.xrange(redisKeys.pastAlerts, '-', '+')).map(([, fields]) => parsePastAlert(fields)?.[1]);

/** A worker's ticks fall between other reports than the replay's, so it draws other samples of the posterior. */
function assertFullMagnitude(evidence: Evidence | undefined): void {
  const [magnitude = NaN, expected = NaN] = [evidence?.shaking?.magnitude, EXPECTED?.shaking?.magnitude];
  assert.ok(Math.abs(magnitude - expected) < 0.25, `M${magnitude}, and M${expected} without an outage`);
}

function assertAsWithoutOutage(evidence: Evidence | undefined, shiftUs: number): void {
  const votesOf = (given: Evidence | undefined, byUs: number) =>
    given?.readings.map(({ device, time_us: timeUs }) => [device, timeUs - byUs]);
  assertFullMagnitude(evidence);
  assert.equal(EXPECTED?.readings.length, SPARSE_NETWORK.length);
  assert.deepEqual(votesOf(evidence, shiftUs), votesOf(EXPECTED, 0));
  assert.ok(Math.abs((evidence?.origin?.time_us ?? 0) - shiftUs - (EXPECTED.origin?.time_us ?? 0)) < 0.5e6);
}

const SLOW_SHARD = shardOf('dev-0', SHARD_COUNT);

test('an earthquake that passed during an outage becomes a past alert, however unevenly the shards catch up', async () => {
  await using stores = await openWorkerStores();
  await projectNetwork(stores, SPARSE_NETWORK);
  const shiftUs = shiftToEndAgoUs(3600);
  await append(stores, shiftUs, PACKS);
  await detect(stores, (shard) => shard !== SLOW_SHARD);
  const first = startAssociating(stores);
  await first.pass(1);
  await first.checkpoint();
  assert.deepEqual(await readPast(stores), []);

  await detect(stores, (shard) => shard === SLOW_SHARD);
  const second = startAssociating(stores);
  await eventually(async () => {
    await second.pass(2);
    assert.equal((await readPast(stores)).length, 1);
  });
  assertAsWithoutOutage((await readPast(stores))[0]?.evidence, shiftUs);
  assert.deepEqual(await readLive(stores), []);
});

test('an earthquake whose waves are still travelling after an outage is one warning with the full magnitude', async () => {
  await using stores = await openWorkerStores();
  await projectNetwork(stores, SPARSE_NETWORK);
  const shiftUs = shiftToEndAgoUs(5);
  await append(stores, shiftUs, PACKS);
  await detect(stores);
  const associate = startAssociating(stores);
  await eventually(async () => {
    await associate.pass(1);
    assertAsWithoutOutage((await readLive(stores)).at(-1)?.evidence, shiftUs);
  });
  const [raised, ...later] = await readLive(stores);
  assertFullMagnitude(raised?.evidence);
  assert.ok(later.every(({ kind }) => kind === 'updated'));
  assert.deepEqual(await readPast(stores), []);
});

test('an alert ends as cut short if its stations lost their power while its estimate was growing', async () => {
  await using stores = await openWorkerStores();
  await projectNetwork(stores, SPARSE_NETWORK);
  const beforeFailure = PACKS.filter(({ arrivedUs }) => arrivedUs < START_US + (ORIGIN_S + 14) * 1e6);
  await append(stores, shiftToEndAgoUs(ORIGIN_S + 14 - UNTIL_S), beforeFailure);
  await detect(stores);
  const associate = startAssociating(stores);
  const { subject } = await eventually(async () => {
    await associate.pass(1);
    return (await readLive(stores))[0] ?? assert.fail('no alert');
  });
  // The worker's own timer follows the time of Redis, so the replay supplies the end.
  const end = alertsOf(RECORDING, earthquakeRules(), beforeFailure)[0]?.at(-1) ?? assert.fail();
  const rule = earthquakeRules().find((each) => each.kind === 'quorum') ?? assert.fail();
  using clock = new ManualClock('Date.now');
  clock.advance(60_000);
  const decision = { rule, transition: { ...end, subject } };
  await associate.publisher.publish({ lease: 'triggers', token: 1 }, [decision], `${Date.now()}-0`);
  const { kind, evidence } = (await readLive(stores)).at(-1) ?? assert.fail();
  assert.deepEqual([kind, wasCutShort(evidence.warning_history)], ['cleared', true]);
});

test('a live earthquake does not wait for a shard with a backlog, which later completes it and adds a past one', async () => {
  await using stores = await openWorkerStores();
  await projectNetwork(stores, SPARSE_NETWORK);
  const [pastUs, liveUs] = [shiftToEndAgoUs(3600), shiftToEndAgoUs(0)];
  await append(stores, pastUs, PACKS);
  await append(stores, liveUs, PACKS);
  await detect(stores, (shard) => shard !== SLOW_SHARD);
  const associate = startAssociating(stores);
  await eventually(async () => {
    await associate.pass(1);
    assert.equal((await readLive(stores))[0]?.kind, 'raised');
  });

  await detect(stores, (shard) => shard === SLOW_SHARD);
  await eventually(async () => {
    await associate.pass(1);
    assert.equal((await readLive(stores)).at(-1)?.evidence.measure, SPARSE_NETWORK.length);
    assert.notDeepEqual(await readPast(stores), []);
  });
  const [raised, ...later] = await readLive(stores);
  assert.ok((raised?.at_us ?? 0) > START_US + liveUs);
  assert.ok(later.every(({ kind, alert_id: id }) => kind === 'updated' && id === raised?.alert_id));
  const [past, ...others] = await readPast(stores);
  assertAsWithoutOutage(past?.evidence, pastUs);
  assert.deepEqual(others, []);
});

test('a worker that is started again records the earthquake that it missed, and warns nobody', async () => {
  await using stores = await openWorkerStores();
  const registry = new Registry(stores.database);
  await registry.registerDevices(
    SPARSE_NETWORK.map(({ device, position }) => deviceRegistration(device, { position })),
  );
  const version = await registry.applyRules(earthquakeRules());
  const shiftUs = shiftToEndAgoUs(600);
  const stopAt = (ORIGIN_S - 2) * SPARSE_NETWORK.length;
  {
    await using before = await startWorkerProcess(stores.server.url, stores.databaseUrl);
    await eventually(async () => assert.equal(await stores.redis.get(redisKeys.registryVersion), version));
    await append(stores, shiftUs, PACKS.slice(0, stopAt));
    await eventually(async () => assert.equal(await stores.redis.exists(redisKeys.presence(SLOW_SHARD)), 1));
    await before.running.stop(10_000);
  }
  await append(stores, shiftUs, PACKS.slice(stopAt));
  await using _after = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  await eventually(async () => {
    const { rows } = await stores.database.query('SELECT rule_id, state, past FROM alerts');
    assert.deepEqual(rows, [{ rule_id: 'earthquake', state: 'cleared', past: true }]);
  }, CATCH_UP_DEADLINE_MS);
  assertAsWithoutOutage((await readPast(stores))[0]?.evidence, shiftUs);
  assert.deepEqual(await readLive(stores), []);
});
