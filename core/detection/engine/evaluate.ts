import type { ZoneArea } from '../../geo/zone-area.ts';
import { absenceDueUs, hearReading, passTime, type AbsenceState } from '../kinds/absence.ts';
import type { ArrivedReading } from './arrived-reading.ts';
import { evaluateDeviation } from '../kinds/deviation.ts';
import { evaluateGeofence } from '../kinds/geofence.ts';
import type { HoldingState } from '../kinds/holding-state.ts';
import { letGo, lettingGoUs, takeIn, type Released, type Waiting } from './lateness.ts';
import {
  isLasting,
  LONGEST_WAIT_S,
  nextMoment,
  passMoment,
  type LastingRule,
  type Moment,
  type Reached,
} from './timers.ts';
import { allowAfter, beginAnew, withoutLasting } from './order.ts';
import { evaluateRate } from '../kinds/rate.ts';
import { inUnitOf, strengthOf, unitOf } from '../rules/rule-unit.ts';
import { isNews, ownOf, type MetricState } from '../kinds/hysteresis.ts';
import type { Evaluation, Measured, NumericReading, RuleTransition } from './reading-evaluation.ts';
import type { AbsenceRule, DeviceRule } from '../rules/rule.ts';
import { clearAfterS, decideAlert, type AlertMemory } from './alert-lifecycle.ts';
import { evaluateThreshold } from '../kinds/threshold.ts';

export type HoldingRule = Exclude<DeviceRule, AbsenceRule>;

type FollowedState = HoldingState & AlertMemory & Waiting;

/**
 * Time stands this far behind the newest pack, because ingest may need a moment from taking a pack to the log.
 */
export const ARRIVAL_GRACE_US = 1_000_000;

/** What a rule remembers of one device. */
export type RuleState = FollowedState | (AbsenceState & AlertMemory);

export interface RuleEvaluation {
  /** The same object when nothing changed. */
  readonly state: RuleState;
  readonly transitions: readonly PlacedTransition[];
}

export interface PlacedTransition {
  readonly transition: RuleTransition;
  /** Of what caused it, among all that was evaluated with one reading: the same when it is evaluated again. */
  readonly place: number;
}

/** What a rule needs to know beside the reading. */
export interface Surroundings {
  /** When the reading came, Unix microseconds by the clock of the platform. */
  readonly arrivedUs: number;
  /** Up to which it makes readings of later envelopes old, Unix microseconds by the device's clock; without an end unless told. */
  readonly reachedUs?: number | undefined;
  readonly areaOf: (zone: string) => ZoneArea | undefined;
}

/** Of a device of which nothing is known, but whether the alert is raised. */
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
 * What a reading changes; the same reading again changes nothing. What a rule of another kind remembers under the same id counts
 * for nothing but whether the alert is raised.
 */
export function evaluateRule(
  rule: DeviceRule,
  known: RuleState,
  reading: ArrivedReading,
  surroundings: Surroundings,
): RuleEvaluation {
  const before = known.kind === rule.kind ? known : { ...initialState(rule, known.raised), held: known.held };
  if (rule.kind === 'absence') {
    if (before.kind !== 'absence') return { state: known, transitions: [] };
    const { state, transition } = hearReading(rule, before, reading, surroundings.arrivedUs);
    return { state: state === before ? known : state, transitions: atFirst(transition) };
  }
  if (before.kind === 'absence') return { state: known, transitions: [] };
  if (rule.lateness_s === 0 && before.waiting === undefined) {
    const { state, transitions } = evaluateInOrder(rule, before, [reading], surroundings);
    return { state: state === before ? known : state, transitions };
  }
  const mayBeBehind = rule.lateness_s > LONGEST_WAIT_S || reading.age?.isLate === true;
  if (mayBeBehind && reading.timeUs <= (before.watermarkUs ?? -Infinity)) {
    return evaluateBehind(rule, before, reading, surroundings);
  }
  const released = takeIn(before, reading, waitUsOf(rule), surroundings);
  if (released.left === undefined) return { state: known, transitions: [] };
  return release(rule, before, released, surroundings);
}

/** Like `evaluateRule`, after what the previous readings made true by lasting until this one. For rules without `lateness_s`. */
export function evaluateAfterGap(
  rule: HoldingRule,
  before: RuleState,
  reading: NumericReading,
  surroundings: Surroundings,
): RuleEvaluation {
  const isOrdered = before.kind === rule.kind && before.waiting === undefined;
  if (!isOrdered || !isLasting(rule) || !isNews(before, reading))
    return evaluateRule(rule, before, reading, surroundings);
  return evaluateInOrder(rule, before, [reading], surroundings, surroundings.arrivedUs - reading.timeUs);
}

/** What the last readings make true by lasting until a time of the device's clock. */
export function passGap(rule: HoldingRule, device: string, before: RuleState, untilUs: number): RuleEvaluation {
  if (before.kind !== rule.kind || !isLasting(rule)) return { state: before, transitions: [] };
  const { state, transitions } = passMoments(rule, device, before, untilUs);
  return { state, transitions: transitions.map(inPlace) };
}

