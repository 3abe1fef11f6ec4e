/**
 * Advances a rule's state by readings: a range of a message at once, or one reading at a time. Both use the same code
 * of the rule kinds and of the alert lifecycle.
 */
import type { Position } from '../../geo/position.ts';
import { evaluateAbsence } from '../kinds/absence.ts';
import type { ConditionState } from '../kinds/condition-state.ts';
import { evaluateDeviation, evaluateDeviationReading } from '../kinds/deviation.ts';
import { evaluateGeofence } from '../kinds/geofence.ts';
import {
  isNewerReading,
  ownProperty,
  type Mutable,
  type ObservedValue,
  type MetricHysteresisState,
  type RetainedReading,
} from '../state/hysteresis.ts';
import { fireStepTimersBefore, isSteppedRate } from './rate-timer.ts';
import { evaluateRate } from '../kinds/rate.ts';
import { evaluateThreshold } from '../kinds/threshold.ts';
import { convertToRuleUnit, ruleUnitOf, triggerStrengthOf } from '../rules/rule-unit.ts';
import type { DeviceRule } from '../rules/rule.ts';
import {
  effectiveClearDelayS,
  advanceAlertLifecycle,
  nextLifecycleCheckUs,
  type AlertLifecycleState,
} from './alert-lifecycle.ts';
import { clampLastReadingTimes, withoutRetainedReadings } from './clock-correction.ts';
import type { ReadingWithAge } from '../state/reading-age.ts';
import { fullReadingRange, ReadingColumns } from '../state/reading-columns.ts';
import type { ConditionEvaluation, LimitCheckResult, NumericReading, RuleTransition } from '../state/reading-evaluation.ts';
import { bufferReading, type ReleasedReadings, type ReorderBuffer } from '../state/reorder-buffer.ts';
import {
  toTransitionList,
  initialRuleState,
  toOrderedTransition,
  type ConditionRule,
  type ConditionRuleState,
  type EvaluationContext,
  type OrderedTransition,
  type RuleEvaluation,
  type RuleState,
} from '../kinds/rule-state.ts';
import { ARRIVAL_GRACE_US, fireDueTimers, hasTimers, MAX_REORDER_DELAY_S } from './timers.ts';

/**
 * Evaluates one reading. Idempotent: a repeated reading changes nothing. If the rule's kind has changed, the old state
 * is discarded except for whether the alert is raised.
 */
export function evaluateRule(
  rule: DeviceRule,
  known: RuleState,
  reading: ReadingWithAge,
  context: EvaluationContext,
): RuleEvaluation {
  const before = known.kind === rule.kind ? known : { ...initialRuleState(rule, known.raised), held: known.held };
  if (rule.kind === 'absence') {
    if (before.kind !== 'absence') return { state: known, transitions: [] };
    const { state, transition } = evaluateAbsence(rule, before, reading, context.arrivedUs);
    return { state: state === before ? known : state, transitions: toTransitionList(transition) };
  }
  if (before.kind === 'absence') return { state: known, transitions: [] };
  if (rule.lateness_s === 0 && before.waiting === undefined) {
    const { state, transitions } = evaluateInOrder(rule, before, [reading], context);
    return { state: state === before ? known : state, transitions };
  }
  const mayBeBehind = rule.lateness_s > MAX_REORDER_DELAY_S || reading.age?.isLate === true;
  if (mayBeBehind && reading.timeUs <= (before.watermarkUs ?? -Infinity)) {
    return evaluateBehind(rule, before, reading, context);
  }
  const released = bufferReading(before, reading, reorderDelayUs(rule), context);
  if (released.buffer === undefined) return { state: known, transitions: [] };
  return evaluateReleasedReadings(rule, before, released, context);
}

/**
 * Evaluates consecutive live readings of a message without creating a state for each, up to and including the first on
 * which the alert lifecycle has to act. Returns undefined if the first reading has to go through `evaluateRule`: it is
 * out of order, must be buffered, or meets a state that the rule has outdated. Rate and geofence rules always do.
 *
 * @param given the rule's readings as the device sent them
 * @param converted the same in the rule's unit
 */
export function evaluateReadingRange(
  rule: DeviceRule,
  before: RuleState,
  { given, converted }: { readonly given: ReadingColumns; readonly converted: ReadingColumns },
  from: number,
  to: number,
  context: EvaluationContext,
): (RuleEvaluation & { readonly next: number }) | undefined {
  if (rule.kind === 'absence') {
    if (before.kind !== 'absence' || before.raised) return undefined;
    if (rule.per_metric === true && rule.scope.metrics.length > 1) return undefined;
    // Only the first reading of the latest time leaves a trace in the state.
    let last = to - 1;
    while (last > from && given.timesUs[last - 1] === given.timesUs[last]) last -= 1;
    const { state } = evaluateAbsence(rule, before, given.at(last), context.arrivedUs);
    return { state, transitions: NO_TRANSITIONS, next: to };
  }
  if (rule.kind === 'rate' || rule.kind === 'geofence' || before.kind !== rule.kind) return undefined;
  if (rule.lateness_s !== 0 || before.waiting !== undefined || before.unit !== ruleUnitOf(rule)) return undefined;
  const stopUs = nextLifecycleCheckUs(rule, given.device, before, given.timesUs[from] ?? 0);
  const range = { readings: converted, from, to, stopUs };
  const effective = withFlappingDelay(rule, before);
  const after =
    effective.kind === 'threshold' && before.kind === 'threshold'
      ? evaluateThreshold(effective, before, range)
      : effective.kind === 'deviation' && before.kind === 'deviation' && before.gathered === undefined
        ? evaluateDeviation(effective, before, range)
        : undefined;
  if (after === undefined) return undefined;
  const { measured, next, latest } = after;
  const { arrivedUs } = context;
  const { state, transition } = applyLifecycle(rule, before, after.state, measured, given.at(next - 1), arrivedUs);
  if (latest !== undefined && hasTimers(rule)) {
    for (const measure of latest) {
      if (measure.metric !== measured.measure.metric) retainReading(state, before.raised, measure, arrivedUs);
    }
  }
  return { state, transitions: transition === undefined ? NO_TRANSITIONS : toTransitionList(transition), next };
}

