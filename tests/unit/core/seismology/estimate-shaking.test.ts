import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { LocalPlaneProjection } from '../../../../core/geo/local-plane.ts';
import { intensityAt, type ShakingEstimate } from '../../../../core/seismology/shaking.ts';
import { estimateShaking } from '../../../../core/seismology/estimate-shaking.ts';

test('however the estimate moves, no place falls back to a lower class, and the alert stays small', async () => {
  const plane = new LocalPlaneProjection({ lat: 16, lon: -98 });
  const place = (km: number) =>
    fc
      .tuple(fc.integer({ min: -km, max: km }), fc.integer({ min: -km, max: km }))
      .map(([x, y]) => plane.toPosition({ x: x * 1000, y: y * 1000 }));
  const version = fc.record({
    source: fc.option(
      fc.record({ position: place(80), magnitude: fc.integer({ min: 35, max: 78 }).map((tenths) => tenths / 10) }),
      { nil: undefined },
    ),
    measured: fc.array(
      fc.record({ position: place(300), intensity: fc.integer({ min: 10, max: 90 }).map((tenths) => tenths / 10) }),
      { maxLength: 12 },
    ),
  });
  await fc.assert(
    fc.property(
      fc.array(version, { minLength: 15, maxLength: 25 }),
      fc.array(place(400), { minLength: 40, maxLength: 40 }),
      (versions, places) => {
        let before: ShakingEstimate | undefined;
        for (const input of versions) {
          const after = estimateShaking({ ...input, sWaveMS: 3700 }, before);
          for (const at of places) {
            const classOf = (shaking?: ShakingEstimate): number => Math.floor(intensityAt(shaking?.warned ?? [], at));
            assert.ok(classOf(after) >= classOf(before));
          }
          assert.ok(after.warned.length <= 24);
          before = after;
        }
      },
    ),
    { numRuns: 15, seed: 1 },
  );
});

test('a town whose stations measure V gets V, whatever the source predicts', () => {
  const town = { lat: 16.85, lon: -99.88 };
  const measured = [5.45, 5.11, 5.2].map((intensity, index) => ({
    position: { ...town, lat: town.lat + index / 50 },
    intensity,
  }));
  const classWith = (magnitude: number, sites: number) => {
    const source = { position: { lat: 16.7, lon: -99.9 }, magnitude };
    const { warned } = estimateShaking(
      { source, measured: measured.slice(0, sites), quorum: 3, sWaveMS: 3700 },
      undefined,
    );
    return Math.floor(intensityAt(warned, town));
  };
  assert.deepEqual([classWith(4.8, 2), classWith(3, 3)], [5, 5]);
  assert.ok(classWith(4.8, 1) < 5, 'no single site decides');
});

const CENTRE = { lat: 16, lon: -98 };
const atKm = (x: number, y: number) => new LocalPlaneProjection(CENTRE).toPosition({ x: x * 1000, y: y * 1000 });

/** @param stations kilometres east and north, and the measured intensity */
function estimateFrom(...stations: (readonly [number, number, number])[]): ShakingEstimate {
  const measured = stations.map(([x, y, intensity]) => ({ position: atKm(x, y), intensity }));
  return estimateShaking({ source: undefined, measured, sWaveMS: 3700 }, undefined);
}

test('a measured level is limited to the median of the three nearest stations, or the stronger of two', () => {
  const levelWith = (...near: number[]) => {
    const neighbours = near.map((intensity, index) => [index + 2, 0, intensity] as const);
    return intensityAt(estimateFrom([0, 0, 6.5], [80, 0, 6.5], ...neighbours).warned, CENTRE);
  };
  assert.deepEqual([levelWith(), levelWith(4.5), levelWith(4.5, 3.5), levelWith(2, 2)], [6.5, 6.5, 4.5, 1]);
});

test('clipped stations do not limit a measured level', () => {
  const strong = [0, 80].map((km) => ({ position: atKm(km, 0), intensity: 6.5 }));
  const clipped = [2, 3].map((km) => ({ position: atKm(km, 0), intensity: 4, isLowerBound: true as const }));
  const { warned } = estimateShaking(
    { source: undefined, measured: [...strong, ...clipped], sWaveMS: 3700 },
    undefined,
  );
  assert.equal(intensityAt(warned, CENTRE), 6.5);
});

test('a measured level ends where weaker stations are nearer, and its rings reveal no position', () => {
  const around = [0, 1, 2, 3, 4, 5].map((step) => [25 * Math.sin(step), 25 * Math.cos(step), 4.2] as const);
  const { sites, warned } = estimateFrom([1, 1, 6.5], [-2, 1, 6.5], ...around);
  assert.deepEqual(
    [5, 25].map((km) => Math.floor(intensityAt(warned, atKm(0, km)))),
    [6, 4],
  );
  assert.deepEqual(estimateFrom([3, -2, 6.5], [0, 2, 6.5], ...around).sites, sites);
});