/** What a device has gathered comes in parts: of one metric all may be evaluated before another one's comes, which has an order of its own. */
function evaluateBehind(
  rule: HoldingRule,
  before: FollowedState,
  reading: NumericReading,
  surroundings: Surroundings,
): RuleEvaluation {
  const { state, transitions } = evaluateInOrder(rule, before, [reading], surroundings);
  const { waiting, arrivedUs, reachedUs } = before;
  return { state: state === before ? before : { ...state, waiting, arrivedUs, reachedUs }, transitions };
}

/** When time alone may change the state, Unix microseconds by the clock of the platform. */
export function dueUs(rule: DeviceRule, device: string, state: RuleState): number | undefined {
  if (rule.kind === 'absence') return state.kind === 'absence' ? absenceDueUs(rule, device, state) : undefined;
  if (state.kind === 'absence') return undefined;
  const goingUs = lettingGoUs(state, waitUsOf(rule));
  const moment = isLasting(rule) ? momentOf(rule, device, state) : undefined;
  return moment === undefined || (goingUs !== undefined && goingUs < moment.dueUs) ? goingUs : moment.dueUs;
}

/** What time has changed, and when it was due, Unix microseconds by the clock of the platform. */
interface TimeEvaluation extends RuleEvaluation {
  readonly dueUs: number;
}

/**
 * The next thing that time alone changes.
 *
 * @param atUs when the state was due
 * @param nowUs no reading has come until then
 */
export function evaluateTime(
  rule: DeviceRule,
  before: RuleState,
  device: string,
  atUs: number,
  nowUs: number,
  areaOf: Surroundings['areaOf'],
): TimeEvaluation {
  if (rule.kind === 'absence') {
    if (before.kind !== 'absence') return { state: before, transitions: [], dueUs: atUs };
    const { state, transition } = passTime(rule, device, before, atUs, nowUs);
    return { state, transitions: atFirst(transition), dueUs: transition?.atUs ?? atUs };
  }
  if (before.kind === 'absence') return { state: before, transitions: [], dueUs: atUs };
  const goingUs = lettingGoUs(before, waitUsOf(rule)) ?? Infinity;
  if (isLasting(rule)) {
    const untilUs = Math.min(nowUs, goingUs);
    const moment = momentOf(rule, device, before, ({ timeUs, countsUs }) => timeUs + untilUs - countsUs);
    if (moment !== undefined && moment.dueUs <= goingUs) {
      const { state, transitions } = passMoment(rule, device, before, moment.atUs);
      return { state, transitions: transitions.map(inPlace), dueUs: moment.dueUs };
    }
  }
  return { ...release(rule, before, letGo(before, device), { arrivedUs: atUs, areaOf }), dueUs: atUs };
}

/** The clock of the device was set back: what waits is evaluated, and order, durations and waiting begin anew. */
export function beginRuleAnew(
  rule: DeviceRule,
  device: string,
  before: RuleState,
  atUs: number,
  surroundings: Surroundings,
): RuleEvaluation {
  if (before.kind === 'absence' || rule.kind === 'absence') return { state: before, transitions: [] };
  const { state, transitions } = release(rule, before, letGo(before, device), surroundings);
  return { state: beginAnew(state, atUs, surroundings.arrivedUs), transitions };
}

/** Unless a reading that waits comes first. */
function momentOf(rule: LastingRule, device: string, state: FollowedState, reached?: Reached): Moment | undefined {
  if (state.unit !== unitOf(rule)) return undefined;
  const untilUs = (state.waiting?.[0]?.timeUs ?? Infinity) - ARRIVAL_GRACE_US;
  const moment = nextMoment(rule, device, state, reached && ((last) => Math.min(reached(last), untilUs)));
  return moment !== undefined && moment.atUs < untilUs ? moment : undefined;
}

export function waitUsOf({ lateness_s: latenessS }: HoldingRule): number {
  return Math.min(latenessS, LONGEST_WAIT_S) * 1e6;
}

function release(
  rule: HoldingRule,
  before: FollowedState,
  { readings, left, delayUs }: Released,
  surroundings: Surroundings,
): { readonly state: FollowedState; readonly transitions: readonly PlacedTransition[] } {
  const countsAfterUs = delayUs + waitUsOf(rule);
  const { state, transitions } = evaluateInOrder(rule, before, readings, surroundings, countsAfterUs);
  const known = left?.watermarkUs === undefined ? state : allowAfter(state, left.watermarkUs);
  return { state: { ...known, waiting: undefined, arrivedUs: undefined, reachedUs: undefined, ...left }, transitions };
}

