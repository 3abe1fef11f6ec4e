import assert from 'node:assert/strict';
import { test } from 'node:test';
import { viewFrom } from '../../../../console/resident/state/earthquakes.ts';
import { DEFAULT_PREFERENCES } from '../../../../core/place-warning/decide.ts';
import { earthquakeOfTransition } from '../../../../core/place-warning/earthquake.ts';
import { summarisePlace, type Findings } from '../../../../core/track-record/place-summary.ts';
import { at, estimateOf, HOME, publish } from '../../../support/place-warning.ts';

/** Of an alert after 5 s, for an M7 that is 37 km away. */
function summaryWith(findings: Findings) {
  const ended = publish(publish(undefined, 5, estimateOf(7, 37)), 100, undefined, { kind: 'cleared' });
  const local = viewFrom(earthquakeOfTransition(ended), HOME, DEFAULT_PREFERENCES, at(200));
  const { level, basis, warningS = NaN } = summarisePlace(local, HOME, findings);
  return [level, basis, Math.round(warningS)];
}

function listed(magnitude: number, km: number) {
  const time = new Date(at(0)).toISOString();
  return { ...estimateOf(magnitude, km).origin!, id: 'e', source: 'USGS', region: '', felt_km: 0, magnitude, time };
}

test('the official earthquake corrects the warning time and the level, unless its rupture can explain that level', () => {
  assert.deepEqual(summaryWith({}), [6, 'estimated', 5]);
  assert.deepEqual(summaryWith({ official: listed(5.5, 74) }), [3, 'estimated', 15]);
  assert.deepEqual(summaryWith({ official: listed(7.8, 222) }), [6, 'estimated', 55]);
});

test('a measurement replaces the estimate at its own place, but a lower bound never lowers it', () => {
  const measured = (more: object) =>
    summaryWith({ measured: [{ ...HOME, intensity: 3, lower_bound: false, ...more }] });
  assert.deepEqual(measured({}), [3, 'measured', 5]);
  assert.deepEqual(measured({ lat: HOME.lat + 0.2 }), [6, 'estimated', 5]);
  assert.deepEqual(measured({ lower_bound: true }), [6, 'estimated', 5]);
  assert.deepEqual(measured({ lower_bound: true, intensity: 8 }), [8, 'measuredAtLeast', 5]);
});
