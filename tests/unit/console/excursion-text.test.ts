import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeExcursion } from '../../../console/components/excursion-text.ts';
import { en } from '../../../console/i18n/en.ts';
import { summariseTransition } from '../../../control/alerting/alerts/alert-cap.ts';
import { toApiExcursion } from '../../../control/alerting/excursions/excursion.ts';
import { createTransition } from '../../support/create-transition.ts';

/** An alert that was raised at 10 min and resolved at 15 min, without stored readings. */
function describe(kind: string, rule: object | null, value: number, fields: object): string {
  const evidence = { rule_version: 1, readings: [{ device: 'd', metric: 'm', time_us: 0, value }], ...fields };
  const alert = { version: 2, state: 'cleared', rule_id: 'r', rule_kind: kind, rule, subject: 'd', evidence } as const;
  const excursion = toApiExcursion(
    { ...alert, began_ms: 600_000, ended_ms: 900_000, raise_evidence: evidence },
    { m: 'Pa' },
  );
  assert.ok(excursion);
  return describeExcursion(excursion, false, en, 'en-GB').replaceAll('\u00a0', ' ');
}

test('every kind of rule has a threshold and a duration that counts from the crossing', () => {
  assert.equal(
    describe('absence', {}, 5, { limit: 180, measure: 180 }),
    'No readings for more than 3 min. Lasted 8 min.',
  );
  assert.equal(
    describe('geofence', { when: 'outside', duration_s: 120, clear_after_s: 60 }, 5, { zone: 'yard' }),
    'Reported a position outside the zone. Lasted 6 min.',
  );
  assert.equal(
    describe('deviation', { when: 'above' }, 5, { limit: 4, measure: 6.1234 }),
    'Deviation score when raised: 6.12 (limit: above 4). Lasted 5 min.',
  );
  assert.equal(
    describe('threshold', { when: 'above', limit: 10, levels: [{ limit: 50 }] }, 60, { limit: 50 }),
    'Value when raised: 60 Pa (limit: above 10 Pa). Lasted 5 min.',
  );
});

test('an alert whose rule is no longer known takes its side from the value', () => {
  assert.equal(
    describe('threshold', null, 95_050, { limit: 96_000 }),
    'Value when raised: 95,050 Pa (limit: below 96,000 Pa). Lasted 5 min.',
  );
});

test('raising the limit during an excursion is not a recovery', () => {
  const evidenceOf = (version: number, value: number) => ({
    rule_version: version,
    limit: 8,
    readings: [{ device: 'd', metric: 'm', time_us: 0, value }],
  });
  const describeEnd = (version: number, value: number): string => {
    const rule = { when: 'above', limit: 8, clear_limit: 7.5 };
    const alert = { version: 2, state: 'cleared', rule_id: 'r', rule_kind: 'threshold', rule, subject: 'd' } as const;
    const evidence = { raise_evidence: evidenceOf(1, 10), evidence: evidenceOf(version, value) };
    const excursion = toApiExcursion({ ...alert, ...evidence, began_ms: 0, ended_ms: 60_000 }, {});
    assert.ok(excursion);
    return describeExcursion(excursion, false, en, 'en-GB');
  };
  assert.match(describeEnd(2, 10), /Ended because other limits applied/);
  assert.doesNotMatch(describeEnd(2, 5), /changed/);
  assert.doesNotMatch(describeEnd(1, 5), /changed/);
});

test('a door is described by how long it has been open', () => {
  const door = {
    ...({
      measure: 'boolean',
      metric: 'door',
      unit: null,
      condition: 'above',
      threshold: 0.5,
      value: 1,
      peak: null,
    } as const),
    started_at: new Date(0).toISOString(),
    ended_at: null,
    duration_s: null,
  } as const;
  assert.match(describeExcursion(door, true, en, 'en-GB', 312_000), /^Has been open for 5\smin\.$/);
  assert.match(describeExcursion({ ...door, duration_s: 720 }, false, en, 'en-GB'), /^Was open for 12\smin\.$/);
});

test('a maximum duration is rounded up', () => {
  const start = new Date(0).toISOString();
  const excursion = {
    ...({
      measure: 'value',
      metric: 'm',
      unit: null,
      condition: null,
      threshold: null,
      value: null,
      peak: null,
    } as const),
    started_at: start,
    ended_after: start,
    ended_at: new Date(127_800_000).toISOString(),
    duration_s: 127_800,
  };
  assert.equal(describeExcursion(excursion, false, en, 'en-GB'), 'Lasted at most 1 d 12 h.');
  const afterGap = { ...excursion, started_after: start, duration_s: 80 };
  assert.match(
    describeExcursion({ ...afterGap, ended_after: undefined }, false, en, 'en-GB'),
    /^Lasted at least 1 min 20 s/,
  );
  assert.match(describeExcursion(afterGap, false, en, 'en-GB'), /^Lasted 1 min 20 s \(uncertain\)/);
});

test('the console and CAP say what an offline switch has found now', () => {
  const common = { rule_version: 1, limit: 300, measure: 300, readings: [] };
  const stopped = { ...common, silent_metrics: [{ metric: 'humidity', since_us: 0 }], still_reporting: true as const };
  const rule = { scope: { metrics: ['*'] } };
  const raise = createTransition('raised', { rule: 'r', alert: 1, version: 1, atUs: 0 });
  const alert = { version: 2, state: 'active', rule_id: 'r', rule_kind: 'absence', rule, subject: 'd' } as const;
  for (const [evidence, inConsole, inCap] of [
    [
      stopped,
      /^The device still reports, but has stopped sending humidity\.$/,
      /still reports, .* no humidity since 1970/,
    ],
    [{ ...common, offline_since_us: 60e6 }, /^The device has been offline for 9\smin\.$/, /is offline: .*T00:01:00/],
  ] as const) {
    const excursion = toApiExcursion({ ...alert, evidence, began_ms: 0, ended_ms: null, raise_evidence: stopped }, {});
    assert.ok(excursion);
    assert.match(describeExcursion(excursion, true, en, 'en-GB', 600_000), inConsole);
    assert.match(
      summariseTransition({ ...raise, rule_kind: 'absence', evidence: { ...evidence, readings: [] } }),
      inCap,
    );
  }
});
