import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LimitCheckResult } from '../../../../../core/detection/state/reading-evaluation.ts';
import { deviceRuleSchema, type DeviceRule } from '../../../../../core/detection/rules/rule.ts';
import {
  effectiveClearDelayS,
  advanceAlertLifecycle,
} from '../../../../../core/detection/evaluation/alert-lifecycle.ts';
import type { AlertLifecycleState } from '../../../../../core/detection/state/alert-lifecycle-state.ts';
import { replayHistory } from '../../../../support/rule-history.ts';

type HoldingRule = Exclude<DeviceRule, { readonly kind: 'absence' }>;

const common = { id: 'warm', version: 2, severity: 'Moderate', headline: 'Warm' };

function ruleWith(changes: Record<string, unknown> = {}): HoldingRule & { readonly kind: 'threshold' } {
  const threshold = { kind: 'threshold', scope: { metrics: ['x'] }, when: 'above', limit: 10, clear_limit: 5 };
  const rule = deviceRuleSchema.parse({ ...common, ...threshold, ...changes });
  assert.ok(rule.kind === 'threshold');
  return rule;
}

/** A value at a second, of a condition that holds or not. */
function tell(
  rule: HoldingRule,
  before: AlertLifecycleState & { readonly raised: boolean },
  timeS: number,
  raised = true,
) {
  const reading = { device: 'dev-1', metric: 'x', timeUs: timeS * 1e6, value: 11 };
  const measured: LimitCheckResult = { measure: reading, names: ['x'], readings: () => [reading] };
  return advanceAlertLifecycle(rule, 'dev-1', before, { raised }, measured);
}

const mute = (fromS: number, untilS: number) => ({
  from: new Date(fromS * 1000).toISOString(),
  until: new Date(untilS * 1000).toISOString(),
});

test('the worst level that is reached is told with its own limit, and the end with the clear limit of the rule', () => {
  const levels = [
    { severity: 'Extreme', limit: 40, clear_limit: 30 },
    { severity: 'Severe', limit: 20, clear_limit: 15 },
    { severity: 'Minor', limit: 12, clear_limit: 11 },
  ];
  const values = [11, 13, 21, 15, 41, 31, 30, 5];
  const { transitions } = replayHistory(
    ruleWith({ levels }),
    values.map((value, second) => [second, value, 'x']),
  );
  assert.deepEqual(
    transitions.map(({ kind, atUs, severity, evidence }) => `${kind}@${atUs / 1e6} ${severity} ${evidence.limit}`),
    [
      'raised@0 Moderate 10',
      'updated@2 Severe 20',
      'updated@3 Moderate 10',
      'updated@4 Extreme 40',
      'updated@6 Severe 20',
      'cleared@7 Severe 5',
    ],
  );
});

test('a level lasts and clears as the rule does, and begins anew with the next alert', () => {
  const rule = ruleWith({ duration_s: 2, levels: [{ severity: 'Severe', limit: 20, clear_limit: 1 }] });
  const samples = [11, 11, 30, 30, 30, 5, 11, 11, 11].map((value, second) => [second, value, 'x'] as const);
  const told = replayHistory(rule, samples).transitions.map(({ kind, severity }) => `${kind} ${severity}`);
  assert.deepEqual(told, ['raised Moderate', 'updated Severe', 'cleared Severe', 'raised Moderate']);
});

test('people are told again when it is time, counted from when they were told last', () => {
  const rule = ruleWith({ repeat_every_s: 30 });
  const before = { raised: true, toldUs: 100e6 };
  assert.equal(tell(rule, before, 129.999999).transition, undefined);
  assert.deepEqual(tell(rule, before, 129.999999).alert.toldUs, 100e6);
  const again = tell(rule, before, 130);
  assert.deepEqual([again.transition?.kind, again.alert.toldUs], ['updated', 130e6]);
  assert.equal(tell(ruleWith(), before, 1000).transition, undefined, 'a rule that tells once');
  const unknown = tell(rule, { raised: true }, 130);
  assert.deepEqual([unknown.transition, unknown.alert.toldUs], [undefined, 130e6], 'it counts from now on');
});

