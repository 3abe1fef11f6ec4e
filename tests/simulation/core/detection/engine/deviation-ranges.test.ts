import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { evaluateRule } from '../../../../../core/detection/evaluation/evaluate.ts';
import { initialRuleState, type ConditionRuleState } from '../../../../../core/detection/kinds/rule-state.ts';
import type { NumericReading } from '../../../../../core/detection/state/reading-evaluation.ts';
import { RuleIndex, type RuleTargetDevice } from '../../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import type { ConditionRule } from '../../../../../core/detection/kinds/condition-kinds.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';
import { columnsOf, firstRangeLength } from '../../../../support/reading-columns.ts';

const TARGET: RuleTargetDevice = { device: 'dev-1', zones: [], tags: [] };
const SECOND_US = 1e6;

function shakingRule(changes: Record<string, unknown>): ConditionRule {
  return deviceRuleSchema.parse({
    kind: 'deviation',
    id: 'shaking',
    version: 1,
    scope: { metrics: ['x', 'y'] },
    severity: 'Unknown',
    headline: 'Shaking',
    measure: 'sta_lta',
    short_s: 0.5,
    long_s: 3,
    highpass_hz: 0.5,
    noise_floor: 0.01,
    limit: 9,
    clear_limit: 2,
    spike_s: 0.1,
    ...changes,
  }) as ConditionRule;
}

const rules = fc
  .record(
    {
      highpass_hz: fc.constantFrom(0.5, 2),
      clear_after_s: fc.constantFrom(0, 1),
      duration_s: fc.constantFrom(0, 0.2),
      unit: fc.constantFrom('m/s2', 'km/h'),
      lateness_s: fc.constantFrom(0, 1),
    },
    { requiredKeys: [] },
  )
  .map(shakingRule);

/** What two axes measure: mostly noise, at times a spike, a burst, a gap, or one axis alone. */
const samples = fc.array(
  fc.record({
    waitMs: fc.oneof({ weight: 30, arbitrary: fc.constant(32) }, fc.constantFrom(0, 5000)),
    values: fc.tuple(fc.double({ min: -1, max: 1, noNaN: true }), fc.double({ min: -1, max: 1, noNaN: true })),
    strength: fc.oneof({ weight: 30, arbitrary: fc.constant(0.01) }, fc.constantFrom(1, 100)),
    axes: fc.oneof({ weight: 50, arbitrary: fc.constant(['x', 'y']) }, fc.constantFrom(['x'], ['y', 'x'])),
  }),
  { minLength: 150, maxLength: 400 },
);

function readingsOf(measured: typeof samples extends fc.Arbitrary<infer Samples> ? Samples : never): NumericReading[] {
  let timeUs = 1e15;
  return measured.flatMap(({ waitMs, values, strength, axes }) => {
    timeUs += waitMs * 1000;
    return axes.map((metric, axis) => {
      const value = strength * (values[axis] ?? 0);
      return { device: TARGET.device, metric, timeUs, value, unit: 'm/s2' };
    });
  });
}

test('samples that are evaluated in ranges give the same result as single readings', async () => {
  let [packs, together] = [0, 0];
  await fc.assert(
    fc.property(rules, samples, fc.integer({ min: 1, max: 200 }), (rule, measured, perPack) => {
      // Ends with a complete sample: an incomplete one waits in `axes` for messages, and in `gathered` for readings.
      const readings = readingsOf([...measured, { waitMs: 32, values: [0, 0], strength: 0.01, axes: ['x', 'y'] }]);
      const index = new RuleIndex([rule]);
      const states = new DeviceRuleEngine();
      const found: unknown[] = [];
      let expectedState = initialRuleState(rule, false);
      const expected: unknown[] = [];
      for (let from = 0; from < readings.length; from += perPack) {
        const pack = readings.slice(from, from + perPack);
        const arrivedUs = (pack.at(-1)?.timeUs ?? 0) + SECOND_US;
        const before = expectedState;
        packs += 1;
        if (pack[0]?.metric === 'x' && firstRangeLength(rule, before, pack) > 2) together += 1;
        for (const { transition } of states.evaluate(TARGET, index, columnsOf(pack), arrivedUs)) found.push(transition);
        for (const reading of pack) {
          const evaluation = evaluateRule(rule, expectedState, reading, { arrivedUs, areaOf: () => undefined });
          expectedState = evaluation.state;
          expected.push(...evaluation.transitions.map(({ transition }) => transition));
        }
      }
      assert.deepEqual(found, expected);
      const kept = states.takeChanged().get('shaking|dev-1') ?? initialRuleState(rule, false);
      assert.deepEqual(JSON.parse(JSON.stringify(kept)), JSON.parse(JSON.stringify(expectedState)));
    }),
    { numRuns: 80, seed: 41 },
  );
  assert.ok(together > packs / 50, `only ${together} of ${packs} messages began with a range`);
});

