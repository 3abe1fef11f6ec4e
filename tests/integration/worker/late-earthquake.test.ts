import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePastAlert } from '../../../contracts/redis/past-alert.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { ReplayPack } from '../../../core/detection/engine/detection-replay.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { DetectionRegistryCache } from '../../../services/worker/detect/registry-cache.ts';
import { LateEarthquakeLoop } from '../../../services/worker/late-earthquakes/late-earthquake-loop.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { appendBackdatedPack } from '../../support/admitted-packs.ts';
import { countTriggers, createAssociating } from '../../support/associating.ts';
import { createTransition } from '../../support/create-transition.ts';
import { createDetecting, readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { EVERY_SHARD } from '../../support/held.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { createPersistGroups, createPersisting, persistAll } from '../../support/persisting.ts';
import { createProjector, projectNow } from '../../support/projecting.ts';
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
  type Motion,
} from '../../support/simulated-stations.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

/** The search takes CPU seconds, and a worker gives it half of its time. */
const SEARCH_DEADLINE_MS = 180_000;
const RECORDING = { stations: SPARSE_NETWORK, motions: [quakeAt(atKm(0, 0), 6.5, 22)], untilS: 50 };
const PACKS = packsOf(RECORDING);
const packsFrom = (...indexes: number[]) =>
  PACKS.filter(({ device }) => indexes.some((index) => device === `dev-${index}`));

/** A network whose recording began two hours ago. */
async function openNetwork(stores: WorkerStores, owner?: string) {
  const { redis, database, log } = stores;
  const registry = new Registry(database);
  await registry.registerDevices(
    SPARSE_NETWORK.map(({ device, position }) => deviceRegistration(device, { position, ...(owner && { owner }) })),
  );
  await registry.applyRules(earthquakeRules());
  await projectNow(stores, createProjector(stores));
  await createPersistGroups(redis);
  const shiftUs = (Math.floor(Date.now() / 1000) - 7200) * 1e6 - START_US;
  const detection = createDetecting({ reader: stores.openRedis('test-detect'), redis }).loop;
  const persisting = createPersisting(stores).loop;
  const { publisher } = createAssociating({ reader: redis, redis });
  const shards = [...EVERY_SHARD.keys()];
  const late = new LateEarthquakeLoop({
    redis,
    database,
    shards,
    publisher,
    registry: new DetectionRegistryCache(redis, log),
  });
  let receivedUs = shiftUs + START_US + 3600e6;

  /** Logs a backlog five minutes after the last one. */
  async function append(packs: readonly ReplayPack[]): Promise<void> {
    receivedUs += 300e6;
    await Promise.all(
      packs.map(({ device, readings }) =>
        appendBackdatedPack(redis, {
          device,
          receivedUs: (receivedUs += 1000),
          readings: readings.map(({ metric, timeUs, value }) => numberReading(metric, timeUs + shiftUs, value)),
        }),
      ),
    );
  }

  /** Returns all past alerts once the backlog has been searched. */
  async function upload(packs: readonly ReplayPack[]) {
    await append(packs);
    await eventually(async () => {
      await detection.pass(EVERY_SHARD);
      for (const { shard, position } of detection.positions)
        assert.deepEqual(await redis.xrange(redisKeys.readings(shard), `(${position}`, '+', 'COUNT', 1), []);
    });
    await persistAll(persisting, redis);
    const countQueued = () => redis.exists(shards.map(redisKeys.lateMinutes));
    assert.notEqual(await countQueued(), 0);
    {
      // The search pauses for as long as it has worked.
      using _clock = new ManualClock('performance.now');
      for (let passes = 0; passes < 5; passes += 1) await late.pass();
    }
    assert.deepEqual([await countQueued(), await countTriggers(redis), await readTransitions(redis)], [0, 0, []]);
    return (await redis.xrange(redisKeys.pastAlerts, '-', '+')).map(([, fields]) => parsePastAlert(fields)?.[1]);
  }
  return { append, upload, shiftUs };
}

