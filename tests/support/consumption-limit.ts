import assert from 'node:assert/strict';
import { planLimit, type LimitRequest } from '../../core/detection/rules/plan-limits.ts';
import { ruleSchema, type RateRule } from '../../core/detection/rules/rule.ts';

/** The rule that saving a limit on the consumption of `water` gives. */
export function consumptionLimit(request: Partial<LimitRequest>, id = 'limit-water', version = 1): RateRule {
  const context = { id, own: undefined, replaced: undefined, overrides: [], language: 'en' } as const;
  const planned = planLimit({ metric: 'water', severity: 'Minor', ...request }, context);
  const rule = ruleSchema.parse({ ...planned, version });
  assert.equal(rule.kind, 'rate');
  return rule;
}
