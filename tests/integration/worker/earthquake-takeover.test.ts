import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { ReplayPack } from '../../../core/detection/engine/detection-replay.ts';
import { shakingAt } from '../../../core/seismology/shaking.ts';
import { peakIntensity } from '../../../core/seismology/estimate-shaking.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { createAssociating } from '../../support/associating.ts';
import { createDetecting, projectDevice, projectRule, readTransitions } from '../../support/detecting.ts';
import { EVERY_SHARD } from '../../support/held.ts';
import {
  alertsOf,
  atKm,
  earthquakeRules,
  packsOf,
  quakeAt,
  SPARSE_NETWORK,
  stationsAt,
} from '../../support/simulated-stations.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const ORIGIN_S = 6;
const UNTIL_S = 26;

/** 0.3.0 drops the fields that it does not know. */
function asPreviousRelease(checkpoint: Record<string, string>): Record<string, string> {
  const known = (key: string, value: unknown) =>
    ['posterior', 'staleness', 'unresponsive', 'peakUs'].includes(key) ? undefined : value;
  return Object.fromEntries(
    Object.entries(checkpoint).map(([field, json]) => [
      field,
      field.startsWith('state:') ? JSON.stringify(JSON.parse(json), known) : json,
    ]),
  );
}

for (const [method, stations] of [
  ['onsets', SPARSE_NETWORK.slice(0, 4)],
  [
    'strong motion',
    stationsAt([
      [0, 30],
      [30, 10],
    ]),
  ],
] as const) {
  test(`an earthquake found by ${method} is the backtest's one alert when a worker of either release takes over every other second`, async (t) => {
    await using stores = await openWorkerStores();
    for (const rule of earthquakeRules()) await projectRule(stores.redis, rule);
    for (const { device, position } of stations)
      await projectDevice(stores.redis, device, { position: { ...position, alt_m: null } });
    const [detectReader, associateReader] = [stores.openRedis('test-detect'), stores.openRedis('test-associate')];
    const startUs = (Math.floor(Date.now() / 1000) - UNTIL_S) * 1e6;
    // Estimates are paced by the worker's clock, so it follows the recording.
    t.mock.timers.enable({ apis: ['Date'], now: startUs / 1000 });
    const recording = { stations, startUs, motions: [quakeAt(atKm(0, 0), 6.5, ORIGIN_S, startUs)], untilS: UNTIL_S };
    const packs = packsOf(recording);
    const append = ({ device, arrivedUs, readings }: ReplayPack) =>
      appendPack(stores.redis, {
        device,
        createdUs: arrivedUs,
        readings: readings.map(({ metric, timeUs, value }) => numberReading(metric, timeUs, value)),
      });
    const { loop } = createDetecting({ reader: detectReader, redis: stores.redis });

    let saved: Record<string, string> = {};
    for (let second = 0; second < UNTIL_S; second += 2) {
      t.mock.timers.tick(2000);
      for (const pack of packs.slice(second * stations.length, (second + 2) * stations.length)) await append(pack);
      await loop.pass(EVERY_SHARD);
      // Each associator dies before its checkpoint is written, so the next one replays its work.
      const associate = createAssociating({ reader: associateReader, redis: stores.redis });
      if ((await stores.redis.xlen(redisKeys.triggers)) === 0) continue;
      await associate.pass(second + 1);
      const reached = await stores.redis.hgetall(redisKeys.associate);
      if (second % 4 === 0) saved = second % 8 === 0 ? asPreviousRelease(reached) : reached;
      else
        await stores.redis
          .multi()
          .del(redisKeys.associate)
          .hset(redisKeys.associate, { position: '0', ...saved })
          .exec();
    }

    const live = (await readTransitions(stores.redis)).map(({ transition }) => transition);
    assert.equal(new Set(live.map(({ alert_id: id }) => id)).size, 1);
    assert.ok(live.every(({ kind }) => kind !== 'cancelled'));
    const [backtest = [], ...others] = alertsOf(recording, earthquakeRules(), packs);
    assert.deepEqual(others, []);
    const [last, expected] = [live.at(-1), backtest.at(-1)];
    const [peak = NaN, expectedPeak = NaN] = [last, expected].map((one) =>
      peakIntensity(one?.evidence.shaking?.warned ?? []),
    );
    assert.ok(Math.abs(peak - expectedPeak) < 0.5, `intensity ${peak}, and ${expectedPeak} in the backtest`);
    assert.ok(Math.abs((last?.evidence.shaking?.magnitude ?? 0) - (expected?.evidence.shaking?.magnitude ?? 0)) <= 0.3);
    for (const km of [30, 100, 200]) {
      const classes = live.map(({ evidence }) => Math.floor(shakingAt(evidence, atKm(0, km))?.warnedIntensity ?? 1));
      assert.deepEqual(
        classes,
        classes.toSorted((a, b) => a - b),
      );
    }
  });
}
