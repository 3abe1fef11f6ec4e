import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ADMITTED_PACK_FIELD, serialiseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { jobDetailsSchema } from '../../../contracts/api/jobs.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import type { Quake } from '../../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import { ACCELERATION_METRICS } from '../../../firmware-sim/pack.ts';
import { compressIntoChunks } from '../../../core/telemetry/chunk/pack-columns.ts';
import { encodePack, numberReading, type DevicePack } from '../../../testbed/readings/packs.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { associateBacklog, createAssociating } from '../../support/associating.ts';
import { createDetecting, readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { EVERY_SHARD } from '../../support/held.ts';
import { createPersistGroups, createPersisting, persistAll } from '../../support/persisting.ts';
import { createProjector, projectNow } from '../../support/projecting.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openApi } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { shippedRules } from '../../support/shipped-rules.ts';
import { SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

const SAMPLES_PER_S = 25;
/** Quiet data before the origin time. A station that has only just started misses the P wave and gives no magnitude. */
const QUIET_S = 8;
const RECORDED_S = QUIET_S + 18;
const OFFSETS = [
  [0.1, 0.05],
  [-0.15, 0.1],
  [0.05, -0.2],
  [-0.1, -0.22],
] as const;

/** Stations of one class around their own earthquake, and what they send in each second. */
function simulateNetwork(deviceClass: 'fixed' | 'mobile', stations: number, lon: number, startUs: number) {
  const quake: Quake = { originMs: startUs / 1000 + QUIET_S * 1000, lat: 0, lon, depthKm: 10, magnitude: 6.2, seed: 1 };
  const sampleUs = 1e6 / SAMPLES_PER_S;
  const sites = OFFSETS.slice(0, stations).map(([north, east], index) => ({
    device: `at-${lon}-${index}`,
    index,
    sampleUs,
    position: { lat: north, lon: lon + east },
  }));
  const packsOf = (second: number): DevicePack[] =>
    sites.map((site) => ({
      device: site.device,
      receivedUs: startUs + (second + 1) * 1e6 + site.index * 1000,
      readings: Array.from(
        { length: SAMPLES_PER_S },
        (_, sample) => startUs + second * 1e6 + sample * sampleUs,
      ).flatMap((timeUs) =>
        groundAccelerationAt(site, quake, timeUs).map((value, axis) =>
          numberReading(ACCELERATION_METRICS[axis] ?? '', timeUs, value),
        ),
      ),
    }));
  return {
    devices: sites.map(({ device, position }) => deviceRegistration(device, { class: deviceClass, position })),
    packsOf,
  };
}

async function appendAsReceived({ redis }: WorkerStores, pack: DevicePack): Promise<void> {
  const key = redisKeys.readings(shardOf(pack.device, SHARD_COUNT));
  const receivedMs = Math.floor((pack.receivedUs ?? 0) / 1000);
  // Every third second is stored as rows, the others as chunks.
  const json =
    Math.floor(receivedMs / 1000) % 3 === 0
      ? encodePack(pack)
      : serialiseAdmittedPack(compressIntoChunks(packOf(pack)));
  await redis.xadd(key, `${receivedMs}-*`, ADMITTED_PACK_FIELD, json);
}

test('a backtest finds the earthquakes and magnitudes that live detection did, and none from mobile devices', async (t) => {
  await using api = await openApi();
  const { stores } = api;
  const { trigger, quorum } = shippedRules();
  const startUs = (Math.floor(Date.now() / 1000) - RECORDED_S - 1) * 1e6;
  // A pair is too few for a quorum of onsets: only strong motion at fixed devices raises its alert.
  const networks = [
    simulateNetwork('fixed', 4, 10, startUs),
    simulateNetwork('fixed', 2, 50, startUs),
    simulateNetwork('mobile', 2, 90, startUs),
  ];
  const registry = new Registry(stores.database);
  await registry.registerDevices(networks.flatMap(({ devices }) => devices));
  await registry.applyRules([trigger, quorum]);
  await stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  await projectNow(stores, createProjector(stores));
  await createPersistGroups(stores.redis);

  const { loop } = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
  const associating = createAssociating({ reader: stores.openRedis('test-associate'), redis: stores.redis });
  // Estimates are paced by the worker's clock, so it follows the recording.
  t.mock.timers.enable({ apis: ['Date'], now: startUs / 1000 + 100 });
  for (let second = 0; second < RECORDED_S; second += 1) {
    t.mock.timers.tick(1000);
    const packs = networks.flatMap(({ packsOf }) => packsOf(second));
    // Estimates depend on the order of reports. A backtest reads them as received, and so does a pass for each message.
    for (const pack of packs.sort((a, b) => (a.receivedUs ?? 0) - (b.receivedUs ?? 0))) {
      await appendAsReceived(stores, pack);
      await loop.pass(EVERY_SHARD);
    }
    await associating.pass(1);
  }
  t.mock.timers.reset();
  await loop.checkpoint();
  await associateBacklog(associating, stores.redis);
  await persistAll(createPersisting(stores).loop, stores.redis);

  await using _jobs = await runJobs(api);
  const token = await api.signInAs({ handle: 'dora', role: 'admin' });
  const { version: _version, ...rule } = quorum;
  const started = await api.ask('POST', '/v1/rules/backtests', { token, body: { rule } });
  const { result } = await eventually(async () => {
    const job = jobDetailsSchema.parse(
      (await api.ask('GET', `/v1/jobs/${String(started.body['id'])}`, { token })).body,
    );
    assert.equal(job.state, 'done');
    return job;
  });
  assert.ok(result?.kind === 'rule-backtest');
  assert.deepEqual([result.count, result.count_in_force], [2, 2]);
  const live = (await readTransitions(stores.redis)).map(({ transition }) => transition);
  const newest = [...new Map(live.map((transition) => [transition.alert_id, transition])).values()];
  // Live, shards deliver one second's messages in another order, so the last published estimate may be one report older.
  const byMagnitude = (a: { magnitude?: number | undefined }, b: typeof a) => (a.magnitude ?? 0) - (b.magnitude ?? 0);
  const published = newest
    .map(({ severity, evidence }) => ({ severity, magnitude: evidence.shaking?.magnitude }))
    .sort(byMagnitude);
  const found = result.told.toSorted(byMagnitude);
  assert.deepEqual(
    found.map(({ severity }) => severity),
    published.map(({ severity }) => severity),
  );
  for (const [index, { magnitude = 0 }] of found.entries())
    assert.ok(Math.abs(magnitude - (published[index]?.magnitude ?? 0)) < 0.15);
  assert.ok(result.told.some(({ magnitude = NaN }) => Math.abs(magnitude - 6.2) < 0.7));
});
