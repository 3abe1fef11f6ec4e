/**
 * Advances a rule's state by readings: a range of a message at once, or one reading at a time. Both use the same code
 * of the rule kinds and of the alert lifecycle.
 */
import type { Position } from '../../geo/position.ts';
import { kindOf, type ConditionRule, type ConditionState } from '../kinds/condition-kinds.ts';
import {
  NO_TRANSITIONS,
  toOrderedTransition,
  toTransitionList,
  type ConditionRuleEvaluation,
  type ConditionRuleState,
  type EvaluationContext,
} from '../kinds/rule-state.ts';
import { convertToRuleUnit, ruleUnitOf, triggerStrengthOf } from '../rules/rule-unit.ts';
import {
  isNewerReading,
  ownProperty,
  type MetricHysteresisState,
  type Mutable,
  type ObservedValue,
} from '../state/hysteresis.ts';
import type { ReadingWithAge } from '../state/reading-age.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import type { LimitCheckResult, NumericReading, RuleTransition } from '../state/reading-evaluation.ts';
import { bufferReading, MAX_REORDER_DELAY_S, type ReleasedReadings } from '../state/reorder-buffer.ts';
import { advanceAlertLifecycle, nextLifecycleCheckUs, withFlappingDelay } from './alert-lifecycle.ts';
import { inRuleUnit } from './change-unit.ts';
import { clampLastReadingTimes } from './clock-correction.ts';
import { fireStepTimersBefore, isSteppedRate } from './rate-timer.ts';
import { ARRIVAL_GRACE_US, fireDueTimers, hasTimers } from './timers.ts';

/** Evaluates one reading. Idempotent: a repeated reading changes nothing. */
export function evaluateRule(
  rule: ConditionRule,
  before: ConditionRuleState,
  reading: ReadingWithAge,
  context: EvaluationContext,
): ConditionRuleEvaluation {
  if (rule.lateness_s === 0 && before.waiting === undefined) return evaluateInOrder(rule, before, [reading], context);
  const mayBeBehind = rule.lateness_s > MAX_REORDER_DELAY_S || reading.age?.isLate === true;
  if (mayBeBehind && reading.timeUs <= (before.watermarkUs ?? -Infinity)) {
    return evaluateBehind(rule, before, reading, context);
  }
  const released = bufferReading(before, reading, reorderDelayUs(rule), context);
  if (released.buffer === undefined) return { state: before, transitions: NO_TRANSITIONS };
  return evaluateReleasedReadings(rule, before, released, context);
}

/**
 * Evaluates consecutive live readings of a message without creating a state for each, up to and including the first on
 * which the alert lifecycle has to act. Returns undefined if the first reading has to go through `evaluateRule`: it is
 * out of order, must be buffered, or meets a state that the rule has outdated. So do all readings of a kind without `evaluateRange`.
 *
 * @param given the rule's readings as the device sent them
 * @param converted the same in the rule's unit
 */
export function evaluateReadingRange(
  rule: ConditionRule,
  before: ConditionRuleState,
  { given, converted }: { readonly given: ReadingColumns; readonly converted: ReadingColumns },
  from: number,
  to: number,
  context: EvaluationContext,
): (ConditionRuleEvaluation & { readonly next: number }) | undefined {
  const kind = kindOf(rule);
  if (kind.evaluateRange === undefined) return undefined;
  if (rule.lateness_s !== 0 || before.waiting !== undefined || before.unit !== ruleUnitOf(rule)) return undefined;
  const stopUs = nextLifecycleCheckUs(rule, given.device, before, given.timesUs[from] ?? 0);
  const range = { readings: converted, from, to, stopUs };
  const after = kind.evaluateRange(withFlappingDelay(rule, before), before, range);
  if (after === undefined) return undefined;
  const { measured, next, latest } = after;
  const { arrivedUs } = context;
  const { state, transition } = applyLifecycle(rule, before, after.state, measured, given.at(next - 1), arrivedUs);
  if (latest !== undefined && hasTimers(rule)) {
    for (const measure of latest) {
      if (measure.metric !== measured.measure.metric) retainReading(state, before.raised, measure, arrivedUs);
    }
  }
  return { state, transitions: toTransitionList(transition), next };
}

/**
 * Like `evaluateRule`, but first fires the timers that fell due between the previous reading and this one. Only for
 * rules without `lateness_s`.
 */
export function evaluateAfterGap(
  rule: ConditionRule,
  before: ConditionRuleState,
  reading: NumericReading,
  context: EvaluationContext,
): ConditionRuleEvaluation {
  if (before.waiting !== undefined || !hasTimers(rule) || !isNewerReading(before, reading))
    return evaluateRule(rule, before, reading, context);
  return evaluateInOrder(rule, before, [reading], context, context.arrivedUs - reading.timeUs);
}

/**
 * Evaluates a reading that is behind the watermark. A backlog is uploaded in parts, so one metric may be evaluated
 * completely before another arrives; order is then enforced per metric.
 */
function evaluateBehind(
  rule: ConditionRule,
  before: ConditionRuleState,
  reading: NumericReading,
  context: EvaluationContext,
): ConditionRuleEvaluation {
  const { state, transitions } = evaluateInOrder(rule, before, [reading], context);
  const { waiting, arrivedUs, reachedUs } = before;
  return { state: state === before ? before : { ...state, waiting, arrivedUs, reachedUs }, transitions };
}

export function reorderDelayUs({ lateness_s: latenessS }: ConditionRule): number {
  return Math.min(latenessS, MAX_REORDER_DELAY_S) * 1e6;
}

