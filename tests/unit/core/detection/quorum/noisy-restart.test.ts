import assert from 'node:assert/strict';
import { test } from 'node:test';
import { distanceM } from '../../../../../core/geo/position.ts';
import { sensorNoiseAt } from '../../../../../firmware-sim/ground-motion/noise.ts';
import { groundAccelerationAt } from '../../../../../firmware-sim/ground-motion/shaking.ts';
import { alertsOf, atKm, START_US, stationsAt, type Motion } from '../../../../support/simulated-stations.ts';

const EAST_KM = [0, 2, -2, -1, 1, -2, 2, 0.5, -1.3, 1];
const NORTH_KM = [0, 1, -1, 2, -2, 1, -1, 1.5, -0.6, 0.6];
const [DEAD, NOISY] = [3, 6];
const STATIONS = stationsAt(EAST_KM.map((east, index) => [east, NORTH_KM[index] ?? 0])).filter(
  ({ index }) => index !== DEAD,
);
const QUAKE = { ...atKm(12, -14), depthKm: 9, magnitude: 6, originMs: START_US / 1000 + 25_000, seed: 7 };
const SITES = new Map(STATIONS.map(({ index, position }) => [index, { index, position, sampleUs: 40_000 }]));

/** The versions of the alert for an earthquake 25 s after the stations have started. */
function alertWithNoise(seed: number) {
  const motions: Motion[] = [
    ({ index }, atS) => groundAccelerationAt(SITES.get(index)!, QUAKE, START_US + Math.round(atS * 1e6)),
    ({ index }, atS) => sensorNoiseAt(seed, index, Math.round(atS * 1e6), index === NOISY ? 0.15 : 0.002),
  ];
  return alertsOf({ stations: STATIONS, motions, untilS: 40 })[0] ?? [];
}

test('a noisy station that has just started does not keep an epicentre from being revised', () => {
  const alert = alertWithNoise(2);
  const [first, last] = [alert[0], alert.at(-1)].map((version) => version?.evidence.origin);
  assert.ok(first !== undefined && last !== undefined);
  assert.ok(
    last.error_m < 0.75 * first.error_m,
    `stated ${first.error_m} m at first, and ${last.error_m} m in the end`,
  );
  assert.ok(distanceM(last, QUAKE) < last.error_m);
});

test('every quiet station votes in the minute after its start, although its first samples understate its noise', () => {
  for (const seed of [7, 11, 13]) {
    const last = alertWithNoise(seed).at(-1);
    assert.ok(last);
    const voters = new Set(last.evidence.readings.map(({ device }) => device));
    const missing = STATIONS.filter(({ index, device }) => index !== NOISY && !voters.has(device));
    assert.deepEqual(missing, [], `seed ${seed}`);
    assert.ok(distanceM(last.position, QUAKE) < (last.evidence.origin?.error_m ?? NaN), `seed ${seed}`);
  }
});
