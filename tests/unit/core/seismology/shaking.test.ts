import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LocalPlaneProjection } from '../../../../core/geo/local-plane.ts';
import { cuaHeaton, rockAccelerationMS2 } from '../../../../core/seismology/attenuation.ts';
import { expectedIntensity, intensityRadiusM } from '../../../../core/seismology/intensity.ts';
import { predictFootprints } from '../../../../core/seismology/predict-shaking.ts';
import { regionalIntensity } from '../../../../core/seismology/severity-intensity.ts';
import { intensityAt, intensityClassRadiusM, shakingAt } from '../../../../core/seismology/shaking.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';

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
    const peaks = [
      ...displacements,
      rockAccelerationMS2(magnitude, slantKm * 1000),
      cuaHeaton('sVelocity', magnitude, slantKm * 1000),
    ];
    const actual = [...peaks.map((peak) => peak * 100), regionalIntensity(magnitude, distanceM, 0)];
    for (const [index, value] of expected.entries()) assertWithin(actual[index], value, value / 100);
  }
});

test('the rings of a posterior follow the fitted equations, also within 10 km of a shallow source', () => {
  const source = { x: 0, y: 0, depthM: 14_000, timeS: 0, magnitude: 4.5, east: 1, north: 0, aheadM: 0, behindM: 0 };
  const posterior = { centre: EPICENTRE, timeUs: 0, sources: [source], points: [], gain: 1 };
  const footprints = predictFootprints(posterior, EPICENTRE, []);
  // Computed independently from Cua and Heaton's acceleration on soil, with 3 km for the depth.
  for (const [km, intensity] of [
    [0, 6.87],
    [7, 5.03],
    [14, 3.99],
    [38, 3.0],
  ] as const) {
    assertWithin(intensityAt(footprints, north(km)), intensity, 0.1);
  }
});

test('the warned radius grows with magnitude, and a small earthquake has none', () => {
  for (const [magnitude, km] of [
    [5, 62],
    [6, 202],
    [7, 521],
  ] as const) {
    assertWithin(intensityRadiusM(magnitude, 3), km * 1000, 3000);
  }
  assert.equal(intensityRadiusM(2, 3), undefined);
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
  assertWithin(shaking.source && intensityClassRadiusM(shaking.source, 3), 62_000, 3000);
});

test('without an origin, shaking is expected around the sites only, and at no particular time', () => {
  const shaking = shakingOfSites([EPICENTRE], 4.5);
  assert.deepEqual(shakingAt({ shaking }, north(20)), { intensity: 4.5, warnedIntensity: 4.5, arrivalUs: undefined });
  assert.equal(shakingAt({ shaking }, north(40))?.intensity, 1);
  assert.equal(shakingAt({ origin }, north(20)), undefined);
});
