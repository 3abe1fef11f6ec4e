import { ruleSchema, type Rule } from '../../core/detection/rules/rule.ts';

/** Above 10 it raises, at 5 and below it clears, on the metrics x and y of every device. */
export function thresholdRule(changes: Record<string, unknown> = {}): Rule {
  return ruleSchema.parse({
    kind: 'threshold',
    id: 'strong-motion',
    version: 1,
    scope: { metrics: ['x', 'y'] },
    severity: 'Severe',
    status: 'Test',
    headline: 'Strong motion',
    when: 'above',
    limit: 10,
    clear_limit: 5,
    ...changes,
  });
}
