/** Applies a measure that may start or end runs, but neither raise nor clear. Timers do that afterwards. */
import type { ConditionRuleState } from '../kinds/rule-state.ts';
import type { RuleWithTimers } from './timers.ts';
import {
  advanceHysteresis,
  ownProperty,
  type HysteresisLimits,
  type HysteresisState,
  type MetricHysteresisState,
  type ObservedValue,
} from '../state/hysteresis.ts';
import { hasTrait, type RuleWith } from '../rules/rule-kinds.ts';

const NOT_RAISED: HysteresisState = { raised: false, metrics: {} };

export function withObservedMeasure(
  rule: RuleWithTimers & RuleWith<'hasLimit'>,
  state: ConditionRuleState,
  measure: ObservedValue,
): ConditionRuleState {
  return withLevels(rule, withMetric(state, measure.metric, observe(rule, state, measure)), measure);
}

/** The state of the measure's metric. */
export function observe(
  limits: HysteresisLimits,
  state: HysteresisState,
  measure: ObservedValue,
): MetricHysteresisState {
  const withoutEnd = { ...limits, duration_s: Infinity, clear_after_s: Infinity };
  const { metrics } = advanceHysteresis(withoutEnd, state, measure, []);
  return ownProperty(metrics, measure.metric) ?? { newestUs: measure.timeUs };
}

export function withMetric<State extends HysteresisState>(
  state: State,
  name: string,
  metric: MetricHysteresisState,
): State {
  return { ...state, metrics: { ...state.metrics, [name]: metric } };
}

export function withLevels(
  rule: RuleWithTimers,
  state: ConditionRuleState,
  measure: ObservedValue,
): ConditionRuleState {
  if (!hasTrait(rule, 'hasLimit') || (rule.levels.length === 0 && state.levels === undefined)) return state;
  const levels = rule.levels.map((level, index) => {
    const before = state.levels?.[index] ?? NOT_RAISED;
    return withMetric(before, measure.metric, observe({ ...rule, ...level, or_below: undefined }, before, measure));
  });
  // A level that was removed has no timer, so the severity is checked as if an update were waiting.
  const untoldUs = state.untoldUs ?? (state.toldSeverity === undefined ? undefined : measure.timeUs);
  return { ...state, levels: levels.length === 0 ? undefined : levels, untoldUs };
}