/** Evaluates the readings that the reorder buffer has released. */
export function evaluateReleasedReadings(
  rule: ConditionRule,
  before: ConditionRuleState,
  { readings, buffer, delayUs }: ReleasedReadings,
  context: EvaluationContext,
): ConditionRuleEvaluation {
  const countsAfterUs = delayUs + reorderDelayUs(rule);
  const { state, transitions } = evaluateInOrder(rule, before, readings, context, countsAfterUs);
  const known = buffer?.watermarkUs === undefined ? state : clampLastReadingTimes(state, buffer.watermarkUs);
  return {
    state: { ...known, waiting: undefined, arrivedUs: undefined, reachedUs: undefined, ...buffer },
    transitions,
  };
}

/**
 * @param countsAfterUs for buffered readings, the delay from a reading's time to the start of its timers. Other
 * readings start their timers on arrival.
 */
function evaluateInOrder(
  rule: ConditionRule,
  before: ConditionRuleState,
  readings: readonly NumericReading[],
  context: EvaluationContext,
  countsAfterUs?: number,
): ConditionRuleEvaluation {
  const { arrivedUs, reachedUs = Infinity } = context;
  let state = before;
  let transitions: RuleTransition[] | undefined;
  const kind = kindOf(rule);
  const timedRule = hasTimers(rule) ? rule : undefined;
  for (const given of readings) {
    const reading = convertToRuleUnit(rule, given);
    if (reading === undefined) continue;
    const countsUs = countsAfterUs === undefined ? arrivedUs : reading.timeUs + countsAfterUs;
    let known = inRuleUnit(rule, state, given.unit);
    if (timedRule !== undefined && countsAfterUs !== undefined) {
      const until = fireDueTimers(timedRule, reading.device, known, reading.timeUs - ARRIVAL_GRACE_US);
      if (until.transitions.length > 0) (transitions ??= []).push(...until.transitions);
      known = state = until.state;
    }
    if (isSteppedRate(rule) && reading.timeUs <= reachedUs) {
      const until = fireStepTimersBefore(rule, known, reading);
      if (until.transitions.length > 0) (transitions ??= []).push(...until.transitions);
      if (until.state !== known) known = state = until.state;
    }
    known = kind.withoutExpired?.(known, reading) ?? known;
    // Buffered readings are sorted, so each one's own time is the latest plausible time.
    const plausibleUs = countsAfterUs === undefined ? reachedUs : reading.timeUs;
    const after = kind.evaluate(withFlappingDelay(rule, known), known, reading, context, plausibleUs);
    if (after.state === known) continue;
    if (after.measured === undefined) {
      state = { ...known, ...after.state };
      continue;
    }
    const decided = applyLifecycle(rule, known, after.state, after.measured, given, countsUs);
    state = decided.state;
    if (decided.transition !== undefined) (transitions ??= []).push(decided.transition);
  }
  return { state, transitions: transitions === undefined ? NO_TRANSITIONS : transitions.map(toOrderedTransition) };
}

/**
 * Completes the state that a rule kind has just created with the alert's state, and returns the transition, if any.
 * Mutates `created`, because spreading several objects is many times slower.
 *
 * @param given the evaluated reading as the device sent it
 * @param countsUs start of the reading's timers, by the log's clock
 */
function applyLifecycle(
  rule: ConditionRule,
  before: ConditionRuleState,
  created: ConditionState,
  measured: LimitCheckResult,
  given: NumericReading,
  countsUs: number,
): { readonly state: ConditionRuleState; readonly transition: RuleTransition | undefined } {
  const { alert, transition } = advanceAlertLifecycle(rule, given.device, before, created, measured);
  const state: Mutable<ConditionRuleState> = created;
  if (!state.raised) state.breach = undefined;
  if (alert.held !== undefined) state.held = alert.held;
  if (alert.pausedUs !== undefined) state.pausedUs = alert.pausedUs;
  if (alert.levels !== undefined) state.levels = alert.levels;
  if (alert.raises !== undefined) state.raises = alert.raises;
  if (alert.toldUs !== undefined) state.toldUs = alert.toldUs;
  if (alert.untoldUs !== undefined) state.untoldUs = alert.untoldUs;
  if (alert.toldSeverity !== undefined) state.toldSeverity = alert.toldSeverity;
  if (before.watermarkUs !== undefined) state.watermarkUs = before.watermarkUs;
  if (before.unit !== undefined) state.unit = before.unit;
  const { position } = given;
  if (hasTimers(rule)) retainReading(state, state.raised, measured.measure, countsUs, position, measured.retained);
  else if (isSteppedRate(rule)) retainReading(state, true, given, countsUs);
  if (transition === undefined) return { state, transition };
  const strength = triggerStrengthOf(rule, given, transition);
  return { state, transition: { ...transition, ...(position && { position }), ...(strength && { strength }) } };
}

/** Stores a measure in a newly created state if a timer may need it. */
function retainReading(
  state: ConditionRuleState,
  isRaised: boolean,
  { metric, timeUs, value }: ObservedValue,
  countsUs: number,
  position?: Position,
  retained?: LimitCheckResult['retained'],
): void {
  const known: Mutable<MetricHysteresisState> | undefined = ownProperty(state.metrics, metric);
  if (known === undefined || value === undefined || (!isRaised && known.beyondSinceUs === undefined)) return;
  if (retained !== undefined) known.lasting = { timeUs, countsUs, value, ...retained };
  else known.lasting = position === undefined ? { timeUs, countsUs, value } : { timeUs, countsUs, value, position };
}
