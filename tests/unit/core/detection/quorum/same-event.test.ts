import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSameEarthquake } from '../../../../../core/detection/quorum/earthquake/same-earthquake.ts';
import { shakingOfMagnitude } from '../../../../../testbed/alerts/shaking.ts';
import { shippedRules } from '../../../../support/shipped-rules.ts';

function quake(device: string, atS: number, magnitude: number, lon = 0) {
  const [atUs, position] = [atS * 1e6, { lat: 0, lon }];
  const readings = [{ device, metric: 'acc_z', time_us: atUs, value: 1 }];
  return { atUs, position, evidence: { rule_version: 1, readings, shaking: shakingOfMagnitude(position, magnitude) } };
}

test('an alert covers its own earthquake and coda, but no main shock, later or distant earthquake', () => {
  const isCovered = (found: ReturnType<typeof quake>) =>
    isSameEarthquake(shippedRules().quorum, found, quake('a', 0, 5));
  const same = [quake('a', 2, 7), quake('b', 10, 7, 1), quake('a', 40, 5), quake('a', -50, 7)];
  assert.deepEqual(same.map(isCovered), [true, true, true, true]);
  assert.deepEqual([quake('a', 40, 7), quake('a', 120, 5), quake('b', 0, 5, 9)].map(isCovered), [false, false, false]);
});
