import type { Severity } from '../../alerts/alert.ts';
import type { HysteresisState } from './hysteresis.ts';

/** Alert state that is stored with a rule's condition state. The field names are part of the checkpoint format. */
export interface AlertLifecycleState {
  /** The condition holds, but the alert is suppressed by a mute, by maintenance or by the rule's schedule. */
  readonly held?: true | undefined;
  /** When maintenance cancelled the alert that is now held. */
  readonly pausedUs?: number | undefined;
  /** Condition state of each severity level, in the order of `rule.levels`. */
  readonly levels?: readonly HysteresisState[] | undefined;
  /** Times of the most recent raises, oldest first. Used to detect flapping. */
  readonly raises?: readonly number[] | undefined;
  /** Event time of the last published transition. */
  readonly toldUs?: number | undefined;
  /** Event time of the last transition that was suppressed and is still to be published. */
  readonly untoldUs?: number | undefined;
  /** Severity of the last published transition, if it differs from `rule.severity`. */
  readonly toldSeverity?: Severity | undefined;
}

export function pausedUsOf(state: AlertLifecycleState & { readonly raised: boolean }): number | undefined {
  return state.raised && state.held === true ? state.pausedUs : undefined;
}
