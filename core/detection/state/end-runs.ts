/** Takes from a state what is no longer known to hold. Its alert stays as it is. */
import type { AlertLifecycleState } from './alert-lifecycle-state.ts';
import { hasBreachedThreshold, mapMetrics, type HysteresisState } from './hysteresis.ts';

/** Drops the retained readings, so that no timer fires before the next reading. */
export function withoutRetainedReadings<State extends HysteresisState>(state: State): State {
  return { ...state, metrics: mapMetrics(state, (metric) => ({ ...metric, lasting: undefined })) };
}

/** Ends the runs of the condition and of its levels, and drops the retained readings, of all measures or of some. */
export function withoutRuns<State extends HysteresisState & AlertLifecycleState>(
  state: State,
  isEnded = (_name: string) => true,
): State {
  return { ...withoutOwnRuns(state, isEnded), levels: state.levels?.map((level) => withoutOwnRuns(level, isEnded)) };
}

function withoutOwnRuns<State extends HysteresisState>(state: State, isEnded: (name: string) => boolean): State {
  const metrics = mapMetrics(state, (metric, name) => {
    if (!isEnded(name)) return metric;
    const { newestUs, isLower } = metric;
    return state.raised && hasBreachedThreshold(metric) ? { newestUs, isLower, alarmed: true } : { newestUs };
  });
  return { ...state, metrics };
}
