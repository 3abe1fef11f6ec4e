import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRules } from '../../../../cli/rules-file.ts';
import { ruleSchema, type Rule } from '../../../../core/detection/rules/rule.ts';
import { listFalseAlertCases } from '../../../../measure/bench/false-alerts/cases.ts';
import { offsetsToSites } from '../../../../measure/bench/false-alerts/networks.ts';
import { countRaisedTransitions, runWithDisturbances } from '../../../../measure/bench/false-alerts/run-disturbed.ts';
import {
  poissonUpperBound,
  recordDisturbances,
  simulateDays,
} from '../../../../measure/bench/false-alerts/simulated-day.ts';

const SHIPPED = readRules('deploy/rules/earthquake.json');
/** Alerts whenever two devices trigger. */
const NAIVE: readonly Rule[] = [
  ...SHIPPED.filter(({ kind }) => kind !== 'quorum'),
  ruleSchema.parse({
    kind: 'quorum',
    id: 'naive',
    version: 1,
    severity: 'Severe',
    headline: 'Shaking',
    triggers: ['shaking'],
    k: 2,
    within_m: 150_000,
    window_s: 30,
    clear_after_s: 60,
  }),
];

for (const run of listFalseAlertCases().filter(({ name }) => name.endsWith(' 0.3 km apart, two-sensor network'))) {
  test(`${run.name}: fools a naive rule, but not the shipped ones`, () => {
    assert.ok(countRaisedTransitions(runWithDisturbances(run, NAIVE)) > 0);
    assert.equal(countRaisedTransitions(runWithDisturbances(run, SHIPPED)), 0);
  });
}

test('half a day of disturbances fools a naive rule, but not the shipped ones', async () => {
  const sites = offsetsToSites(Array.from({ length: 8 }, (_, index) => [10 * index, 0]));
  const lines: string[] = [];
  const options = {
    progress: (line: string) => lines.push(line),
    isOver: (days: number) => Promise.resolve(days >= 0.5),
  };
  // Both sets of rules have the same trigger rule.
  const recordings = recordDisturbances(SHIPPED, 1);
  const simulate = (rules: readonly Rule[]) => simulateDays(sites, rules, recordings, options);
  const naive = await simulate(NAIVE);
  assert.ok(naive.alerts > 0);
  assert.deepEqual([naive.days, naive.false_alerts_per_day, lines.length], [0.5, 2 * naive.alerts, naive.alerts]);
  for (const line of lines)
    assert.match(line, /^False alert after [\d.]+ h: [a-z-]+ at 0\.0 km, [a-z-]+ at [1-7]0\.0 km$/);
  const shipped = await simulate(SHIPPED);
  assert.ok(shipped.coincidences > 5);
  assert.deepEqual([shipped.alerts, shipped.false_alerts_per_day_upper_95], [0, 5.992]);
});

test('the upper bound matches the tables of Poisson limits', () => {
  assert.deepEqual(
    [0, 1, 10, 100].map((count) => poissonUpperBound(count).toPrecision(3)),
    ['3.00', '4.74', '17.0', '118'],
  );
});
