import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matchesRouteAt, type RoutedAlert } from '../../../../core/notifications/route-match.ts';

const ALERT: RoutedAlert = {
  rule: 'quake',
  rule_kind: 'quorum',
  severity: 'Severe',
  status: 'Actual',
  zones: ['north'],
};
const routed = (route: object, alert: Partial<RoutedAlert> = {}, reach: readonly string[] | null = null, at = 0) =>
  matchesRouteAt({ status: ['Actual'], ...route }, reach, { ...ALERT, ...alert }, at);

test('a route tells of alerts that are all that it asks for', () => {
  assert.equal(routed({}), true);
  assert.equal(routed({ min_severity: 'Moderate' }), true);
  assert.equal(routed({ min_severity: 'Severe' }), true);
  assert.equal(routed({ min_severity: 'Extreme' }), false);
  assert.equal(routed({ zones: ['south'] }), false);
  assert.equal(routed({ zones: ['south', 'north'] }), true);
  assert.equal(routed({ rules: ['doors'] }), false);
  assert.equal(routed({ kinds: ['threshold'] }), false);
  assert.equal(routed({}, { status: 'Exercise' }), false, 'an exercise is for who asks for it');
});

test('it tells of nothing that whoever wrote it may not see', () => {
  assert.equal(routed({}, {}, ['south']), false);
  assert.equal(routed({}, { zones: [] }, ['north']), false);
  assert.equal(routed({}, {}, ['north']), true);
});

test('its hours are those of its time zone', () => {
  const windows = [{ days: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'], from: '07:00', to: '22:00' }];
  const schedule = { time_zone: 'America/Los_Angeles', windows };
  assert.equal(routed({ schedule }, {}, null, Date.parse('2026-07-01T10:19:00Z')), false, '3:19 there');
  assert.equal(routed({ schedule }, {}, null, Date.parse('2026-07-01T17:19:00Z')), true);
});
