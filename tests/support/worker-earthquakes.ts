/** Takes a simulated earthquake through a worker's loops, one step at a time. */
import assert from 'node:assert/strict';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { ReplayPack } from '../../core/detection/engine/detection-replay.ts';
import { numberReading } from '../../testbed/readings/packs.ts';
import { appendBackdatedPack } from './admitted-packs.ts';
import { createDetecting, projectDevice, projectRule, readTransitions } from './detecting.ts';
import { eventually } from './eventually.ts';
import { EVERY_SHARD } from './held.ts';
import { earthquakeRules, type Station } from './simulated-stations.ts';
import type { WorkerStores } from './worker-stores.ts';

export async function projectNetwork({ redis }: WorkerStores, stations: readonly Station[]): Promise<void> {
  for (const rule of earthquakeRules()) await projectRule(redis, rule);
  for (const { device, position } of stations)
    await projectDevice(redis, device, { position: { ...position, alt_m: null } });
}

export async function append({ redis }: WorkerStores, shiftUs: number, packs: readonly ReplayPack[]): Promise<void> {
  await Promise.all(
    packs.map(({ device, arrivedUs, readings }) =>
      appendBackdatedPack(redis, {
        device,
        receivedUs: arrivedUs + shiftUs,
        readings: readings.map(({ metric, timeUs, value }) => numberReading(metric, timeUs + shiftUs, value)),
      }),
    ),
  );
}

/** Evaluates these shards to their end, as one worker. */
export async function detect(stores: WorkerStores, isOwned: (shard: number) => boolean = () => true): Promise<void> {
  const { loop } = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
  const shards = new Map([...EVERY_SHARD].filter(([shard]) => isOwned(shard)));
  await eventually(async () => {
    await loop.pass(shards);
    for (const { shard, position } of loop.positions)
      assert.deepEqual(await stores.redis.xrange(redisKeys.readings(shard), `(${position}`, '+', 'COUNT', 1), []);
  });
  await loop.checkpoint();
}

export const readLive = async ({ redis }: WorkerStores) =>
  (await readTransitions(redis)).map(({ transition }) => transition);
