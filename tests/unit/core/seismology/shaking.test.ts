import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LocalPlaneProjection } from '../../../../core/geo/local-plane.ts';
import { cuaHeaton, peakAccelerationMS2, peakVelocityMS } from '../../../../core/seismology/attenuation.ts';
import { expectedIntensity, intensityRadiusM } from '../../../../core/seismology/intensity.ts';
import { intensityClassRadiusM, shakingAt } from '../../../../core/seismology/shaking.ts';
import { shakingOfMagnitude, shakingOfSites } from '../../../support/shaking.ts';

const EPICENTRE = { lat: 16, lon: -98 };
const origin = { ...EPICENTRE, depth_m: 20_000, time_us: 1_700_000_000e6 };
const north = (km: number) => new LocalPlaneProjection(EPICENTRE).toPosition({ x: 0, y: km * 1000 });

function assertWithin(actual: number | undefined, expected: number, tolerance: number): void {
  assert.ok(Math.abs((actual ?? NaN) - expected) <= tolerance, `${actual} is not ${expected} ± ${tolerance}`);
}

test('the equations reproduce independently computed values', () => {
  // Magnitude, slant distance in km; P and S displacement in cm, acceleration in gal, velocity in cm/s, MMI.
  for (const [magnitude, slantKm, ...expected] of [
    [5, 30, 0.00726, 0.0464, 21.7, 0.871, 3.85],
    [7, 100, 0.0866, 0.734, 37.3, 5.92, 5.33],
  ] as const) {
    const distanceM = Math.sqrt(slantKm ** 2 - 20 ** 2) * 1000;
    const displacements = (['pDisplacement', 'sDisplacement'] as const).map((peak) =>
      cuaHeaton(peak, magnitude, slantKm * 1000),
    );
    const peaks = [...displacements, peakAccelerationMS2(magnitude, distanceM), peakVelocityMS(magnitude, distanceM)];
    const actual = [...peaks.map((peak) => peak * 100), expectedIntensity(magnitude, distanceM)];
    for (const [index, value] of expected.entries()) assertWithin(actual[index], value, value / 100);
  }
});

test('the warned radius grows with magnitude, and a small earthquake has none', () => {
  for (const [magnitude, km] of [
    [5, 79],
    [6, 202],
    [7, 521],
  ] as const) {
    assertWithin(intensityRadiusM(magnitude, 3), km * 1000, 3000);
  }
  assert.equal(intensityRadiusM(3, 3), undefined);
});

test('interpolating the published rings agrees with the model', () => {
  for (let magnitude = 3.5; magnitude <= 8.5; magnitude += 0.5) {
    const shaking = shakingOfMagnitude(EPICENTRE, magnitude);
    for (const km of [0, 5, 15, 30, 60, 100, 200, 350, 600]) {
      assertWithin(shakingAt({ origin, shaking }, north(km))?.intensity, expectedIntensity(magnitude, km * 1000), 0.25);
    }
  }
});

test('a place stays warned when the estimate falls, and knows when the S wave arrives', () => {
  const shaking = shakingOfMagnitude(EPICENTRE, 5, shakingOfMagnitude(EPICENTRE, 7));
  const local = shakingAt({ origin, shaking }, north(370));
  assert.ok(local !== undefined && local.intensity < 2 && local.warnedIntensity > 3);
  assertWithin(local.arrivalUs, origin.time_us + 100e6, 0.5e6);
  assertWithin(shaking.source && intensityClassRadiusM(shaking.source, 3), 79_000, 3000);
});

test('without an origin, shaking is expected around the sites only, and at no particular time', () => {
  const shaking = shakingOfSites([EPICENTRE], 4.5);
  assert.deepEqual(shakingAt({ shaking }, north(20)), { intensity: 4.5, warnedIntensity: 4.5, arrivalUs: undefined });
  assert.equal(shakingAt({ shaking }, north(40))?.intensity, 1);
  assert.equal(shakingAt({ origin }, north(20)), undefined);
});
