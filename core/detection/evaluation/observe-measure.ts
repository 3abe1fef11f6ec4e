/** Applies a measure that may start or end runs, but neither raise nor clear. Timers do that afterwards. */
import type { ConditionRuleState } from '../kinds/rule-state.ts';
import type { RuleWithTimers } from './timers.ts';
import {
  Hysteresis,
  withMetric,
  type HysteresisLimits,
  type HysteresisState,
  type MetricHysteresisState,
  type ObservedValue,
} from '../state/hysteresis.ts';
import type { Breach } from '../state/breach.ts';
import { hasTrait } from '../rules/rule-kinds.ts';

const NOT_RAISED: HysteresisState = { raised: false, metrics: {} };

/** The state of the measure's metric, and the breach that the measure may have made worse. */
export function observe(
  limits: HysteresisLimits,
  state: HysteresisState,
  { metric, timeUs, value = NaN }: ObservedValue,
): { readonly metric: MetricHysteresisState; readonly breach: Breach | undefined } {
  const hysteresis = new Hysteresis(limits, state, []);
  const tracker = hysteresis.trackerOf(metric);
  hysteresis.observe(tracker, timeUs, value);
  return { metric: tracker.state, breach: hysteresis.breach };
}

export function withLevels(
  rule: RuleWithTimers,
  state: ConditionRuleState,
  measure: ObservedValue,
): ConditionRuleState {
  if (!hasTrait(rule, 'hasLimit') || (rule.levels.length === 0 && state.levels === undefined)) return state;
  const levels = rule.levels.map((level, index) => {
    const before = state.levels?.[index] ?? NOT_RAISED;
    return withMetric(
      before,
      measure.metric,
      observe({ ...rule, ...level, or_below: undefined }, before, measure).metric,
    );
  });
  // A level that was removed has no timer, so the severity is checked as if an update were waiting.
  const untoldUs = state.untoldUs ?? (state.toldSeverity === undefined ? undefined : measure.timeUs);
  return { ...state, levels: levels.length === 0 ? undefined : levels, untoldUs };
}
