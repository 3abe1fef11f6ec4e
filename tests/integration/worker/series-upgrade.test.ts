import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { SERIES_POSITION_FIELD, SERIES_PREFIX } from '../../../contracts/redis/series-checkpoint.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { describeTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { untilAcknowledged, untilDetected } from '../../support/worker-progress.ts';
import { openWorkerStores, SHARD_COUNT } from '../../support/worker-stores.ts';

test('values that an earlier release has left stale or missing come from the database', async () => {
  await using stores = await openWorkerStores();
  const { redis } = stores;
  const registry = new Registry(stores.database);
  const devices = ['cooled', 'warmed'];
  await registry.registerDevices(devices.map((id) => deviceRegistration(id)));
  const keyOf = (device: string) => redisKeys.detect(shardOf(device, SHARD_COUNT));
  const send = async (values: readonly number[]) => {
    for (const [index, device] of devices.entries())
      await appendPack(redis, { device, readings: [numberReading('x', Date.now() * 1000, values[index]!)] });
    await untilDetected(redis);
  };
  const readSeriesFields = async (device: string) =>
    Object.entries(await redis.hgetall(keyOf(device))).filter(
      ([field]) => field === SERIES_POSITION_FIELD || field.startsWith(SERIES_PREFIX),
    );

  await using first = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  await send([14, 4]);
  const earlier = await Promise.all(devices.map(readSeriesFields));
  await send([4, 14]);
  await untilAcknowledged(redis);
  await first.running.stop(30_000);
  // As if release 0.5.0 had evaluated the second messages.
  for (const [index, device] of devices.entries()) await redis.hset(keyOf(device), Object.fromEntries(earlier[index]!));

  await registry.applyRules([thresholdRule()]);
  await using _second = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  await eventually(async () => assert.deepEqual(await describeTransitions(redis), ['raised warmed 1']));
});
