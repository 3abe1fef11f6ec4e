/** What keeps readings in order, where the clock of a device, or one of its readings, was ahead. */
import type { HoldingState } from '../kinds/holding-state.ts';
import { ownOf, type HysteresisState, type MetricState } from '../kinds/hysteresis.ts';
import type { Waiting } from './lateness.ts';
import type { AlertMemory } from './alert-lifecycle.ts';

type OrderedState = HoldingState & AlertMemory & Waiting;

/**
 * Readings after `reachedUs` are news again: the newest one was ahead of its envelope.
 *
 * @param before it: what was old then stays old
 */
export function allowAfter<State extends OrderedState>(state: State, reachedUs: number, before?: OrderedState): State {
  const newestOf = (name: string, { newestUs }: MetricState): number =>
    Math.min(newestUs, Math.max(reachedUs, ownOf(before?.metrics ?? {}, name)?.newestUs ?? -Infinity));
  if (Object.entries(state.metrics).every(([name, metric]) => metric.newestUs <= newestOf(name, metric))) return state;
  const metrics = mapMetrics(state, (metric, name) => ({ ...metric, newestUs: newestOf(name, metric) }));
  return state.kind === 'deviation' ? { ...state, metrics, gathered: undefined } : { ...state, metrics };
}

/**
 * The clock of the device was set back: no reading is old any more, and what holds is as if it had begun when that was found.
 * Alerts and baselines stay.
 *
 * @param atUs     by the device's clock as it is now
 * @param countsUs by the clock of the log
 */
export function beginAnew<State extends OrderedState>(state: State, atUs: number, countsUs: number): State {
  const begin = (metric: MetricState): MetricState => ({
    ...metric,
    newestUs: 0,
    ...(metric.beyondSinceUs !== undefined && { beyondSinceUs: atUs }),
    ...(metric.withinSinceUs !== undefined && { withinSinceUs: atUs }),
    ...(metric.lasting !== undefined && { lasting: { ...metric.lasting, timeUs: atUs, countsUs } }),
  });
  const begun: State = {
    ...state,
    metrics: mapMetrics(state, begin),
    levels: state.levels?.map((level) => ({ ...level, metrics: mapMetrics(level, begin) })),
    raises: state.raises?.map((raisedUs) => Math.min(raisedUs, atUs)),
    toldUs: state.toldUs === undefined ? undefined : Math.min(state.toldUs, atUs),
    untoldUs: state.untoldUs === undefined ? undefined : Math.min(state.untoldUs, atUs),
    waiting: undefined,
    watermarkUs: undefined,
    arrivedUs: undefined,
    reachedUs: undefined,
  };
  if (begun.kind === 'rate') return { ...begun, samples: {}, newest: undefined };
  return begun.kind === 'deviation' ? { ...begun, gathered: undefined } : begun;
}

/** Only readings decide from here on, until there is one. */
export function withoutLasting<State extends HysteresisState>(state: State): State {
  return { ...state, metrics: mapMetrics(state, (metric) => ({ ...metric, lasting: undefined })) };
}

function mapMetrics(
  { metrics }: HysteresisState,
  change: (metric: MetricState, name: string) => MetricState,
): HysteresisState['metrics'] {
  return Object.fromEntries(Object.entries(metrics).map(([name, metric]) => [name, change(metric, name)]));
}
