import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { LocalPlaneProjection } from '../../../../core/geo/local-plane.ts';
import { intensityAt, type ShakingEstimate } from '../../../../core/seismology/shaking.ts';
import { estimateShaking } from '../../../../core/seismology/warned-area.ts';

test('however the estimate moves, no place falls back to a lower class, and the alert stays small', () => {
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
  fc.assert(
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
