import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { placeWarning, shakingAt, type PlaceWarningOptions } from '../../../clients/js/src/index.ts';
import { intensityClass } from '../../../core/seismology/intensity.ts';
import { shakingAt as serverShakingAt } from '../../../core/seismology/shaking.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { createTransition } from '../../support/create-transition.ts';
import { shakingOfSites } from '../../support/shaking-of-sites.ts';

const hundredths = (min: number, max: number) =>
  fc.integer({ min: min * 100, max: max * 100 }).map((value) => value / 100);

test('the client expects the same shaking as the server', async () => {
  const centres = fc.record({ lat: hundredths(-80, 80), lon: hundredths(-180, 180) });
  const offsets = fc.tuple(hundredths(-4, 4), hundredths(-4, 4), fc.constantFrom(0.05, 1));
  const magnitudes = fc.tuple(hundredths(3, 8), hundredths(3, 8));
  await fc.assert(
    fc.property(
      centres,
      offsets,
      magnitudes,
      fc.boolean(),
      (centre, [north, east, scale], [first, last], isLocated) => {
        const bySites = shakingOfSites([centre], 5.5);
        const located = shakingOfMagnitude(centre, last, shakingOfMagnitude(centre, first, bySites));
        const evidence = isLocated
          ? {
              origin: { ...centre, depth_m: 20_000, time_us: 1_795_250_000_000_000, error_m: 5000 },
              shaking: { ...located, sites: bySites.sites },
            }
          : { shaking: bySites };
        const place = { lat: centre.lat + north * scale, lon: centre.lon + east * scale };
        const expected = serverShakingAt(evidence, place)!;
        assert.deepEqual(shakingAt({ evidence }, place), {
          ...expected,
          intensityClass: intensityClass(expected.intensity),
        });
      },
    ),
    { numRuns: 300 },
  );
});

test('an alert without an estimate has no shaking, and a wrong position is refused instead of called safe', () => {
  assert.equal(shakingAt({ evidence: {} }, { lat: 0, lon: 0 }), undefined);
  const alert = { evidence: { shaking: shakingOfMagnitude({ lat: 0, lon: 0 }, 7) } };
  for (const position of [
    { lat: -99.1, lon: 19.4 },
    { lat: NaN, lon: 0 },
    { latitude: 0, longitude: 0 },
  ]) {
    assert.throws(() => shakingAt(alert, position as never), /position must be \{ lat, lon \}/);
  }
});

test('a place warning follows the time, the threshold and what was told, and is only for earthquakes', () => {
  const other = createTransition('raised', { rule: 'r', alert: 1, version: 1, atUs: 0 });
  const origin = { lat: 0, lon: 0, depth_m: 0, time_us: 0, error_m: 0 };
  const alert = { ...other, evidence: { ...other.evidence, origin, shaking: shakingOfMagnitude(origin, 7) } };
  const at = (options: PlaceWarningOptions) => placeWarning(alert, { lat: 1, lon: 0 }, options);
  const first = at({ nowMs: 10_000 });
  assert.deepEqual([first?.phase, first?.seconds, first?.announce], ['coming', 20, 'first']);
  assert.equal(at({ nowMs: 11_000, told: first?.told })?.announce, undefined);
  assert.equal(at({ nowMs: 10_000, minIntensity: 8 })?.phase, 'none');
  assert.equal(placeWarning(other, origin, { nowMs: 0 }), undefined);
  assert.throws(() => at({} as never), RangeError);
  assert.throws(() => placeWarning(alert, { lat: -99, lon: 19 }, { nowMs: 0 }), RangeError);
});
