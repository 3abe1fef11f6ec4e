import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';

export const PROBE_METRIC = 'probe';
export const PROBE_THRESHOLD = 10;

/** Every probe reading crosses this rule's threshold, so each must cause exactly one transition. */
export const PROBE_RULE: Rule = ruleSchema.parse({
  kind: 'threshold',
  id: 'chaos-probe',
  version: 1,
  scope: { metrics: [PROBE_METRIC] },
  severity: 'Severe',
  status: 'Test',
  headline: 'A probe has gone above its limit',
  when: 'above',
  limit: PROBE_THRESHOLD,
  clear_limit: PROBE_THRESHOLD,
});
