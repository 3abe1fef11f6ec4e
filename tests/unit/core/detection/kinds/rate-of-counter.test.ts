import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { deviceRuleSchema, type DeviceRule } from '../../../../../core/detection/rules/rule.ts';
import { replayHistory } from '../../../../support/rule-history.ts';

function ruleWith(members: Record<string, unknown>): DeviceRule {
  return deviceRuleSchema.parse({
    kind: 'rate',
    id: 'meter',
    version: 1,
    scope: { metrics: ['pulses'] },
    severity: 'Severe',
    headline: 'The meter runs too fast or too slowly',
    over_s: 60,
    counter: true,
    ...members,
  });
}

/** Of a meter that is read every so many seconds and begins anew at 0 at some of the times. */
function readMeter(everyS: number, steps: readonly (number | 'restart')[]): (readonly [number, number, string])[] {
  let value = 70_000;
  return steps.map((step, index) => {
    value = step === 'restart' ? 0 : value + step;
    return [index * everyS, value, 'pulses'];
  });
}

const told = (rule: DeviceRule, samples: ReturnType<typeof readMeter>): readonly string[] =>
  replayHistory(rule, samples, () => true).transitions.map(({ kind, atUs }) => `${kind}@${atUs / 1e6}`);

const STEADY = [12, 12, 12, 'restart', 12, 12, 12, 12] as const;

test('a meter that begins anew has not stood still, and has not run backwards', () => {
  const stalled = { when: 'below', limit: 0.1, clear_limit: 0.15 };
  assert.deepEqual(told(ruleWith(stalled), readMeter(60, STEADY)), []);
  assert.deepEqual(told(ruleWith({ ...stalled, counter: false }), readMeter(60, STEADY)), [
    'raised@180',
    'cleared@240',
  ]);
});

test('what runs too fast goes on through a restart as one alert', () => {
  const burst = { when: 'above', limit: 0.15, clear_limit: 0.1 };
  assert.deepEqual(told(ruleWith(burst), readMeter(60, STEADY)), ['raised@60']);
});

test('a long stretch is measured without the restarts in it', () => {
  const steps = Array.from({ length: 60 }, (_, index) => (index % 10 === 9 ? ('restart' as const) : 12));
  const burst = ruleWith({ when: 'above', limit: 0.19, clear_limit: 0.1, over_s: 600 });
  const { transitions } = replayHistory(burst, readMeter(60, steps));
  assert.deepEqual(
    transitions.map(({ kind, evidence }) => [kind, evidence.measure]),
    [['raised', 0.2]],
  );
});

test('a steady meter has its rate or none, wherever it begins anew', async () => {
  const steps = fc.array(fc.oneof({ weight: 5, arbitrary: fc.constant(30) }, fc.constant('restart' as const)), {
    minLength: 5,
    maxLength: 60,
  });
  await fc.assert(
    fc.property(steps, fc.constantFrom(10, 30, 60), fc.constantFrom(60, 300, 900), (taken, everyS, overS) => {
      const perS = 30 / everyS;
      // Of two restarts in a row nobody sees the second one.
      const samples = readMeter(
        everyS,
        taken.filter((step, index) => step !== 'restart' || taken[index - 1] !== 'restart'),
      );
      for (const limits of [
        { when: 'above', limit: perS * 1.000001, clear_limit: perS },
        { when: 'below', limit: perS * 0.999999, clear_limit: perS },
      ])
        assert.deepEqual(told(ruleWith({ ...limits, over_s: overS }), samples), []);
    }),
  );
});

const every = (seconds: number, ...values: readonly number[]) =>
  values.map((value, index) => [index * seconds, value, 'pulses'] as const);
const LEAK = ruleWith({ when: 'above', limit: 0.5, clear_limit: 0.3 });

test('a counter that drops out and returns to its earlier value has not consumed the difference', () => {
  for (const dropout of [[0], [0, 0, 0], [-1], [900], [40, 0], [0, 1], [0, 1, 0, 1, 2]])
    assert.deepEqual(told(LEAK, every(60, 980, 990, 1000, ...dropout, 1020, 1030, 1040)), [], String(dropout));
  assert.deepEqual(told(LEAK, every(60, 990, 1000, 0, 998, 1010)), []);
  assert.deepEqual(
    told(LEAK, every(5, ...Array.from({ length: 40 }, (_, index) => (index === 20 ? 0 : 1000 + index)))),
    [],
  );
});

test('consumption during a dropout, or after a real reset, still raises an alert', () => {
  assert.deepEqual(told(LEAK, every(60, 990, 1000, 0, 1090)), ['raised@180']);
  assert.deepEqual(told(LEAK, every(60, 990, 1000, 0, 400)), ['raised@180']);
  assert.deepEqual(told(LEAK, every(60, 95, 100, 0, 25, 50, 101)), ['raised@300']);
  assert.deepEqual(told(LEAK, every(60, 1000, ...Array<number>(70).fill(0), 1000)), ['raised@4260']);
});

test('a dropout is recognised soon after a real reset, and in a meter that reports rarely', () => {
  assert.deepEqual(told(LEAK, every(60, 9000, 0, 25, 50, 75, 100, 0, 105)), []);
  assert.deepEqual(told(LEAK, every(7200, 50_000, 0, 1, 50_004)), []);
});
