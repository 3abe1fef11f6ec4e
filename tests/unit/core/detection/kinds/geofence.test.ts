import assert from 'node:assert/strict';
import { test } from 'node:test';
import { evaluateGeofence, geofenceLimits, type GeofenceState } from '../../../../../core/detection/kinds/geofence.ts';
import { POSITION_METRIC } from '../../../../../core/detection/state/reading-evaluation.ts';
import { deviceRuleSchema, type GeofenceRule } from '../../../../../core/detection/rules/rule.ts';
import { HARBOUR } from '../../../../support/harbour.ts';

const QUIET: GeofenceState = { kind: 'geofence', raised: false, metrics: {} };

function ruleWith(changes: Record<string, unknown>): GeofenceRule {
  const rule = deviceRuleSchema.parse({
    kind: 'geofence',
    id: 'fence',
    version: 1,
    severity: 'Minor',
    headline: 'Fence',
    zone: 'harbour',
    ...changes,
  });
  assert.ok(rule.kind === 'geofence');
  return rule;
}

const at = (lat: number, timeUs = 5) => ({
  device: 'dev-1',
  metric: POSITION_METRIC,
  timeUs,
  value: 0,
  position: { lat, lon: 19.5 },
});

test('a device is where the rule looks for it, inside of the zone or outside', () => {
  const isFound = (when: string, lat: number) =>
    evaluateGeofence(ruleWith({ when }), QUIET, at(lat), HARBOUR).state.raised;
  assert.deepEqual([isFound('inside', 47.5), isFound('inside', 46)], [true, false]);
  assert.deepEqual([isFound('outside', 47.5), isFound('outside', 46)], [false, true]);
});

test('what was measured is the position, told as its latitude and longitude', () => {
  const { measured } = evaluateGeofence(ruleWith({ when: 'inside' }), QUIET, at(47.5), HARBOUR);
  assert.deepEqual(measured?.measure, { metric: POSITION_METRIC, timeUs: 5, value: 1 });
  assert.deepEqual(measured.readings(), [
    { device: 'dev-1', metric: 'lat', timeUs: 5, value: 47.5 },
    { device: 'dev-1', metric: 'lon', timeUs: 5, value: 19.5 },
  ]);
});

test('without a known zone, without a position and without news nothing is measured', () => {
  const rule = ruleWith({ when: 'inside' });
  const { position, ...nowhere } = at(47.5);
  assert.ok(position.lat > 0);
  const known = evaluateGeofence(rule, QUIET, at(47.5), HARBOUR).state;
  assert.deepEqual(evaluateGeofence(rule, QUIET, at(47.5), undefined), { state: QUIET });
  assert.deepEqual(evaluateGeofence(rule, QUIET, nowhere, HARBOUR), { state: QUIET });
  assert.deepEqual(evaluateGeofence(rule, known, at(46), HARBOUR), { state: known });
});

test('a fence has the durations of its rule', () => {
  assert.deepEqual(geofenceLimits(ruleWith({ when: 'inside', duration_s: 3, clear_after_s: 4 })), {
    when: 'above',
    limit: 0.5,
    clear_limit: 0.5,
    duration_s: 3,
    clear_after_s: 4,
  });
});
