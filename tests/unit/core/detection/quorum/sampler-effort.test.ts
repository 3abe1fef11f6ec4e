import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DetectedEarthquake } from '../../../../../core/detection/quorum/earthquake/detected-earthquake.ts';
import { samplerEffort } from '../../../../../core/detection/quorum/earthquake/sampler-effort.ts';

/** The effort for each of some earthquakes, by their ages in seconds. */
function effortsOf(...agesS: readonly number[]): number[] {
  const all = agesS.map((ageS) => ({ raisedUs: -ageS * 1e6 }) as DetectedEarthquake);
  return all.map((one) =>
    samplerEffort(
      one.raisedUs,
      all.filter((other) => other !== one),
      0,
    ),
  );
}

test('a single new earthquake gets the full effort, and any number together get no more', () => {
  assert.deepEqual([effortsOf(0), effortsOf(30), effortsOf(0, 0)], [[1], [0.5], [0.5, 0.5]]);
  const [newest = 0, ...old] = effortsOf(0, ...Array.from({ length: 20 }, () => 90));
  assert.ok(old.every((effort) => effort < newest / 5));
  assert.ok(Math.abs(old.reduce((sum, effort) => sum + effort, newest) - 1) < 1e-9);
});
