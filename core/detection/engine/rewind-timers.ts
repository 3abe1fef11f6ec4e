/** Moves the server times in a rule's state back after the log's clock was set back. Device times stay as they are. */
import { isAheadUs } from '../../time/clock-step.ts';
import type { HysteresisState } from '../state/hysteresis.ts';
import type { LateReadingState } from '../late/late-state.ts';
import type { RuleState } from '../kinds/rule-state.ts';

export interface BackwardStep {
  /** The latest time that the state can have recorded by the new clock, Unix microseconds. */
  readonly nowUs: number;
  /** Size of the step; 0 if unknown, which restarts the timers that began in the future. */
  readonly byUs: number;
}

const rewind = (atUs: number, { nowUs, byUs }: BackwardStep): number =>
  isAheadUs(atUs, nowUs) ? Math.min(nowUs, atUs - byUs) : atUs;

/** @param reorderUs the rule's reorder delay, by which the timers of a buffered reading start after its arrival */
export function rewindRuleState(state: RuleState, step: BackwardStep, reorderUs: number): RuleState {
  const optional = (atUs: number | undefined) => (atUs === undefined ? undefined : rewind(atUs, step));
  if (state.kind === 'absence') {
    const { heardUs, lastSeenUs, toldUs } = state;
    const probes = state.probes?.map((probe) => ({ ...probe, heardUs: rewind(probe.heardUs, step) }));
    return {
      ...state,
      ...(probes && { probes }),
      heardUs: optional(heardUs),
      lastSeenUs: optional(lastSeenUs),
      toldUs: optional(toldUs),
    };
  }
  const metrics: HysteresisState['metrics'] = Object.fromEntries(
    Object.entries(state.metrics).map(([name, metric]) => {
      const { lasting } = metric;
      if (lasting === undefined) return [name, metric];
      const { dueFromUs } = lasting;
      const countsUs = rewind(lasting.countsUs - reorderUs, step) + reorderUs;
      return [
        name,
        {
          ...metric,
          lasting: { ...lasting, countsUs, ...(dueFromUs !== undefined && { dueFromUs: rewind(dueFromUs, step) }) },
        },
      ];
    }),
  );
  if (state.kind === 'formula' && state.pending !== undefined) {
    const { arrivedUs, dueUs } = state.pending;
    const byUs = arrivedUs - rewind(arrivedUs, step);
    return { ...state, metrics, pending: { ...state.pending, arrivedUs: arrivedUs - byUs, dueUs: dueUs - byUs } };
  }
  return { ...state, metrics, arrivedUs: optional(state.arrivedUs) };
}

/** Returns the same object unless an upload, which pauses the rule's timers, began in the future. */
export function rewindLateState(late: LateReadingState | undefined, step: BackwardStep): LateReadingState | undefined {
  if (late?.catchUp === undefined) return late;
  const { arrivedUs, untilUs } = late.catchUp;
  const byUs = arrivedUs - rewind(arrivedUs, step);
  return byUs === 0
    ? late
    : { ...late, catchUp: { ...late.catchUp, arrivedUs: arrivedUs - byUs, untilUs: untilUs - byUs } };
}
