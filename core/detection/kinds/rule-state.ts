/**
 * The per-device state of a rule, and the types that all ways of evaluating it share.
 */
import type { DeviceRule } from '../rules/rule.ts';
import type { AlertLifecycleState } from '../state/alert-lifecycle-state.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import type { ReorderBuffer } from '../state/reorder-buffer.ts';
import type { AbsenceState } from './absence-state.ts';
import type { Surroundings } from './condition-kind.ts';
import { kindOf, type ConditionRule, type ConditionState } from './condition-kinds.ts';

export type ConditionRuleState = ConditionState & AlertLifecycleState & ReorderBuffer;
export type AbsenceRuleState = AbsenceState & AlertLifecycleState;

/** The state of one rule for one device. */
export type RuleState = ConditionRuleState | AbsenceRuleState;

export interface RuleEvaluation<State = RuleState> {
  /** The input state itself (same reference) if nothing changed. */
  readonly state: State;
  readonly transitions: readonly OrderedTransition[];
}

export type ConditionRuleEvaluation = RuleEvaluation<ConditionRuleState>;

export const NO_TRANSITIONS: readonly never[] = [];

export interface OrderedTransition {
  readonly transition: RuleTransition;
  /** Ordinal among the transitions caused by one reading. Deterministic, so that a replay yields the same cause. */
  readonly place: number;
}

/** What a rule needs for an evaluation apart from the reading. */
export interface EvaluationContext extends Surroundings {
  /** Arrival time of the reading, Unix microseconds by the server's clock. */
  readonly arrivedUs: number;
  /**
   * Latest plausible reading time of the message, by the device's clock. A reading dated after it must not make later
   * messages look out of order. Unlimited by default.
   */
  readonly reachedUs?: number | undefined;
}

/** Tests a rule, or a rule's state. */
export function isCondition<Subject extends Pick<DeviceRule, 'kind'>>(
  subject: Subject | undefined,
): subject is Extract<Subject, Pick<ConditionRule, 'kind'>> {
  return subject !== undefined && subject.kind !== 'absence';
}

/** The state for a device of which only the alert's status is known. */
export function initialRuleState(rule: Pick<ConditionRule, 'kind'>, raised: boolean): ConditionRuleState;
export function initialRuleState(rule: Pick<DeviceRule, 'kind'>, raised: boolean): RuleState;
export function initialRuleState({ kind }: Pick<DeviceRule, 'kind'>, raised: boolean): RuleState {
  return kind === 'absence' ? { kind, raised } : kindOf({ kind }).initialState(raised);
}

/** The state itself, unless the rule's kind has changed. Then only its alert is retained. */
export function stateOfKind(rule: Pick<DeviceRule, 'kind'>, known: RuleState): RuleState {
  return known.kind === rule.kind ? known : { ...initialRuleState(rule, known.raised), held: known.held };
}

/** Deep equality. Used to stop a timer that is due but changes nothing, which would otherwise fire forever. */
export function isSameRuleState(a: RuleState, b: RuleState): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

export function toOrderedTransition(transition: RuleTransition, place: number): OrderedTransition {
  return { transition, place };
}

export function toTransitionList(transition: RuleTransition | undefined): readonly OrderedTransition[] {
  return transition === undefined ? NO_TRANSITIONS : [{ transition, place: 0 }];
}
