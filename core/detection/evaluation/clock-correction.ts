/** Repairs a rule's ordering state after a device's clock, or one of its readings, was in the future. */
import { kindOf } from '../kinds/condition-kinds.ts';
import type { ConditionRuleState } from '../kinds/rule-state.ts';
import type { Peak } from '../state/breach.ts';
import { mapMetrics, ownProperty, type MetricHysteresisState, type RetainedReading } from '../state/hysteresis.ts';

/**
 * Lowers each metric's newest time to `reachedUs`, so that a reading dated after its envelope does not block later
 * ones.
 *
 * @param before the state before that reading; times that were already evaluated then stay blocked
 */
export function clampLastReadingTimes(
  state: ConditionRuleState,
  reachedUs: number,
  before?: ConditionRuleState,
): ConditionRuleState {
  const newestOf = (name: string, { newestUs }: MetricHysteresisState): number =>
    Math.min(newestUs, Math.max(reachedUs, ownProperty(before?.metrics ?? {}, name)?.newestUs ?? -Infinity));
  if (Object.entries(state.metrics).every(([name, metric]) => metric.newestUs <= newestOf(name, metric))) return state;
  const metrics = mapMetrics(state, (metric, name) => ({ ...metric, newestUs: newestOf(name, metric) }));
  return { ...(kindOf(state).withoutWaiting?.(state) ?? state), metrics };
}

/**
 * Resets ordering after the device's clock was set back. Running durations restart at `atUs`; alerts and baselines are
 * retained.
 *
 * @param atUs current time by the device's clock
 * @param countsUs current time by the log's clock
 */
export function resetReadingOrder(state: ConditionRuleState, atUs: number, countsUs: number): ConditionRuleState {
  const restart = ({ fromUs: _fromUs, unknownFromUs, ...lasting }: RetainedReading): RetainedReading => {
    const stepUs = Math.round(atUs - lasting.timeUs - (countsUs - lasting.countsUs));
    return {
      ...lasting,
      timeUs: atUs,
      countsUs,
      ...(unknownFromUs !== undefined && { unknownFromUs: unknownFromUs + stepUs }),
    };
  };
  const resetPeak = ({ value, timeUs }: Peak): Peak => ({ value, timeUs: Math.min(timeUs, atUs) });
  const resetMetric = (metric: MetricHysteresisState): MetricHysteresisState => ({
    ...metric,
    newestUs: 0,
    ...(metric.beyondSinceUs !== undefined && { beyondSinceUs: atUs }),
    ...(metric.peak !== undefined && { peak: resetPeak(metric.peak) }),
    ...(metric.withinSinceUs !== undefined && { withinSinceUs: atUs }),
    ...(metric.lasting !== undefined && { lasting: restart(metric.lasting) }),
  });
  const { breach } = state;
  const reset: ConditionRuleState = {
    ...state,
    metrics: mapMetrics(state, resetMetric),
    breach: breach && { ...breach, sinceUs: Math.min(breach.sinceUs, atUs), peak: resetPeak(breach.peak) },
    levels: state.levels?.map((level) => ({ ...level, metrics: mapMetrics(level, resetMetric) })),
    raises: state.raises?.map((raisedUs) => Math.min(raisedUs, atUs)),
    toldUs: state.toldUs === undefined ? undefined : Math.min(state.toldUs, atUs),
    untoldUs: state.untoldUs === undefined ? undefined : Math.min(state.untoldUs, atUs),
    waiting: undefined,
    watermarkUs: undefined,
    arrivedUs: undefined,
    reachedUs: undefined,
  };
  return kindOf(reset).withoutTimes?.(reset) ?? reset;
}