/**
 * Like `evaluateRule`, but first fires the timers that fell due between the previous reading and this one. Only for
 * rules without `lateness_s`.
 */
export function evaluateAfterGap(
  rule: ConditionRule,
  before: RuleState,
  reading: NumericReading,
  context: EvaluationContext,
): RuleEvaluation {
  const isOrdered = before.kind === rule.kind && before.waiting === undefined;
  if (!isOrdered || !hasTimers(rule) || !isNewerReading(before, reading))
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
): RuleEvaluation {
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
): { readonly state: ConditionRuleState; readonly transitions: readonly OrderedTransition[] } {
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
  { areaOf, arrivedUs, reachedUs = Infinity }: EvaluationContext,
  countsAfterUs?: number,
): { readonly state: ConditionRuleState; readonly transitions: readonly OrderedTransition[] } {
  let state = before;
  let transitions: RuleTransition[] | undefined;
  const timedRule = hasTimers(rule) ? rule : undefined;
  for (const given of readings) {
    const reading = convertToRuleUnit(rule, given);
    if (reading === undefined) continue;
    const countsUs = countsAfterUs === undefined ? arrivedUs : reading.timeUs + countsAfterUs;
    let known = withoutOtherUnit(rule, state);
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
    // Buffered readings are sorted, so each one's own time is the latest plausible time.
    const after = evaluateKind(rule, known, reading, areaOf, countsAfterUs === undefined ? reachedUs : reading.timeUs);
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

const NO_TRANSITIONS: readonly OrderedTransition[] = [];

/**
 * Discards signal state that was measured in another unit than the rule now has. The alert and its timestamps are
 * retained.
 */
function withoutOtherUnit(
  rule: ConditionRule,
  state: ConditionState & AlertLifecycleState & ReorderBuffer,
): ConditionState & AlertLifecycleState & ReorderBuffer {
  const unit = ruleUnitOf(rule);
  if (state.unit === unit) return state;
  if (state.kind === 'rate') return { ...state, unit, samples: {}, newest: undefined };
  if (state.kind !== 'deviation') return { ...withoutRetainedReadings(state), unit };
  return { ...state, unit, inputs: {}, gathered: undefined, baseline: undefined, burst: undefined };
}

/**
 * Completes the state that a rule kind has just created with the alert's state, and returns the transition, if any.
 * Mutates `created`, because spreading several objects is many times slower.
 *
 * @param given the evaluated reading as the device sent it
 * @param countsUs start of the reading's timers, by the log's clock
 * @param retained what timers need, if that is more than the measure
 */
export function applyLifecycle(
  rule: ConditionRule,
  before: ConditionRuleState,
  created: ConditionState,
  measured: LimitCheckResult,
  given: NumericReading,
  countsUs: number,
  retained?: RetainedReading,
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
  if (hasTimers(rule)) retainReading(state, state.raised, measured.measure, countsUs, position, retained);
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
  retained?: RetainedReading,
): void {
  const known: Mutable<MetricHysteresisState> | undefined = ownProperty(state.metrics, metric);
  if (known === undefined || value === undefined || (!isRaised && known.beyondSinceUs === undefined)) return;
  if (retained !== undefined) known.lasting = retained;
  else known.lasting = position === undefined ? { timeUs, countsUs, value } : { timeUs, countsUs, value, position };
}

export function withFlappingDelay<Rule extends ConditionRule>(rule: Rule, state: AlertLifecycleState): Rule {
  return rule.flapping === undefined ? rule : { ...rule, clear_after_s: effectiveClearDelayS(rule, state) };
}

const single = new ReadingColumns();

function evaluateKind(
  given: ConditionRule,
  before: ConditionState & AlertLifecycleState,
  reading: NumericReading,
  areaOf: EvaluationContext['areaOf'],
  reachedUs: number,
): ConditionEvaluation<ConditionState> {
  const rule = withFlappingDelay(given, before);
  switch (rule.kind) {
    case 'threshold':
      if (before.kind !== rule.kind) return { state: before };
      return evaluateThreshold(rule, before, fullReadingRange(single.load([reading]))) ?? { state: before };
    case 'rate':
      return before.kind === rule.kind ? evaluateRate(rule, before, reading) : { state: before };
    case 'deviation':
      return before.kind === rule.kind ? evaluateDeviationReading(rule, before, reading, reachedUs) : { state: before };
    case 'geofence':
      return before.kind === rule.kind ? evaluateGeofence(rule, before, reading, areaOf(rule.zone)) : { state: before };
    // A formula takes whole messages: see evaluate-formula.ts.
    case 'formula':
      return { state: before };
  }
}