/** Both axes, ten times a second. */
function measure(fromS: number, untilS: number, amplitude = 0.01, unit = 'm/s'): NumericReading[] {
  return Array.from({ length: Math.round((untilS - fromS) * 10) }, (_, index) => index).flatMap((index) => {
    const timeUs = Math.round((fromS + index / 10) * SECOND_US);
    const value = index % 2 === 0 ? amplitude : -amplitude;
    return [
      { device: TARGET.device, metric: 'x', timeUs, value, unit },
      { device: TARGET.device, metric: 'y', timeUs, value: value / 2, unit },
    ];
  });
}

test('a range takes a whole message, at rest and during shaking, and ends only for a transition', () => {
  const rule = shakingRule({ spike_s: 0, clear_after_s: 60, emits: 'trigger' });
  const [states, rules] = [new DeviceRuleEngine(), new RuleIndex([rule])];
  const send = (readings: readonly NumericReading[]): ConditionRuleState => {
    states.evaluate(TARGET, rules, columnsOf(readings), 0);
    return (states.takeChanged().get('shaking|dev-1') ?? assert.fail('no state')) as ConditionRuleState;
  };
  const quiet = send(measure(0, 4));
  assert.equal(firstRangeLength(rule, quiet, measure(4, 9)), 100);
  assert.equal(firstRangeLength(rule, quiet, [...measure(4, 5), ...measure(5, 6, 1)]), 22);
  const shaking = send(measure(4, 5, 1));
  assert.equal(shaking.raised, true);
  assert.equal(firstRangeLength(rule, shaking, measure(5, 10, 1)), 100);
  assert.equal(firstRangeLength(rule, shaking, [...measure(5, 6, 1), ...measure(6, 7, 5)]), 22);
});

const only = (name: string, readings: readonly NumericReading[]) => readings.filter(({ metric }) => metric === name);
const LEVELS = { levels: [{ severity: 'Severe', limit: 20, clear_limit: 10 }] };
const FLAPPING = { flapping: { raises: 2, within_s: 60 } };

const afterQuiet: readonly {
  name: string;
  packs: readonly (readonly NumericReading[])[];
  /** Of the rule, during the first four seconds and after them. */
  before?: Record<string, unknown>;
  after?: Record<string, unknown>;
}[] = [
  { name: 'shaking begins in its middle', packs: [[...measure(4, 5), ...measure(5, 6, 1)]] },
  { name: 'shaking begins with it', packs: [measure(4, 5, 1)], after: { spike_s: 0 } },
  { name: 'it comes twice', packs: [measure(3, 4), measure(3.9, 5, 0.012)] },
  { name: 'it follows a long gap', packs: [measure(10, 11)] },
  { name: 'its axes have another order', packs: [measure(4, 4.1).toReversed()] },
  { name: 'its axes have different times', packs: [[...only('x', measure(4, 4.1)), ...only('y', measure(4.1, 4.2))]] },
  { name: 'it ends within a sample', packs: [measure(4, 5).slice(0, -1), measure(4.9, 5, 0.012)] },
  { name: 'its values have to be converted', packs: [measure(4, 5)], before: { unit: 'km/h' } },
  { name: 'the rule has got a unit', packs: [measure(4, 5)], after: { unit: 'm/s' } },
  { name: 'the rule has got another axis', packs: [measure(4, 5)], before: { scope: { metrics: ['x'] } }, after: {} },
  { name: 'the rule waits for late readings', packs: [measure(4, 5)], after: { lateness_s: 1 } },
  { name: 'the rule waits no more', packs: [measure(4, 5), measure(5, 6)], before: { lateness_s: 1 }, after: {} },
  { name: 'the rule has levels', packs: [measure(4, 5)], before: LEVELS },
  {
    name: 'the rule counts its alerts',
    packs: [measure(4, 5, 1), measure(5, 9), measure(9, 10)],
    before: { ...FLAPPING, spike_s: 0 },
  },
];

for (const { name, packs, before = {}, after = before } of afterQuiet) {
  test(`a pack of a quiet device comes to the same as its single readings when ${name}`, () => {
    const states = new DeviceRuleEngine();
    let expected = initialRuleState(shakingRule(before), false);
    for (const [index, pack] of [measure(0, 4), ...packs].entries()) {
      const rule = shakingRule(index === 0 ? before : after);
      assert.ok(rule.kind === 'deviation');
      states.evaluate(TARGET, new RuleIndex([rule]), columnsOf(pack), 0);
      for (const reading of pack.filter(({ metric }) => rule.scope.metrics.includes(metric))) {
        expected = evaluateRule(rule, expected, reading, { arrivedUs: 0, areaOf: () => undefined }).state;
      }
    }
    // An incomplete sample waits in `axes` for packs, and in `gathered` for single readings.
    const kept = { ...states.takeChanged().get('shaking|dev-1'), axes: undefined, late: undefined };
    assert.deepEqual(
      JSON.parse(JSON.stringify(kept)),
      JSON.parse(JSON.stringify({ ...expected, gathered: undefined })),
    );
  });
}
