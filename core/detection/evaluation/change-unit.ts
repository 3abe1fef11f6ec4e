import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { kindOf, type ConditionRule } from '../kinds/condition-kinds.ts';
import type { ConditionRuleState } from '../kinds/rule-state.ts';
import { ruleUnitOf } from '../rules/rule-unit.ts';
import type { Peak } from '../state/breach.ts';
import { withoutRetainedReadings } from '../state/end-runs.ts';
import { mapMetrics } from '../state/hysteresis.ts';

/**
 * Follows an edit of the rule's unit: converts the peaks, and discards the other values. The alert and its times are
 * retained. Returns `state` itself if the unit is the same.
 *
 * @param metricUnit the unit of the readings, which a rule without one compares as they are
 */
export function inRuleUnit(
  rule: ConditionRule,
  state: ConditionRuleState,
  metricUnit: string | undefined,
): ConditionRuleState {
  const unit = ruleUnitOf(rule);
  if (state.unit === unit) return state;
  const kind = kindOf(rule);
  const converter = converterBetween(state.unit ?? metricUnit ?? '', unit ?? metricUnit ?? '');
  const convert = ({ value, timeUs }: Peak): Peak => ({
    value: (converter && kind.convertMeasure?.(value, converter)) ?? value,
    timeUs,
  });
  const rest: ConditionRuleState = kind.withoutHistory?.(state) ?? withoutRetainedReadings(state);
  return {
    ...rest,
    unit,
    metrics: mapMetrics(rest, (metric) => (metric.peak ? { ...metric, peak: convert(metric.peak) } : metric)),
    breach: rest.breach && { ...rest.breach, peak: convert(rest.breach.peak) },
  };
}
