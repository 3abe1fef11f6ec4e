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
  const untoldUs = updateDueUs(state, measure.timeUs);
  if (!hasTrait(rule, 'hasLimit') || rule.levels.length === 0)
    return state.levels === undefined && untoldUs === state.untoldUs
      ? state
      : { ...state, levels: undefined, untoldUs };
  const levels = rule.levels.map((level, index) => {
    const before = state.levels?.[index] ?? NOT_RAISED;
    const limits = { ...rule, ...level, or_below: undefined };
    return withMetric(before, measure.metric, observe(limits, before, measure).metric);
  });
  return { ...state, levels, untoldUs };
}

/** An edit of a severity or a level has no timer, so an alert that was published with another severity is checked at once. */
function updateDueUs({ untoldUs, toldSeverity }: ConditionRuleState, nowUs: number): number | undefined {
  if (untoldUs !== undefined) return untoldUs;
  return toldSeverity === undefined ? undefined : nowUs;
}