test('what nobody may be told is held, and told once somebody may; what was told before stays known', () => {
  const rule = ruleWith({ repeat_every_s: 30, mutes: [mute(100, 200)] });
  const held = tell(rule, { raised: false }, 100);
  assert.deepEqual(held, { alert: { held: true, raises: undefined, levels: undefined, untoldUs: 100e6 } });
  assert.equal(tell(rule, { raised: true, held: true }, 199).transition, undefined);
  assert.partialDeepStrictEqual(tell(rule, { raised: true, held: true }, 200).transition, {
    kind: 'raised',
    wasHeld: true,
  });
  assert.equal(tell(rule, { raised: true, held: true }, 200, false).transition, undefined, 'nobody knew of it');
  const told = { raised: true, toldUs: 90e6, toldSeverity: 'Moderate' } as const;
  const due = tell(rule, told, 130);
  assert.deepEqual([due.transition, due.alert.toldUs, due.alert.untoldUs], [undefined, 90e6, 130e6]);
  assert.equal(tell(rule, told, 110).alert.untoldUs, undefined, 'there was no news');
  assert.equal(tell(rule, told, 130, false).transition?.kind, 'cleared', 'an end is told at all times');
});

test('an alert that comes and goes clears only after as long a quiet', () => {
  const rule = ruleWith({ clear_after_s: 20, flapping: { raises: 2, within_s: 100 } });
  assert.equal(effectiveClearDelayS(rule, {}), 20);
  assert.equal(effectiveClearDelayS(rule, { raises: [1] }), 20);
  assert.equal(effectiveClearDelayS(rule, { raises: [1, 2] }), 100);
  assert.equal(effectiveClearDelayS({ ...rule, clear_after_s: 300 }, { raises: [1, 2] }), 300);
  assert.equal(effectiveClearDelayS(ruleWith({ clear_after_s: 20 }), { raises: [1, 2] }), 20);
});

test('the times at which it came are kept as far as they count', () => {
  const rule = ruleWith({ flapping: { raises: 2, within_s: 100 } });
  const raisesAfter = (raises: readonly number[] | undefined, timeS: number, wasRaised = false) =>
    tell(rule, { raised: wasRaised, raises }, timeS).alert.raises;
  assert.deepEqual(raisesAfter(undefined, 10), [10e6]);
  assert.deepEqual(raisesAfter([10e6], 110), [10e6, 110e6]);
  assert.deepEqual(raisesAfter([10e6], 110.000001), [110_000_001]);
  assert.deepEqual(raisesAfter([10e6, 20e6], 30), [20e6, 30e6]);
  assert.deepEqual(raisesAfter([10e6], 500, true), [10e6], 'it has not come anew');
  assert.deepEqual(tell(rule, { raised: true, raises: [10e6] }, 500, false).alert.raises, [10e6]);
  assert.equal(tell(ruleWith(), { raised: false }, 10).alert.raises, undefined);
});

test('evidence has the limit of a value, the zone of a fence, and what was made of readings', () => {
  const reading = { device: 'dev-1', metric: 'x', timeUs: 7, value: 11 };
  const evidenceOf = (rule: HoldingRule, more: Partial<LimitCheckResult> = {}) => {
    const measured = { measure: reading, names: ['x'], readings: () => [reading], ...more };
    return advanceAlertLifecycle(rule, 'dev-1', { raised: false }, { raised: true }, measured).transition;
  };
  const readings = [{ device: 'dev-1', metric: 'x', time_us: 7, value: 11 }];
  assert.deepEqual(evidenceOf(ruleWith())?.evidence, { rule_version: 2, limit: 10, readings });
  assert.deepEqual(evidenceOf(ruleWith({ unit: 'Cel' }), { computedValue: 3 })?.evidence, {
    rule_version: 2,
    limit: 10,
    measure: 3,
    unit: 'Cel',
    readings,
  });
  const fence = deviceRuleSchema.parse({ ...common, kind: 'geofence', zone: 'harbour', when: 'inside' });
  assert.ok(fence.kind === 'geofence');
  assert.deepEqual(evidenceOf(fence)?.evidence, { rule_version: 2, zone: 'harbour', readings });
  const burst = { onsetUs: 5, peak: 12 };
  assert.deepEqual(evidenceOf(ruleWith(), { burst })?.burst, burst);
  assert.equal('burst' in (evidenceOf(ruleWith()) ?? {}), false);
});

test('what has become stronger is told though its severity is the same', () => {
  const reading = { device: 'dev-1', metric: 'x', timeUs: 7, value: 11 };
  const measured = { measure: reading, names: ['x'], readings: () => [reading], isStronger: true };
  const { transition } = advanceAlertLifecycle(
    ruleWith(),
    'dev-1',
    { raised: true, toldUs: 5 },
    { raised: true },
    measured,
  );
  assert.equal(transition?.kind, 'updated');
});
