import type { ZoneArea } from '../../geo/zone-area.ts';
import { absenceDueUs, evaluateAbsence, fireAbsenceTimer, type AbsenceState } from '../kinds/absence.ts';
import type { ArrivedReading } from './arrived-reading.ts';
import { evaluateDeviation } from '../kinds/deviation.ts';
import { evaluateGeofence } from '../kinds/geofence.ts';
import type { ConditionState } from '../kinds/condition-state.ts';
import { flushBuffer, flushDueUs, bufferReading, type ReleasedReadings, type ReorderBuffer } from './reorder-buffer.ts';
import {
  hasTimers,
  MAX_REORDER_DELAY_S,
  nextRuleTimer,
  fireRuleTimer,
  type TimerRule,
  type RuleTimer,
  type QuietUntil,
} from './timers.ts';
import { clampNewestTimes, resetOrdering, withoutRetainedReadings } from './clock-correction.ts';
import { evaluateRate } from '../kinds/rate.ts';
import { inRuleUnit, triggerStrengthOf, ruleUnitOf } from '../rules/rule-unit.ts';
import { isNewerReading, ownProperty, type MetricState } from '../kinds/hysteresis.ts';
import type { KindEvaluation, MeasureResult, NumericReading, RuleTransition } from './reading-evaluation.ts';
import type { AbsenceRule, DeviceRule } from '../rules/rule.ts';
import { clearAfterS, decideAlert, type AlertState } from './alert-lifecycle.ts';
import { evaluateThreshold } from '../kinds/threshold.ts';

export type ConditionRule = Exclude<DeviceRule, AbsenceRule>;

type ConditionRuleState = ConditionState & AlertState & ReorderBuffer;

/**
 * Timers run this far behind the newest message, to allow for the delay between ingest accepting a message and
 * appending it to the log.
 */
export const ARRIVAL_GRACE_US = 1_000_000;

/** The state of one rule for one device. */
export type RuleState = ConditionRuleState | (AbsenceState & AlertState);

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
export function initialState({ kind }: DeviceRule, raised: boolean): RuleState {
  switch (kind) {
    case 'threshold':
      return { kind, raised, metrics: {} };
    case 'rate':
      return { kind, raised, metrics: {}, samples: {} };
    case 'deviation':
      return { kind, raised, metrics: {}, inputs: {} };
    case 'geofence':
      return { kind, raised, metrics: {} };
    case 'absence':
      return { kind, raised };
  }
}

/**
 * Evaluates one reading. Idempotent: a repeated reading changes nothing. If the rule's kind has changed, the old state
 * is discarded except for whether the alert is raised.
 */
