import type { ReadingSkipReason } from '../../sensor-health/skipped-readings.ts';
import { acceptsUnit } from '../formula/outcome.ts';
import { programOf } from '../formula/program.ts';
import { hasTrait } from './rule-kinds.ts';
import { namedMetricsOf } from './rule-metrics.ts';
import { canConvertToRuleUnit } from './rule-unit.ts';
import type { DeviceRule } from './rule.ts';

export const METRIC_SKIP_REASONS = ['wrong_unit', 'not_a_number'] as const satisfies readonly ReadingSkipReason[];
export type MetricSkipReason = (typeof METRIC_SKIP_REASONS)[number];

interface SentMetric {
  readonly name: string;
  readonly unit: string | null;
  readonly isText?: boolean;
}

/** Why a rule can use no reading of a device's metric; undefined if it can. */
export function skipReasonOf(rule: DeviceRule, { name, unit, isText }: SentMetric): MetricSkipReason | undefined {
  // A geophone's velocity is not named: it reaches the rule as an acceleration.
  if (!hasTrait(rule, 'hasLimit') || !namedMetricsOf(rule).includes(name)) return undefined;
  if (isText === true) return 'not_a_number';
  const fits =
    rule.kind === 'formula'
      ? programOf(rule).inputs.every((input) => input.metric !== name || acceptsUnit(input, unit ?? undefined))
      : canConvertToRuleUnit(rule, unit);
  return fits ? undefined : 'wrong_unit';
}
