import assert from 'node:assert/strict';
import { test } from 'node:test';
import { distanceM } from '../../../../../core/geo/position.ts';
import { sensorNoiseAt } from '../../../../../firmware-sim/ground-motion/noise.ts';
import { groundAccelerationAt } from '../../../../../firmware-sim/ground-motion/shaking.ts';
import { alertsOf, atKm, START_US, stationsAt, type Motion } from '../../../../support/simulated-stations.ts';

const EAST_KM = [0, 2, -2, -1, 1, -2, 2, 0.5, -1.3, 1];
const NORTH_KM = [0, 1, -1, 2, -2, 1, -1, 1.5, -0.6, 0.6];
const [DEAD, NOISY] = [3, 6];

test('a noisy station that has just started does not keep an epicentre from being revised', () => {
  const all = stationsAt(EAST_KM.map((east, index) => [east, NORTH_KM[index] ?? 0]));
  const quake = { ...atKm(12, -14), depthKm: 9, magnitude: 6, originMs: START_US / 1000 + 25_000, seed: 7 };
  const motions: Motion[] = [
    ({ index, position }, atS) =>
      groundAccelerationAt({ index, position, sampleUs: 40_000 }, quake, START_US + Math.round(atS * 1e6)),
    ({ index }, atS) => sensorNoiseAt(2, index, Math.round(atS * 1e6), index === NOISY ? 0.15 : 0.002),
  ];
  const [alert = []] = alertsOf({ stations: all.filter(({ index }) => index !== DEAD), motions, untilS: 40 });
  const [firstM = NaN, lastM = NaN] = [alert[0], alert.at(-1)].map((each) => each && distanceM(each.position, quake));
  assert.ok(lastM < 0.75 * firstM, `${firstM} m off at first, and ${lastM} m in the end`);
});
