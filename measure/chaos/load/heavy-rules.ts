import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';

export const HEAVY_METRIC = 'heavy';
const RULES = 120;

/** Many rules on one metric, so that a load that is cheap for other components can overload detection. */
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
    // A second level forces separate state for each reading.
    levels: [{ severity: 'Severe', limit: 2e9 + index, clear_limit: 2e9 }],
  }),
);
