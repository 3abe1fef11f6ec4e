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

/** Applies the measure to the run of each severity level. */
export function withLevels(
  rule: RuleWithTimers,
  state: ConditionRuleState,
  measure: ObservedValue,
): ConditionRuleState {
  if (!hasTrait(rule, 'hasLimit')) return state;
  const hasLevels = rule.levels.length > 0;
  if (!hasLevels && state.levels === undefined) return state;
  const levels = rule.levels.map((level, index) => {
    const before = state.levels?.[index] ?? NOT_RAISED;
    const limits = { ...rule, ...level, or_below: undefined };
    return withMetric(before, measure.metric, observe(limits, before, measure).metric);
  });
  return { ...state, levels: hasLevels ? levels : undefined, untoldUs: updateDueUs(state, measure.timeUs) };
}

/** A level that was removed has no timer, so an alert that was published at a level is checked as if an update were due. */
function updateDueUs({ untoldUs, toldSeverity }: ConditionRuleState, nowUs: number): number | undefined {
  if (untoldUs !== undefined) return untoldUs;
  const isPublishedAtLevel = toldSeverity !== undefined;
  return isPublishedAtLevel ? nowUs : undefined;
}
