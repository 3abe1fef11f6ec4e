import assert from 'node:assert/strict';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { appendBackdatedPack } from '../admitted-packs.ts';
import { eventually } from '../eventually.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { atKm, earthquakeRules, packsOf, quakeAt, SPARSE_NETWORK, START_US } from '../simulated-stations.ts';
import { startWorkerProcess } from '../worker-process.ts';
import type { Scene } from './open-scene.ts';

const ORIGIN_S = 22;
const UNTIL_S = 55;

/**
 * The six stations of `SPARSE_NETWORK`, just after an M6.5 that a real worker has detected and stored. Its alert is an
 * exercise, is active, and has its preliminary evidence.
 */
export const SHAKEN_TOWN: Scene = {
  name: 'shaken town',
  build: async ({ database, databaseUrl, redis, server }) => {
    const packs = packsOf({ stations: SPARSE_NETWORK, motions: [quakeAt(atKm(0, 0), 6.5, ORIGIN_S)], untilS: UNTIL_S });
    const registry = new Registry(database);
    await registry.registerDevices(
      SPARSE_NETWORK.map(({ device, position }) => deviceRegistration(device, { position })),
    );
    // The stations stay online in copies that are made minutes later.
    await database.query('UPDATE devices SET report_interval_s = 3600');
    const version = await registry.applyRules(
      earthquakeRules().map((rule) =>
        rule.kind === 'quorum' ? { ...rule, status: 'Exercise', clear_after_s: 600 } : rule,
      ),
    );
    await using worker = await startWorkerProcess(server.url, databaseUrl);
    await eventually(async () => assert.equal(await redis.get(redisKeys.registryVersion), version));
    const shiftUs = (Math.floor(Date.now() / 1000) - UNTIL_S - 2) * 1e6 - START_US;
    await Promise.all(
      packs.map(({ device, arrivedUs, readings }) =>
        appendBackdatedPack(redis, {
          device,
          receivedUs: arrivedUs + shiftUs,
          readings: readings.map(({ metric, timeUs, value }) => numberReading(metric, timeUs + shiftUs, value)),
        }),
      ),
    );
    await eventually(async () => {
      const { rows } = await database.query('SELECT state, evidence FROM alerts');
      assert.deepEqual(rows, [{ state: 'active', evidence: 'begun' }]);
    }, 60_000);
    await worker.running.stop(10_000);
    // Lets tests append transitions as the first worker of an installation would.
    await redis.del(redisKeys.alertFence);
  },
};
