import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { LocalPlaneProjection } from '../../../../core/geo/local-plane.ts';
import {
  peakAccelerationMS2,
  pWaveDisplacementM,
  sWaveDisplacementM,
} from '../../../../core/seismology/attenuation.ts';
import { estimateMagnitude, type StationAmplitude } from '../../../../core/seismology/magnitude.ts';
import { zeroPeakMotion } from '../../../../core/seismology/motion.ts';
import { intensityAt, type ShakingEstimate } from '../../../../core/seismology/shaking.ts';
import { estimateShaking } from '../../../../core/seismology/warned-area.ts';

function station(magnitude: number, km: number, { wave = 'S', gain = 1 } = {}): StationAmplitude {
  const distanceM = km * 1000;
  const displacement = gain * (wave === 'S' ? sWaveDisplacementM : pWaveDisplacementM)(magnitude, distanceM);
  const peak = { acceleration: gain * peakAccelerationMS2(magnitude, distanceM), velocity: 0, displacement };
  return { distanceM, peak, background: zeroPeakMotion(), afterPS: 5, afterSS: wave === 'S' ? 3 : -3 };
}

test('the magnitude is recovered from P and from S waves, and needs two stations', () => {
  for (const magnitude of [4, 5.3, 6.8]) {
    const estimate = estimateMagnitude([station(magnitude, 30), station(magnitude, 120, { wave: 'P' })]) ?? NaN;
    assert.ok(Math.abs(estimate - magnitude) < 0.03, `${estimate}`);
  }
  assert.equal(estimateMagnitude([station(6, 30)]), undefined);
});

test('one station that is wrong by any factor adds at most 0.4', () => {
  for (const gain of [3, 10, 30, 100, 10_000]) {
    for (const healthy of [[40], [40, 70], [40, 70, 90]]) {
      const estimate = estimateMagnitude([station(5, 20, { gain }), ...healthy.map((km) => station(5, km))]);
      assert.ok(
        estimate === undefined ? healthy.length === 1 : estimate <= 5.4,
        `${estimate} with ${gain} times too much beside ${healthy.length}`,
      );
    }
  }
});

test('displacement that is only sensor noise does not make a small earthquake large', () => {
  const noisy = (km: number): StationAmplitude => {
    const { peak, ...rest } = station(4, km);
    return {
      ...rest,
      peak: { ...peak, displacement: 0.001 },
      background: { ...zeroPeakMotion(), displacement: 0.0009 },
    };
  };
  assert.ok((estimateMagnitude([noisy(20), noisy(40)]) ?? NaN) <= 4.55);
});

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
