import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';

export const HEAVY_METRIC = 'heavy';
const RULES = 120;

/** So many for one metric that detection can be given more than it gets done, by a load that costs all others little. */
export const HEAVY_RULES: readonly Rule[] = Array.from({ length: RULES }, (_, index) =>
  ruleSchema.parse({
    kind: 'threshold',
    id: `chaos-heavy-${index}`,
    version: 1,
    scope: { metrics: [HEAVY_METRIC] },
    severity: 'Minor',
    status: 'Test',
    headline: 'Nothing is as heavy',
    when: 'above',
    limit: 1e9 + index,
    clear_limit: 1e9,
    // Each reading needs a state of its own then.
    levels: [{ severity: 'Severe', limit: 2e9 + index, clear_limit: 2e9 }],
  }),
);