/** @param countsAfterUs its time a reading counts, of those that have waited: others count from when they came */
function evaluateInOrder(
  rule: HoldingRule,
  before: FollowedState,
  readings: readonly NumericReading[],
  { areaOf, arrivedUs, reachedUs = Infinity }: Surroundings,
  countsAfterUs?: number,
): { readonly state: FollowedState; readonly transitions: readonly PlacedTransition[] } {
  let state = before;
  let transitions: RuleTransition[] | undefined;
  const lastingRule = isLasting(rule) ? rule : undefined;
  for (const given of readings) {
    const reading = inUnitOf(rule, given);
    if (reading === undefined) continue;
    const countsUs = countsAfterUs === undefined ? arrivedUs : reading.timeUs + countsAfterUs;
    let known = withoutOtherUnit(rule, state);
    if (lastingRule !== undefined && countsAfterUs !== undefined) {
      const until = passMoments(lastingRule, reading.device, known, reading.timeUs - ARRIVAL_GRACE_US);
      if (until.transitions.length > 0) (transitions ??= []).push(...until.transitions);
      known = state = until.state;
    }
    // Readings that have waited are in order: time has reached each of them, and no later one.
    const after = evaluateKind(rule, known, reading, areaOf, countsAfterUs === undefined ? reachedUs : reading.timeUs);
    if (after.state === known) continue;
    if (after.measured === undefined) {
      state = { ...known, ...after.state };
      continue;
    }
    const { told, transition } = decideAlert(rule, reading.device, known, after.state, after.measured);
    state = withMemory(after.state, told, known);
    if (lastingRule !== undefined) keepLasting(state, after.measured, reading, countsUs);
    if (transition === undefined) continue;
    const strength = strengthOf(rule, given, transition);
    const complete = withPosition(transition, reading);
    (transitions ??= []).push(strength === undefined ? complete : { ...complete, strength });
  }
  return { state, transitions: transitions === undefined ? NOTHING : transitions.map(inPlace) };
}

const NOTHING: readonly PlacedTransition[] = [];

type Draft<State> = { -readonly [Member in keyof State]: State[Member] };

/** Adds to a state that was just made, in place: to spread several objects into one takes many times as long. */
function withMemory(made: HoldingState, told: AlertMemory, { watermarkUs, unit }: FollowedState): FollowedState {
  const state: Draft<FollowedState> = made;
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

/** What was made true between two readings that have waited, had they come in time. */
function passMoments(
  rule: LastingRule,
  device: string,
  before: FollowedState,
  untilUs: number,
): { readonly state: FollowedState; readonly transitions: readonly RuleTransition[] } {
  let state = before;
  const transitions: RuleTransition[] = [];
  for (;;) {
    const moment = nextMoment(rule, device, state, () => untilUs);
    if (moment === undefined || moment.atUs >= untilUs) return { state, transitions };
    const passed = passMoment(rule, device, state, moment.atUs);
    if (passed.transitions.length === 0 && isSame(passed.state, state)) return { state, transitions };
    state = passed.state;
    transitions.push(...passed.transitions);
  }
}

/** What is due and has changed nothing would be due for ever. */
export function isSame(a: RuleState, b: RuleState): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** Keeps the reading while something may come of it without another one, in a state that was just made. */
function keepLasting(
  state: FollowedState,
  { measure: { metric, value } }: Measured,
  { timeUs, position }: NumericReading,
  countsUs: number,
): void {
  const known: Draft<MetricState> | undefined = ownOf(state.metrics, metric);
  if (known === undefined || value === undefined || (!state.raised && known.beyondSinceUs === undefined)) return;
  known.lasting = position === undefined ? { timeUs, countsUs, value } : { timeUs, countsUs, value, position };
}

function inPlace(transition: RuleTransition, place: number): PlacedTransition {
  return { transition, place };
}

/**
 * Values in another unit than the rule is meant in by now say nothing: it measures anew. Its alert and what depends on times alone
 * stay as they are.
 */
function withoutOtherUnit(
  rule: HoldingRule,
  state: HoldingState & AlertMemory & Waiting,
): HoldingState & AlertMemory & Waiting {
  const unit = unitOf(rule);
  if (state.unit === unit) return state;
  if (state.kind === 'rate') return { ...state, unit, samples: {}, newest: undefined };
  if (state.kind !== 'deviation') return { ...withoutLasting(state), unit };
  return { ...state, unit, inputs: {}, gathered: undefined, baseline: undefined, burst: undefined };
}

function atFirst(transition: RuleTransition | undefined): readonly PlacedTransition[] {
  return transition === undefined ? [] : [{ transition, place: 0 }];
}

function withPosition(transition: RuleTransition, { position }: NumericReading): RuleTransition {
  return position === undefined ? transition : { ...transition, position };
}

function evaluateKind(
  given: HoldingRule,
  before: HoldingState & AlertMemory,
  reading: NumericReading,
  areaOf: Surroundings['areaOf'],
  reachedUs: number,
): Evaluation<HoldingState> {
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
