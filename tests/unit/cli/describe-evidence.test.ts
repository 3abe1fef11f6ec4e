import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeEvidence } from '../../../cli/output/describe-evidence.ts';

const readings = [{ device: 'tank', metric: 'level', time_us: 1, value: 72 }];

for (const [kind, evidence, expected] of [
  ['threshold', { limit: 60 }, 'level 72, limit 60'],
  ['absence', { limit: 60, measure: 61.234 }, 'no data for 61.2 s, limit 60 s'],
  ['absence', { limit: 60 }, 'limit 60 s'],
  ['quorum', { limit: 3, measure: 5 }, '5 devices triggered, 3 required'],
  ['rate', { limit: 2, measure: 2.34567, unit: 'm' }, 'level 72 m, measure 2.346 m per s, limit 2 m per s'],
  ['deviation', { limit: 9, measure: 12 }, 'level 72, measure 12, limit 9'],
] as const) {
  test(`evidence of a rule of kind ${kind} reads "${expected}"`, () => {
    assert.equal(describeEvidence({ ...evidence, readings }, kind).join(', '), expected);
  });
}

test('an earthquake has its magnitude with the range', () => {
  const shaking = { magnitude: 6, magnitude_range: { low: 5.5, high: 7 } };
  assert.deepEqual(describeEvidence({ shaking, readings: [] }, 'quorum'), ['M6.0 (estimated)', 'likely 5.5 to 7.0']);
});
