import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fireTimersUntil } from '../../../../../core/detection/engine/evaluate-timer.ts';
import { evaluateRule } from '../../../../../core/detection/engine/evaluate.ts';
import { initialRuleState, type RuleEvaluation } from '../../../../../core/detection/engine/state.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';

/** The transitions of a range of 2 to 8 for one value every 10 s, as `kind@seconds:limit`. */
function transitionsOf(values: readonly number[], changes: object = {}): string[] {
  const rule = deviceRuleSchema.parse({
    ...{ kind: 'threshold', id: 'range', version: 1, scope: { metrics: ['t'] }, severity: 'Minor', headline: 'Range' },
    ...{ when: 'above', limit: 8, clear_limit: 7.5, or_below: { limit: 2, clear_limit: 2.5 }, duration_s: 20 },
    ...changes,
  });
  assert.ok(rule.kind === 'threshold');
  let state = initialRuleState(rule, false);
  const found: string[] = [];
  const apply = (evaluation: RuleEvaluation): void => {
    state = evaluation.state;
    for (const { transition } of evaluation.transitions)
      found.push(`${transition.kind}@${transition.atUs / 1e6}:${transition.evidence.limit}`);
  };
  for (const [index, value] of values.entries()) {
    const timeUs = index * 10e6;
    apply(
      evaluateRule(
        rule,
        state,
        { device: 'd', metric: 't', timeUs, value },
        { arrivedUs: timeUs, areaOf: () => undefined },
      ),
    );
    apply(fireTimersUntil(rule, 'd', state, timeUs + 9e6));
  }
  return found;
}

test('each side of a range has its own alert, without a reading in between', () => {
  assert.deepEqual(transitionsOf([1, 1, 1, 9, 12, 9, 5]), [
    'raised@20:2',
    'cleared@30:7.5',
    'raised@50:8',
    'cleared@60:7.5',
  ]);
  assert.deepEqual(transitionsOf([9, 9, 9, 2.2, 1, 1, 1]), ['raised@20:8', 'cleared@40:2.5', 'raised@60:2']);
  assert.deepEqual(transitionsOf([1, 9], { duration_s: 0 }), ['raised@0:2', 'cleared@10:7.5', 'raised@10:8']);
});

test('the clear delay applies to a change of side, and the new duration runs meanwhile', () => {
  const delayed = { clear_after_s: 15 };
  assert.deepEqual(transitionsOf([1, 1, 1, 9, 9, 9], delayed), ['raised@20:2', 'cleared@45:7.5', 'raised@50:8']);
  assert.deepEqual(transitionsOf([1, 1, 1, 9, 1, 9, 1], delayed), ['raised@20:2']);
});

test('time on both sides adds up before an alert is raised', () => {
  assert.deepEqual(transitionsOf([1, 9, 9, 9]), ['raised@20:8']);
});
