import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AbsenceState } from '../../../../../core/detection/kinds/absence-state.ts';
import { absenceDueUs, evaluateAbsence, fireAbsenceTimer } from '../../../../../core/detection/kinds/absence.ts';
import { deviceRuleSchema, type AbsenceRule } from '../../../../../core/detection/rules/rule.ts';
import type { AlertLifecycleState } from '../../../../../core/detection/state/alert-lifecycle-state.ts';

const START_US = 1_700_000_000e6;
const us = (timeS: number): number => START_US + timeS * 1e6;

/** Missed after a minute. */
function ruleWith(changes: Record<string, unknown> = {}): AbsenceRule {
  const rule = deviceRuleSchema.parse({
    kind: 'absence',
    id: 'silent',
    version: 3,
    scope: { metrics: ['x'] },
    absent_s: 60,
    severity: 'Severe',
    headline: 'Silent',
    ...changes,
  });
  assert.ok(rule.kind === 'absence');
  return rule;
}

const muted = (fromS: number, untilS: number) => ({
  mutes: [{ from: new Date(us(fromS) / 1000).toISOString(), until: new Date(us(untilS) / 1000).toISOString() }],
});

const reading = (timeS: number, value = 7) => ({ device: 'dev-1', metric: 'x', timeUs: us(timeS), value });
const HEARD: AbsenceState = {
  kind: 'absence',
  raised: false,
  heardUs: us(1),
  last: { metric: 'x', timeUs: us(0), value: 7 },
};
const MISSED: AbsenceState & AlertLifecycleState = { ...HEARD, raised: true, toldUs: us(61) };

test('a device counts as heard when its reading came, and the last reading is the newest of those that came last', () => {
  const hear = (before: AbsenceState, timeS: number, arrivedS: number) =>
    evaluateAbsence(ruleWith(), before, reading(timeS, 9), us(arrivedS)).state;
  const first = hear({ kind: 'absence', raised: false }, 0, 1);
  assert.deepEqual([first.heardUs, first.last], [us(1), { metric: 'x', timeUs: us(0), value: 9 }]);
  const [later, held, early] = [hear(HEARD, -9, 2), hear(HEARD, 5, 1), hear(HEARD, 5, 0.5)];
  assert.deepEqual([later.heardUs, later.last?.timeUs], [us(2), us(-9)], 'its clock was set back');
  assert.deepEqual([held.heardUs, held.last?.timeUs], [us(1), us(5)]);
  assert.deepEqual([early.heardUs, early.last?.timeUs], [us(1), us(5)]);
  assert.equal(hear(HEARD, 0, 1), HEARD, 'the same again');
  assert.equal(hear(HEARD, -1, 0), HEARD);
});

test('the next reading clears the alert, with how long there was none; what nobody was told of ends in silence', () => {
  const clear = (before: AbsenceState & AlertLifecycleState) =>
    evaluateAbsence(ruleWith(), before, reading(100, 9), us(101));
  assert.deepEqual(clear(MISSED).transition, {
    kind: 'cleared',
    endReason: 'recovered',
    atUs: us(101),
    severity: 'Severe',
    evidence: {
      rule_version: 3,
      limit: 60,
      measure: 100,
      readings: [{ device: 'dev-1', metric: 'x', time_us: us(100), value: 9 }],
    },
  });
  assert.equal(clear(MISSED).state.raised, false);
  for (const before of [HEARD, { ...MISSED, held: true as const }]) assert.equal(clear(before).transition, undefined);
});

test('a device is due when it has been silent for long enough, then when people are to be told again', () => {
  const due = (changes: Record<string, unknown>, state: AbsenceState & AlertLifecycleState) =>
    absenceDueUs(ruleWith(changes), 'dev-1', state);
  assert.equal(due({}, { kind: 'absence', raised: false }), undefined, 'nobody has heard it');
  assert.equal(due({}, HEARD), us(61));
  assert.equal(due({}, MISSED), undefined);
  assert.equal(due({ repeat_every_s: 30 }, MISSED), us(91));
  assert.equal(
    due({ repeat_every_s: 30 }, { ...MISSED, toldUs: undefined }),
    us(31),
    'only that it is active is known',
  );
  assert.equal(due({ repeat_every_s: 30, ...muted(80, 200) }, MISSED), us(200));
  const held = { ...MISSED, held: true as const };
  assert.equal(due(muted(50, 200), held), us(200));
  assert.equal(due(muted(0, 50), { ...held, toldUs: undefined }), us(50));
});

test('who is missed is told, told again, or kept until somebody may be told', () => {
  const pass = (
    changes: Record<string, unknown>,
    before: AbsenceState & AlertLifecycleState,
    dueS: number,
    nowS: number,
  ) => {
    const { state, transition } = fireAbsenceTimer(ruleWith(changes), 'dev-1', before, us(dueS), us(nowS));
    return [transition?.kind, (transition?.atUs ?? state.toldUs ?? 0) - START_US, state.held];
  };
  assert.deepEqual(pass({}, HEARD, 61, 500), ['raised', 61e6, undefined]);
  assert.deepEqual(pass({ repeat_every_s: 30 }, MISSED, 91, 92), ['updated', 91e6, undefined]);
  assert.deepEqual(pass({ repeat_every_s: 30 }, MISSED, 91, 121), ['updated', 91e6, undefined]);
  assert.deepEqual(pass({ repeat_every_s: 30 }, MISSED, 91, 121.000001), ['updated', 121e6, undefined], 'once for all');
  assert.deepEqual(pass(muted(50, 200), HEARD, 61, 500), [undefined, 61e6, true]);
  assert.deepEqual(pass(muted(50, 200), { ...MISSED, held: true }, 200, 500), ['raised', 200e6, undefined]);
});

test('what is told of a device that is missed is how long it has been silent, and its last reading', () => {
  const { transition } = fireAbsenceTimer(ruleWith(), 'dev-1', HEARD, us(61), us(62));
  assert.deepEqual(transition?.evidence, {
    rule_version: 3,
    limit: 60,
    measure: 60,
    readings: [{ device: 'dev-1', metric: 'x', time_us: us(0), value: 7 }],
  });
  const unknown = fireAbsenceTimer(ruleWith(), 'dev-1', { kind: 'absence', raised: false }, us(61), us(62));
  assert.deepEqual(unknown.transition?.evidence, { rule_version: 3, limit: 60, readings: [] });
});
