import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DetectionReplay } from '../../../../../core/detection/engine/detection-replay.ts';
import { fireTimersUntil } from '../../../../../core/detection/evaluation/evaluate-timer.ts';
import { evaluateRule } from '../../../../../core/detection/evaluation/evaluate.ts';
import { initialRuleState, type ConditionRuleEvaluation } from '../../../../../core/detection/kinds/rule-state.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';

const rangeRule = (changes: object = {}) =>
  deviceRuleSchema.parse({
    kind: 'threshold',
    id: 'range',
    version: 1,
    scope: { metrics: ['t'] },
    severity: 'Minor',
    headline: 'Range',
    when: 'above',
    limit: 8,
    clear_limit: 7.5,
    or_below: { limit: 2, clear_limit: 2.5 },
    duration_s: 20,
    ...changes,
  });

/** The transitions of a range of 2 to 8 for one value every 10 s, as `kind@seconds:limit`. */
function transitionsOf(values: readonly number[], changes: object = {}): string[] {
  const rule = rangeRule(changes);
  assert.ok(rule.kind === 'threshold');
  let state = initialRuleState(rule, false);
  const found: string[] = [];
  const apply = (evaluation: ConditionRuleEvaluation): void => {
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
    'cleared@30:2.5',
    'raised@50:8',
    'cleared@60:7.5',
  ]);
  assert.deepEqual(transitionsOf([9, 9, 9, 2.2, 1, 1, 1]), ['raised@20:8', 'cleared@40:7.5', 'raised@60:2']);
  assert.deepEqual(transitionsOf([1, 9], { duration_s: 0 }), ['raised@0:2', 'cleared@10:2.5', 'raised@10:8']);
});

test('the clear delay applies to a change of side, and the new duration runs meanwhile', () => {
  const delayed = { clear_after_s: 15 };
  assert.deepEqual(transitionsOf([1, 1, 1, 9, 9, 9], delayed), ['raised@20:2', 'cleared@45:2.5', 'raised@50:8']);
  assert.deepEqual(transitionsOf([1, 1, 1, 9, 1, 9, 1], delayed), ['raised@20:2']);
});

test('every transition names a limit of the end that was crossed, wherever the value is by then', () => {
  const repeated = { duration_s: 0, clear_after_s: 25, repeat_every_s: 20 };
  assert.deepEqual(transitionsOf([9, 4, 4, 4], repeated), ['raised@0:8', 'updated@20:8', 'cleared@35:7.5']);
  assert.deepEqual(transitionsOf([1, 7, 7, 7], repeated), ['raised@0:2', 'updated@20:2', 'cleared@35:2.5']);
  const levels = [{ severity: 'Severe', limit: 12, clear_limit: 11 }];
  assert.deepEqual(transitionsOf([13, 4, 4, 4], { ...repeated, levels }), [
    'raised@0:12',
    'updated@20:12',
    'cleared@35:7.5',
  ]);
});

test('time on both sides adds up before an alert is raised', () => {
  assert.deepEqual(transitionsOf([1, 9, 9, 9]), ['raised@20:8']);
});

for (const isBehindLive of [false, true]) {
  test(`a backlog ${isBehindLive ? 'behind' : 'before'} live readings has a past alert for each side`, () => {
    const device = { device: 'd', tags: [], zones: [], site: null, owner: null, position: undefined };
    const replay = new DetectionReplay([rangeRule()], [{ ...device, status: 'Actual' }]);
    const toUs = (seconds: number): number => 1e15 + seconds * 1e6;
    const send = (arrivedS: number, fromS: number, values: readonly number[]) =>
      replay.receive({
        device: 'd',
        arrivedUs: toUs(arrivedS),
        readings: values.map((value, index) => ({ device: 'd', metric: 't', timeUs: toUs(fromS + index * 10), value })),
      });
    send(0, 0, [5]);
    if (isBehindLive) send(300, 300, [5]);
    send(301, 10, [1, 0, 1, 1, 12, 16, 12, 12, 5]);
    replay.advanceTo(toUs(600));
    const past = replay
      .takePastAlerts()
      .map(({ sinceUs, raised, cleared }) => [sinceUs, cleared.atUs, raised.evidence.limit]);
    assert.deepEqual(past, [
      [toUs(10), toUs(50), 2],
      [toUs(50), toUs(90), 8],
    ]);
  });
}
