import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RuleDryRunner } from '../../../../../control/alerting/backtest/dry-run-rules.ts';
import { comparisonOf, ruleLimits } from '../../../../../core/detection/rules/rule-limits.ts';
import { RULE_TEMPLATES } from '../../../../../core/detection/rules/rule-templates.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';

const definition = RULE_TEMPLATES.find(({ id }) => id === 'cold-chain')?.rules[0] ?? {};
const rule = ruleSchema.parse({ ...definition, version: 1 });

test('a range has both limits', () => {
  const upper = { limit: 8, clearLimit: 7.5 };
  const common = { metrics: ['temperature'], unit: 'Cel', upper };
  assert.deepEqual(ruleLimits(rule), { ...common, lower: { limit: 2, clearLimit: 2.5 } });
});

test('a range alerts on either side after its duration, and names the limit that was crossed', () => {
  assert.ok(rule.kind === 'threshold');
  const device = {
    device: 'fridge',
    status: 'Actual',
    tags: [],
    zones: [],
    site: null,
    owner: null,
    position: undefined,
  } as const;
  const run = new RuleDryRunner({ rules: [rule], devices: [device], areas: new Map() });
  const minutes = (count: number, value: number): number[] => Array.from({ length: count }, () => value);
  const values = [[5], minutes(9, 1), [2], minutes(12, 1.9), [2.2, 2.5], minutes(12, 8.1), [7.8, 7]].flat();
  for (const [minute, value] of values.entries()) {
    const timeUs = 1.8e15 + minute * 60e6;
    const readings = [{ device: 'fridge', metric: 'temperature', unit: 'Cel', timeUs, value }];
    run.receive({ device: 'fridge', arrivedUs: timeUs, createdUs: timeUs, readings });
  }
  assert.deepEqual(
    run.transitions.map(({ kind, evidence }) => [kind, evidence.limit, evidence.readings[0]?.value]),
    [
      ['raised', 2, 1.9],
      ['cleared', 2.5, 2.5],
      ['raised', 8, 8.1],
      ['cleared', 7.5, 7],
    ],
  );
  assert.deepEqual(
    [2, 8].map((limit) => comparisonOf(rule, limit)),
    ['below', 'above'],
  );
});
