/**
 * The per-device state of a rule, and the types that all ways of evaluating it share.
 */
import type { ZoneArea } from '../../geo/zone-area.ts';
import type { AbsenceState } from './absence-state.ts';
import type { ConditionState } from './condition-state.ts';
import type { AbsenceRule, DeviceRule } from '../rules/rule.ts';
import type { AlertLifecycleState } from '../evaluation/alert-lifecycle.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import type { ReorderBuffer } from '../state/reorder-buffer.ts';

export type ConditionRule = Exclude<DeviceRule, AbsenceRule>;

export type ConditionRuleState = ConditionState & AlertLifecycleState & ReorderBuffer;

/** The state of one rule for one device. */
export type RuleState = ConditionRuleState | (AbsenceState & AlertLifecycleState);

export interface RuleEvaluation {
  /** The input state itself (same reference) if nothing changed. */
  readonly state: RuleState;
  readonly transitions: readonly OrderedTransition[];
}

export interface OrderedTransition {
  readonly transition: RuleTransition;
  /** Ordinal among the transitions caused by one reading. Deterministic, so that a replay yields the same cause. */
  readonly place: number;
}

/** What a rule needs for an evaluation apart from the reading. */
export interface EvaluationContext {
  /** Arrival time of the reading, Unix microseconds by the server's clock. */
  readonly arrivedUs: number;
  /**
   * Latest plausible reading time of the message, by the device's clock. A reading dated after it must not make later
   * messages look out of order. Unlimited by default.
   */
  readonly reachedUs?: number | undefined;
  readonly areaOf: (zone: string) => ZoneArea | undefined;
}

/** The state for a device of which only the alert's status is known. */
export function initialRuleState({ kind }: Pick<DeviceRule, 'kind'>, raised: boolean): RuleState {
  switch (kind) {
    case 'threshold':
      return { kind, raised, metrics: {} };
    case 'rate':
      return { kind, raised, metrics: {}, samples: {} };
    case 'deviation':
      return { kind, raised, metrics: {}, inputs: {} };
    case 'geofence':
    case 'formula':
      return { kind, raised, metrics: {} };
    case 'absence':
      return { kind, raised };
  }
}

/** Deep equality. Used to stop a timer that is due but changes nothing, which would otherwise fire forever. */
export function isSameRuleState(a: RuleState, b: RuleState): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

export function toOrderedTransition(transition: RuleTransition, place: number): OrderedTransition {
  return { transition, place };
}

export function toTransitionList(transition: RuleTransition | undefined): readonly OrderedTransition[] {
  return transition === undefined ? [] : [{ transition, place: 0 }];
}
