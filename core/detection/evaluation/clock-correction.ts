/** Repairs a rule's ordering state after a device's clock, or one of its readings, was in the future. */
import type { ConditionState } from '../kinds/condition-state.ts';
import {
  ownProperty,
  hasBreachedThreshold,
  type HysteresisState,
  type MetricHysteresisState,
  type RetainedReading,
} from '../state/hysteresis.ts';
import type { ReorderBuffer } from '../state/reorder-buffer.ts';
import type { AlertLifecycleState } from './alert-lifecycle.ts';

type OrderedState = ConditionState & AlertLifecycleState & ReorderBuffer;

/**
 * Lowers each metric's newest time to `reachedUs`, so that a reading dated after its envelope does not block later
 * ones.
 *
 * @param before the state before that reading; times that were already evaluated then stay blocked
 */
export function clampLastReadingTimes<State extends OrderedState>(
  state: State,
  reachedUs: number,
  before?: OrderedState,
): State {
  const newestOf = (name: string, { newestUs }: MetricHysteresisState): number =>
    Math.min(newestUs, Math.max(reachedUs, ownProperty(before?.metrics ?? {}, name)?.newestUs ?? -Infinity));
  if (Object.entries(state.metrics).every(([name, metric]) => metric.newestUs <= newestOf(name, metric))) return state;
  const metrics = mapMetrics(state, (metric, name) => ({ ...metric, newestUs: newestOf(name, metric) }));
  return state.kind === 'deviation' ? { ...state, metrics, gathered: undefined } : { ...state, metrics };
}

/**
 * Resets ordering after the device's clock was set back. Running durations restart at `atUs`; alerts and baselines are
 * retained.
 *
 * @param atUs current time by the device's clock
 * @param countsUs current time by the log's clock
 */
export function resetReadingOrder<State extends OrderedState>(state: State, atUs: number, countsUs: number): State {
  const restart = ({ fromUs: _fromUs, unknownFromUs, ...lasting }: RetainedReading): RetainedReading => {
    const stepUs = Math.round(atUs - lasting.timeUs - (countsUs - lasting.countsUs));
    return {
      ...lasting,
      timeUs: atUs,
      countsUs,
      ...(unknownFromUs !== undefined && { unknownFromUs: unknownFromUs + stepUs }),
    };
  };
  const resetMetric = (metric: MetricHysteresisState): MetricHysteresisState => ({
    ...metric,
    newestUs: 0,
    ...(metric.beyondSinceUs !== undefined && { beyondSinceUs: atUs }),
    ...(metric.withinSinceUs !== undefined && { withinSinceUs: atUs }),
    ...(metric.lasting !== undefined && { lasting: restart(metric.lasting) }),
  });
  const reset: State = {
    ...state,
    metrics: mapMetrics(state, resetMetric),
    levels: state.levels?.map((level) => ({ ...level, metrics: mapMetrics(level, resetMetric) })),
    raises: state.raises?.map((raisedUs) => Math.min(raisedUs, atUs)),
    toldUs: state.toldUs === undefined ? undefined : Math.min(state.toldUs, atUs),
    untoldUs: state.untoldUs === undefined ? undefined : Math.min(state.untoldUs, atUs),
    waiting: undefined,
    watermarkUs: undefined,
    arrivedUs: undefined,
    reachedUs: undefined,
  };
  if (reset.kind === 'rate') return { ...reset, samples: {}, newest: undefined };
  return reset.kind === 'deviation' ? { ...reset, gathered: undefined } : reset;
}

/** Drops the retained readings, so that no timer fires before the next reading. */
export function withoutRetainedReadings<State extends HysteresisState>(state: State): State {
  return { ...state, metrics: mapMetrics(state, (metric) => ({ ...metric, lasting: undefined })) };
}

/** Ends the runs of the condition and of its levels, and drops the retained readings. Alerts stay as they are. */
export function withoutRuns(state: OrderedState): OrderedState {
  return { ...withoutOwnRuns(state), levels: state.levels?.map(withoutOwnRuns) };
}

function withoutOwnRuns<State extends HysteresisState>(state: State): State {
  const metrics = mapMetrics(state, (metric) => {
    const { newestUs, isLower } = metric;
    return state.raised && hasBreachedThreshold(metric) ? { newestUs, isLower, alarmed: true } : { newestUs };
  });
  return { ...state, metrics };
}

export function mapMetrics(
  { metrics }: HysteresisState,
  change: (metric: MetricHysteresisState, name: string) => MetricHysteresisState,
): HysteresisState['metrics'] {
  return Object.fromEntries(Object.entries(metrics).map(([name, metric]) => [name, change(metric, name)]));
}