test('backlogs that arrive minutes apart become one past alert, and nothing live', async () => {
  await using stores = await openWorkerStores();
  const { upload } = await openNetwork(stores);
  assert.deepEqual(await upload(packsFrom(0)), []);
  const past = await upload(packsFrom(1, 2, 3));
  assert.deepEqual(
    past.map((alert) => alert?.evidence.measure),
    [4],
  );
  const live = alertsOf(RECORDING, earthquakeRules(), packsFrom(0, 1, 2, 3))[0]?.at(-1);
  assert.ok(
    Math.abs((past[0]?.evidence.shaking?.magnitude ?? NaN) - (live?.evidence.shaking?.magnitude ?? NaN)) < 0.25,
  );
  assert.deepEqual(await upload(packsFrom(4, 5)), past);
});

test('a worker stores the past alert of a backlog', async () => {
  await using stores = await openWorkerStores();
  const { append } = await openNetwork(stores);
  await append(packsFrom(0, 1, 2));
  await using _worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  await eventually(async () => {
    const { rows } = await stores.database.query('SELECT rule_id, state, past FROM alerts');
    assert.deepEqual(rows, [{ rule_id: 'earthquake', state: 'cleared', past: true }]);
  }, SEARCH_DEADLINE_MS);
});

test('late stations add no alert to an earthquake that had a live one', async () => {
  await using stores = await openWorkerStores();
  const { upload, shiftUs } = await openNetwork(stores);
  const live = alertsOf(RECORDING, earthquakeRules(), packsFrom(0, 1, 2))[0]?.at(-1);
  assert.ok(live);
  const readings = live.evidence.readings.map((vote) => ({ ...vote, time_us: vote.time_us + shiftUs }));
  const transition = {
    ...createTransition('raised', { rule: 'earthquake', alert: 1, version: 1, atUs: live.atUs + shiftUs }),
    rule_kind: 'quorum',
    position: live.position,
    evidence: { rule_version: 1, readings },
  };
  await new AlertStore(stores.database).store([{ cursor: '1-0', transition }]);
  assert.deepEqual(await upload(packsFrom(3, 4, 5)), []);
});

test('late stations of one owner are one vote', async () => {
  await using stores = await openWorkerStores();
  const { upload } = await openNetwork(stores, 'forger');
  assert.deepEqual(await upload(packsFrom(0, 1, 2, 3)), []);
});

test('stations that kept triggering alone earlier in their backlog are in quarantine', async () => {
  await using stores = await openWorkerStores();
  const { upload } = await openNetwork(stores);
  const rattle: Motion = (_station, s) => [s > 24 && s % 12 < 1 ? 0.05 * Math.sin(25 * s) : 0, 0, 0];
  const faults = SPARSE_NETWORK.slice(0, 2).flatMap((station) =>
    packsOf({
      stations: [station],
      motions: [rattle],
      untilS: 105,
      startUs: START_US - (550 - 150 * station.index) * 1e6,
    }),
  );
  assert.deepEqual(await upload([...faults, ...packsFrom(0, 1, 2)]), []);
});

test('two groups of stations that find one earthquake after a worker outage give one past alert', async () => {
  await using stores = await openWorkerStores();
  const { publisher } = createAssociating({ reader: stores.redis, redis: stores.redis });
  const rule = earthquakeRules().find((each) => each.kind === 'quorum');
  for (const [subject, packs] of Object.entries({ near: packsFrom(0, 1, 2), far: packsFrom(3, 4, 5) })) {
    const transition = alertsOf(RECORDING, earthquakeRules(), packs)[0]?.at(-1);
    assert.ok(rule && transition);
    await publisher.publishPast([{ rule, transition: { ...transition, subject } }]);
  }
  assert.equal(await stores.redis.xlen(redisKeys.pastAlerts), 1);
});
