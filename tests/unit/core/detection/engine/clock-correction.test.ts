import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DetectionReplay } from '../../../../../core/detection/engine/detection-replay.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';

const HIGH = ruleSchema.parse({
  kind: 'threshold',
  id: 'high',
  version: 1,
  severity: 'Minor',
  headline: 'High',
  scope: { metrics: ['x'] },
  when: 'above',
  limit: 10,
  clear_limit: 5,
});
const DEVICE = { device: 'dev-1', site: null, owner: null, position: undefined, status: 'Actual', zones: [], tags: [] };

test('an envelope that was overtaken makes nothing news that a later one has made old', () => {
  const run = new DetectionReplay([HIGH], [{ ...DEVICE, status: 'Actual' }]);
  const us = (timeS: number): number => 1_700_000_000e6 + timeS * 1e6;
  const receive = (arrivedS: number, createdS: number, timeS: number, value: number): readonly string[] =>
    run
      .receive({
        device: 'dev-1',
        arrivedUs: us(arrivedS),
        createdUs: us(createdS),
        readings: [{ device: 'dev-1', metric: 'x', timeUs: us(timeS), value }],
      })
      .map(({ transition }) => transition.kind);
  assert.deepEqual(receive(100, 100, 100, 0), []);
  assert.deepEqual(receive(101, 90, 95, 0), [], 'ahead of its envelope');
  assert.deepEqual(receive(102, 102, 94, 11), [], 'older than what is known');
  assert.deepEqual(receive(103, 103, 103, 11), ['raised']);
});
