import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRules } from '../../../../cli/rules-file.ts';
import { ruleSchema, type Rule } from '../../../../core/detection/rules/rule.ts';
import { listFalseAlertCases } from '../../../../measure/bench/false-alerts/cases.ts';
import { offsetsToSites } from '../../../../measure/bench/false-alerts/networks.ts';
import { countRaisedTransitions, runWithDisturbances } from '../../../../measure/bench/false-alerts/run-disturbed.ts';
import { simulateDailyFalseAlerts } from '../../../../measure/bench/false-alerts/simulated-day.ts';

const SHIPPED = readRules('deploy/rules/earthquake.json');
/** Alerts whenever two devices trigger. */
const NAIVE: readonly Rule[] = [
  ...SHIPPED.filter(({ kind }) => kind !== 'quorum'),
  ruleSchema.parse({
    ...{ kind: 'quorum', id: 'naive', version: 1, severity: 'Severe', headline: 'Shaking', triggers: ['shaking'] },
    ...{ k: 2, within_m: 150_000, window_s: 30, clear_after_s: 60 },
  }),
];

for (const run of listFalseAlertCases().filter(({ name }) => name.endsWith(' 0.3 km apart, two-sensor network'))) {
  test(`${run.name}: fools a naive rule, but not the shipped ones`, () => {
    assert.ok(countRaisedTransitions(runWithDisturbances(run, NAIVE)) > 0);
    assert.equal(countRaisedTransitions(runWithDisturbances(run, SHIPPED)), 0);
  });
}

test('a sampled day extrapolates its alerts to the stretches that were left out', async () => {
  // Gravity triggers every sensor at once, so each stretch raises exactly one alert.
  const gravity = ruleSchema.parse({
    ...{ kind: 'threshold', id: 'shaking', version: 1, severity: 'Unknown', headline: 'Gravity', emits: 'trigger' },
    ...{ scope: { metrics: ['acc_z'] }, when: 'above', limit: -100, clear_limit: -100 },
  });
  const sites = offsetsToSites(Array.from({ length: 8 }, (_, index) => [index, 0]));
  const day = await simulateDailyFalseAlerts(sites, 4, [gravity, NAIVE.at(-1)!], () => Promise.resolve());
  assert.deepEqual([day.simulated, day.alerts], [4, 4]);
  assert.ok(day.coincidences > 10);
  assert.equal(Math.round(day.perDay), day.coincidences);
});
