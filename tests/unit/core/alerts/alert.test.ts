import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  alertIdOf,
  evidenceSchema,
  leastSeriousStatus,
  mostSeriousStatusWithQuorum,
} from '../../../../core/alerts/alert.ts';

test('an exercise or a test on one side makes the alert one', () => {
  assert.equal(leastSeriousStatus(), 'Actual');
  assert.equal(leastSeriousStatus('Actual', 'Actual'), 'Actual');
  assert.equal(leastSeriousStatus('Exercise', 'Actual'), 'Exercise');
  assert.equal(leastSeriousStatus('Exercise', 'Test', 'Actual'), 'Test');
});

test('many are as serious as enough of them are', () => {
  const statuses = ['Actual', 'Test', 'Exercise', 'Actual'] as const;
  assert.equal(mostSeriousStatusWithQuorum(statuses, 2), 'Actual');
  assert.equal(mostSeriousStatusWithQuorum(statuses, 3), 'Exercise');
  assert.equal(mostSeriousStatusWithQuorum(statuses, 4), 'Test');
  assert.equal(mostSeriousStatusWithQuorum(statuses, 5), 'Test');
});

test('the identity of an alert is what it was in every release', () => {
  assert.equal(alertIdOf('flood', 'gauge-1', '1795252273000-0-0'), 'c171fe17-4ba1-898f-be3f-9bb79f12293d');
  assert.equal(alertIdOf('flood', 'gauge-2', '1795252273000-0-0'), '708e565a-df57-8a60-88ee-4ca67708c217');
});

test('evidence has what was read, and where there is one a limit, a zone, a measure, a share and an origin', () => {
  const readings = [{ device: 'gauge-1', metric: 'level', time_us: 1_795_252_273_000_000, value: 4.5 }];
  const least = { rule_version: 1, readings };
  const origin = { lat: 1.5, lon: 2.5, depth_m: 10.5, time_us: 1, error_m: 0.5 };
  const full = { ...least, limit: 0.5, zone: 'harbour', measure: 1.5, fraction: 0.25, origin };
  assert.deepEqual(evidenceSchema.parse(least), least);
  assert.deepEqual(evidenceSchema.parse(full), full);
  for (const wrong of [{ readings }, { rule_version: 1 }, { ...least, rule_version: 1.5 }, { ...least, origin: {} }]) {
    assert.equal(evidenceSchema.safeParse(wrong).success, false, JSON.stringify(wrong));
  }
});
