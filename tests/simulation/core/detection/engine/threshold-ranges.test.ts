import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { fireTimersUntil } from '../../../../../core/detection/evaluation/evaluate-timer.ts';
import { evaluateRule } from '../../../../../core/detection/evaluation/evaluate.ts';
import { initialRuleState } from '../../../../../core/detection/kinds/rule-state.ts';
import type { NumericReading } from '../../../../../core/detection/state/reading-evaluation.ts';
import { RuleIndex, type RuleTargetDevice } from '../../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import type { ConditionRule } from '../../../../../core/detection/kinds/condition-kinds.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';
import { columnsOf, firstRangeLength } from '../../../../support/reading-columns.ts';

const TARGET: RuleTargetDevice = { device: 'dev-1', zones: [], tags: [] };

const rules = fc
  .record(
    {
      when: fc.constantFrom('above', 'beyond'),
      duration_s: fc.constantFrom(0, 2),
      clear_after_s: fc.constantFrom(0, 2),
      unit: fc.constantFrom('Cel', 'K'),
      lateness_s: fc.constantFrom(0, 0, 1),
      repeat_every_s: fc.constant(2),
      flapping: fc.constant({ raises: 2, within_s: 5 }),
      mutes: fc.constant([{ until: new Date(1e12 + 20_000).toISOString() }]),
      metrics: fc.constantFrom(['x', 'y'], ['x', 'y', 'x']),
    },
    { requiredKeys: ['when', 'metrics'] },
  )
  .map(
    ({ metrics, ...changes }) =>
      deviceRuleSchema.parse({
        kind: 'threshold',
        id: 'warm',
        version: 1,
        scope: { metrics },
        severity: 'Minor',
        headline: 'Warm',
        limit: 9,
        clear_limit: 5,
        ...changes,
      }) as ConditionRule,
  );

/** Mostly well within the limits, at times between them or beyond, late, or of a metric that the rule does not look at. */
const samples = fc.array(
  fc.record({
    waitMs: fc.oneof({ weight: 20, arbitrary: fc.constant(500) }, fc.constantFrom(0, -700, 5000)),
    metric: fc.constantFrom('x', 'x', 'y', 'z'),
    value: fc.oneof(
      { weight: 12, arbitrary: fc.double({ min: -4, max: 4, noNaN: true }) },
      fc.constantFrom(7, 10, -10),
    ),
  }),
  { minLength: 40, maxLength: 150 },
);

test('values that are evaluated in ranges give the same result as single readings', async () => {
  let [packs, together] = [0, 0];
  await fc.assert(
    fc.property(rules, samples, fc.integer({ min: 1, max: 60 }), (rule, measured, perPack) => {
      let timeUs = 1e15;
      const readings = measured.map(({ waitMs, metric, value }): NumericReading => {
        timeUs += waitMs * 1000;
        return { device: TARGET.device, metric, timeUs, value, unit: 'Cel' };
      });
      const index = new RuleIndex([rule]);
      const states = new DeviceRuleEngine();
      const found: unknown[] = [];
      let state = initialRuleState(rule, false);
      const expected: unknown[] = [];
      for (let from = 0; from < readings.length; from += perPack) {
        const pack = readings.slice(from, from + perPack).sort((a, b) => a.timeUs - b.timeUs);
        const arrivedUs = (pack.at(-1)?.timeUs ?? 0) + 1e6;
        packs += 1;
        if (
          firstRangeLength(
            rule,
            state,
            pack.filter(({ metric }) => metric !== 'z'),
          ) > 1
        )
          together += 1;
        for (const { transition } of states.evaluate(TARGET, index, columnsOf(pack), arrivedUs)) found.push(transition);
        let previousUs = -Infinity;
        for (const reading of pack) {
          if (reading.metric === 'z') continue;
          // A value holds through a gap in the message, so a duration can elapse before the reading that ends it.
          const isAfterGap = reading.timeUs - previousUs > 1e6;
          const isFirst = previousUs === -Infinity;
          previousUs = reading.timeUs;
          if (
            isAfterGap &&
            rule.kind === 'threshold' &&
            (isFirst || rule.duration_s > 0 || rule.clear_after_s > 0) &&
            rule.lateness_s === 0
          ) {
            const held = fireTimersUntil(rule, TARGET.device, state, reading.timeUs - 1e6);
            state = held.state;
            expected.push(...held.transitions.map(({ transition }) => transition));
          }
          const evaluation = evaluateRule(rule, state, reading, { arrivedUs, areaOf: () => undefined });
          state = evaluation.state;
          expected.push(...evaluation.transitions.map(({ transition }) => transition));
        }
      }
      assert.deepEqual(found, expected);
      const kept = states.takeChanged().get('warm|dev-1') ?? initialRuleState(rule, false);
      assert.deepEqual(
        JSON.parse(JSON.stringify({ ...kept, late: undefined, limits: undefined })),
        JSON.parse(JSON.stringify(state)),
      );
    }),
    { numRuns: 200, seed: 26 },
  );
  assert.ok(together > packs / 20, `only ${together} of ${packs} messages began with a range`);
});
