import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  serialiseDetectionCheckpoint,
  parseDetectionCheckpoint,
} from '../../../../contracts/redis/detect-checkpoint.ts';
import { RuleIndex } from '../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../core/detection/engine/device-rule-engine.ts';
import { ruleSchema } from '../../../../core/detection/rules/rule.ts';
import { columnsOf } from '../../../support/reading-columns.ts';

const RULES = new RuleIndex([
  ruleSchema.parse({
    kind: 'threshold',
    id: 'high',
    version: 1,
    scope: { metrics: ['x'] },
    severity: 'Minor',
    headline: 'High',
    when: 'above',
    limit: 10,
    clear_limit: 5,
    duration_s: 60,
  }),
]);

function fieldsAfter(value: number): { readonly fields: Record<string, string>; readonly states: DeviceRuleEngine } {
  const states = new DeviceRuleEngine();
  states.takeExpiredTimers(RULES, 0);
  const reading = { device: 'dev-1', metric: 'x', timeUs: 1000, value };
  states.evaluate({ device: 'dev-1', zones: [], tags: [] }, RULES, columnsOf([reading]), 5000);
  return { fields: serialiseDetectionCheckpoint({ position: '1-0', states: states.takeChanged() }), states };
}

test('a device that is quiet has no timer, and its state is as short as ever', () => {
  const { fields, states } = fieldsAfter(1);
  assert.equal(states.hasPendingTimers, false);
  assert.deepEqual(fields, {
    position: '1-0',
    'state:high|dev-1': '{"kind":"threshold","raised":false,"metrics":{"x":{"newestUs":1000,"withinSinceUs":1000}}}',
  });
});

test('a reading that lasts is in the checkpoint, with when it came, and so is the clock of its device', () => {
  const { fields, states } = fieldsAfter(11);
  assert.equal(states.hasPendingTimers, true);
  const clocks = new Map([['dev-1', { key: 'thumbpri', nonce: 7, createdUs: 2_000_000 }]]);
  const clockFields = serialiseDetectionCheckpoint({ position: '1-0', states: new Map(), clocks });
  const read = parseDetectionCheckpoint({ ...fields, ...clockFields, 'clock:dev-2': 'damaged' });
  assert.deepEqual(read.clocks, clocks);
  const state = read.states.get('high|dev-1');
  assert.ok(state?.kind === 'threshold');
  assert.deepEqual(state.metrics['x']?.lasting, { timeUs: 1000, countsUs: 5000, value: 11 });
});