export function evaluateRule(
  rule: DeviceRule,
  known: RuleState,
  reading: ArrivedReading,
  context: EvaluationContext,
): RuleEvaluation {
  const before = known.kind === rule.kind ? known : { ...initialState(rule, known.raised), held: known.held };
  if (rule.kind === 'absence') {
    if (before.kind !== 'absence') return { state: known, transitions: [] };
    const { state, transition } = evaluateAbsence(rule, before, reading, context.arrivedUs);
    return { state: state === before ? known : state, transitions: asOnlyTransition(transition) };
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
  return evaluateReleased(rule, before, released, context);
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

/** Fires the timers that fall due before `untilUs` (device clock), assuming that the last readings still hold. */
export function fireTimersUntil(
  rule: ConditionRule,
  device: string,
  before: RuleState,
  untilUs: number,
): RuleEvaluation {
  if (before.kind !== rule.kind || !hasTimers(rule)) return { state: before, transitions: [] };
  const { state, transitions } = fireDueTimers(rule, device, before, untilUs);
  return { state, transitions: transitions.map(withOrdinal) };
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

/** When the state's next timer is due, Unix microseconds by the server's clock. */
export function dueUs(rule: DeviceRule, device: string, state: RuleState): number | undefined {
  if (rule.kind === 'absence') return state.kind === 'absence' ? absenceDueUs(rule, device, state) : undefined;
  if (state.kind === 'absence') return undefined;
  const flushUs = flushDueUs(state, reorderDelayUs(rule));
  const timer = hasTimers(rule) ? nextTimerOf(rule, device, state) : undefined;
  return timer === undefined || (flushUs !== undefined && flushUs < timer.dueUs) ? flushUs : timer.dueUs;
}

/** The result of a timer, with the time at which it was due (Unix microseconds by the server's clock). */
interface TimerEvaluation extends RuleEvaluation {
  readonly dueUs: number;
}

/**
 * Fires the state's next timer.
 *
 * @param atUs when the timer was due
 * @param nowUs time up to which no further reading has arrived
 */
export function evaluateTimer(
  rule: DeviceRule,
  before: RuleState,
  device: string,
  atUs: number,
  nowUs: number,
  areaOf: EvaluationContext['areaOf'],
): TimerEvaluation {
  if (rule.kind === 'absence') {
    if (before.kind !== 'absence') return { state: before, transitions: [], dueUs: atUs };
    const { state, transition } = fireAbsenceTimer(rule, device, before, atUs, nowUs);
    return { state, transitions: asOnlyTransition(transition), dueUs: transition?.atUs ?? atUs };
  }
  if (before.kind === 'absence') return { state: before, transitions: [], dueUs: atUs };
  const flushUs = flushDueUs(before, reorderDelayUs(rule)) ?? Infinity;
  if (hasTimers(rule)) {
    const untilUs = Math.min(nowUs, flushUs);
    const timer = nextTimerOf(rule, device, before, ({ timeUs, countsUs }) => timeUs + untilUs - countsUs);
    if (timer !== undefined && timer.dueUs <= flushUs) {
      const { state, transitions } = fireRuleTimer(rule, device, before, timer.atUs);
      return { state, transitions: transitions.map(withOrdinal), dueUs: timer.dueUs };
    }
  }
  return { ...evaluateReleased(rule, before, flushBuffer(before, device), { arrivedUs: atUs, areaOf }), dueUs: atUs };
}

/** Handles a device clock that was set back: flushes the reorder buffer, then resets ordering and durations. */
export function resetAfterClockStep(
  rule: DeviceRule,
  device: string,
  before: RuleState,
  atUs: number,
  context: EvaluationContext,
): RuleEvaluation {
  if (before.kind === 'absence' || rule.kind === 'absence') return { state: before, transitions: [] };
  const { state, transitions } = evaluateReleased(rule, before, flushBuffer(before, device), context);
  return { state: resetOrdering(state, atUs, context.arrivedUs), transitions };
}

/** The next timer, unless a buffered reading precedes it. */
function nextTimerOf(
  rule: TimerRule,
  device: string,
  state: ConditionRuleState,
  reached?: QuietUntil,
): RuleTimer | undefined {
  if (state.unit !== ruleUnitOf(rule)) return undefined;
  const untilUs = (state.waiting?.[0]?.timeUs ?? Infinity) - ARRIVAL_GRACE_US;
  const timer = nextRuleTimer(rule, device, state, reached && ((last) => Math.min(reached(last), untilUs)));
  return timer !== undefined && timer.atUs < untilUs ? timer : undefined;
}

export function reorderDelayUs({ lateness_s: latenessS }: ConditionRule): number {
  return Math.min(latenessS, MAX_REORDER_DELAY_S) * 1e6;
}

function evaluateReleased(
  rule: ConditionRule,
  before: ConditionRuleState,
  { readings, buffer: left, delayUs }: ReleasedReadings,
  context: EvaluationContext,
): { readonly state: ConditionRuleState; readonly transitions: readonly OrderedTransition[] } {
  const countsAfterUs = delayUs + reorderDelayUs(rule);
  const { state, transitions } = evaluateInOrder(rule, before, readings, context, countsAfterUs);
  const known = left?.watermarkUs === undefined ? state : clampNewestTimes(state, left.watermarkUs);
  return { state: { ...known, waiting: undefined, arrivedUs: undefined, reachedUs: undefined, ...left }, transitions };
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
    const reading = inRuleUnit(rule, given);
    if (reading === undefined) continue;
    const countsUs = countsAfterUs === undefined ? arrivedUs : reading.timeUs + countsAfterUs;
    let known = withoutOtherUnit(rule, state);
    if (timedRule !== undefined && countsAfterUs !== undefined) {
      const until = fireDueTimers(timedRule, reading.device, known, reading.timeUs - ARRIVAL_GRACE_US);
      if (until.transitions.length > 0) (transitions ??= []).push(...until.transitions);
      known = state = until.state;
    }
    // Buffered readings are sorted, so each one's own time is the latest plausible time.
    const after = evaluateKind(rule, known, reading, areaOf, countsAfterUs === undefined ? reachedUs : reading.timeUs);
    if (after.state === known) continue;
    if (after.measured === undefined) {
      state = { ...known, ...after.state };
      continue;
    }
    const { told, transition } = decideAlert(rule, reading.device, known, after.state, after.measured);
    state = withAlertState(after.state, told, known);
    if (timedRule !== undefined) retainReading(state, after.measured, reading, countsUs);
    if (transition === undefined) continue;
    const strength = triggerStrengthOf(rule, given, transition);
    const complete = withPosition(transition, reading);
    (transitions ??= []).push(strength === undefined ? complete : { ...complete, strength });
  }
  return { state, transitions: transitions === undefined ? NO_TRANSITIONS : transitions.map(withOrdinal) };
}

const NO_TRANSITIONS: readonly OrderedTransition[] = [];

type Mutable<State> = { -readonly [Field in keyof State]: State[Field] };

/** Mutates the newly created state: spreading several objects is many times slower. */
function withAlertState(
  made: ConditionState,
  told: AlertState,
  { watermarkUs, unit }: ConditionRuleState,
): ConditionRuleState {
  const state: Mutable<ConditionRuleState> = made;
  if (told.held !== undefined) state.held = told.held;
  if (told.levels !== undefined) state.levels = told.levels;
  if (told.raises !== undefined) state.raises = told.raises;
  if (told.toldUs !== undefined) state.toldUs = told.toldUs;
  if (told.untoldUs !== undefined) state.untoldUs = told.untoldUs;
  if (told.toldSeverity !== undefined) state.toldSeverity = told.toldSeverity;
  if (watermarkUs !== undefined) state.watermarkUs = watermarkUs;
  if (unit !== undefined) state.unit = unit;
  return state;
}

/** Fires the timers that would have fired between two buffered readings, had they arrived in time. */
function fireDueTimers(
  rule: TimerRule,
  device: string,
  before: ConditionRuleState,
  untilUs: number,
): { readonly state: ConditionRuleState; readonly transitions: readonly RuleTransition[] } {
  let state = before;
  const transitions: RuleTransition[] = [];
  for (;;) {
    const timer = nextRuleTimer(rule, device, state, () => untilUs);
    if (timer === undefined || timer.atUs >= untilUs) return { state, transitions };
    const passed = fireRuleTimer(rule, device, state, timer.atUs);
    if (passed.transitions.length === 0 && isSameState(passed.state, state)) return { state, transitions };
    state = passed.state;
    transitions.push(...passed.transitions);
  }
}

/** Deep equality. Used to stop a timer that is due but changes nothing, which would otherwise fire forever. */
export function isSameState(a: RuleState, b: RuleState): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** Stores the reading in the newly created state while a timer may still need it. */
function retainReading(
  state: ConditionRuleState,
  { measure: { metric, value } }: MeasureResult,
  { timeUs, position }: NumericReading,
  countsUs: number,
): void {
  const known: Mutable<MetricState> | undefined = ownProperty(state.metrics, metric);
  if (known === undefined || value === undefined || (!state.raised && known.beyondSinceUs === undefined)) return;
  known.lasting = position === undefined ? { timeUs, countsUs, value } : { timeUs, countsUs, value, position };
}

function withOrdinal(transition: RuleTransition, place: number): OrderedTransition {
  return { transition, place };
}

/**
 * Discards signal state that was measured in another unit than the rule now has. The alert and its timestamps are
 * retained.
 */
function withoutOtherUnit(
  rule: ConditionRule,
  state: ConditionState & AlertState & ReorderBuffer,
): ConditionState & AlertState & ReorderBuffer {
  const unit = ruleUnitOf(rule);
  if (state.unit === unit) return state;
  if (state.kind === 'rate') return { ...state, unit, samples: {}, newest: undefined };
  if (state.kind !== 'deviation') return { ...withoutRetainedReadings(state), unit };
  return { ...state, unit, inputs: {}, gathered: undefined, baseline: undefined, burst: undefined };
}

function asOnlyTransition(transition: RuleTransition | undefined): readonly OrderedTransition[] {
  return transition === undefined ? [] : [{ transition, place: 0 }];
}

function withPosition(transition: RuleTransition, { position }: NumericReading): RuleTransition {
  return position === undefined ? transition : { ...transition, position };
}

function evaluateKind(
  given: ConditionRule,
  before: ConditionState & AlertState,
  reading: NumericReading,
  areaOf: EvaluationContext['areaOf'],
  reachedUs: number,
): KindEvaluation<ConditionState> {
  const rule = given.flapping === undefined ? given : { ...given, clear_after_s: clearAfterS(given, before) };
  if (rule.kind === 'threshold' && before.kind === 'threshold') return evaluateThreshold(rule, before, reading);
  if (rule.kind === 'rate' && before.kind === 'rate') return evaluateRate(rule, before, reading);
  if (rule.kind === 'deviation' && before.kind === 'deviation') {
    return evaluateDeviation(rule, before, reading, reachedUs);
  }
  if (rule.kind === 'geofence' && before.kind === 'geofence') {
    return evaluateGeofence(rule, before, reading, areaOf(rule.zone));
  }
  return { state: before };
}
