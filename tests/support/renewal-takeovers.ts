/** Takes renewed shaking through workers that hand over to each other, with nothing but their checkpoints. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { peakIntensity } from '../../core/seismology/estimate-shaking.ts';
import { numberReading } from '../../testbed/readings/packs.ts';
import { appendPack } from './admitted-packs.ts';
import { createAssociating } from './associating.ts';
import { createDetecting, readTransitions } from './detecting.ts';
import { EVERY_SHARD, TOKEN } from './held.ts';
import { RENEWED_UNTIL_S, renewedShaking, SECOND_PEAK_S, TOWN } from './renewed-shaking.ts';
import { packsOf } from './simulated-stations.ts';
import { projectNetwork } from './worker-earthquakes.ts';
import { openWorkerStores } from './worker-stores.ts';

type Connections = Parameters<typeof createDetecting>[0];

const createWorker = (connections: Connections) => ({
  detection: createDetecting(connections).loop,
  association: createAssociating(connections),
});

const STEP_S = 2;

/**
 * @param takeovers even seconds. The shaking is weakest at about 30 s, and is announced again as IV by 40 s.
 * @returns the renewal's highest intensity
 */
export async function assertOneRenewal(t: TestContext, takeovers: readonly number[]): Promise<number> {
  const startUs = (Math.floor(Date.now() / 1000) - RENEWED_UNTIL_S) * 1e6;
  await using stores = await openWorkerStores();
  await projectNetwork(stores, TOWN);
  const connections = { redis: stores.redis, reader: stores.openRedis('test-worker') };
  return await assertRenewalContinues(t, connections, { startUs, fromS: 0, takeovers });
}

interface Course {
  readonly startUs: number;
  /** Earlier seconds are already in the checkpoints. */
  readonly fromS: number;
  readonly takeovers: readonly number[];
}

export async function assertRenewalContinues(
  t: TestContext,
  connections: Connections,
  course: Course,
): Promise<number> {
  await play(t, connections, course);
  const transitions = (await readTransitions(connections.redis)).map(({ transition }) => transition);
  const [mainshock, renewal, ...others] = transitions.filter(({ kind }) => kind !== 'updated');
  assert.deepEqual([mainshock?.kind, renewal?.kind, others.length], ['raised', 'raised', 0]);
  assert.ok((renewal?.decided_us ?? Infinity) < course.startUs + SECOND_PEAK_S * 1e6);
  const versions = transitions.filter(({ alert_id: id }) => id === renewal?.alert_id).map(({ evidence }) => evidence);
  for (const { origin, shaking } of versions) assert.deepEqual([shaking?.magnitude, origin], [undefined, undefined]);
  return peakIntensity(versions.at(-1)?.shaking?.warned ?? []);
}

async function play(t: TestContext, connections: Connections, { startUs, fromS, takeovers }: Course): Promise<void> {
  const { redis } = connections;
  const packs = packsOf(renewedShaking(startUs)).slice(fromS * TOWN.length);
  // Estimates are paced by the worker's clock, so it follows the recording.
  t.mock.timers.enable({ apis: ['Date'], now: startUs / 1000 + (fromS + 1) * 1000 });
  let worker = createWorker(connections);
  for (let second = fromS; second < RENEWED_UNTIL_S; second += STEP_S) {
    if (takeovers.includes(second)) worker = createWorker(connections);
    t.mock.timers.tick(STEP_S * 1000);
    for (const { device, arrivedUs, readings } of packs.splice(0, STEP_S * TOWN.length)) {
      const numbers = readings.map(({ metric, timeUs, value }) => numberReading(metric, timeUs, value));
      await appendPack(redis, { device, createdUs: arrivedUs, readings: numbers });
    }
    await worker.detection.pass(EVERY_SHARD);
    await worker.detection.checkpoint();
    if ((await redis.xlen(redisKeys.triggers)) === 0) continue;
    await worker.association.pass(TOKEN);
    await worker.association.checkpoint();
  }
}
