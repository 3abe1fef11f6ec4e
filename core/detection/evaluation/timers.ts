/**
 * Timer-driven transitions of the rules whose last measure is assumed to hold until the next reading: a
 * duration or clear delay has elapsed, a repeat is due, or a suppression has ended.
 *
 *        reading time (device clock)   ├────── x ──────▶ event time of the timer
 *        log entry (log clock)         ├────── x ──────▶ due time of the timer
 *
 * A timer is evaluated as if the last readings were repeated at its event time.
 */
import { kindOf, measureNamesOf, type ConditionRule } from '../kinds/condition-kinds.ts';
import { isSameRuleState, type ConditionRuleState } from '../kinds/rule-state.ts';
import { latestDueRepeatUs, nextRuleActiveTimeUs } from '../rules/next-active-time.ts';
import { holdsMeasure, type RuleWith } from '../rules/rule-kinds.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { AlertLifecycleState } from '../state/alert-lifecycle-state.ts';
import { continueBreach, type Breach } from '../state/breach.ts';
import {
  advanceHysteresis,
  hasBreachedThreshold,
  ownProperty,
  type HysteresisState,
  type RetainedReading,
} from '../state/hysteresis.ts';
import type { LimitCheckResult, NumericReading, RuleTransition } from '../state/reading-evaluation.ts';
import { MAX_REORDER_DELAY_S } from '../state/reorder-buffer.ts';
import { advanceAlertLifecycle, effectiveClearDelayS, withFlappingDelay } from './alert-lifecycle.ts';

export type RuleWithTimers = RuleWith<'holdsMeasure'>;
type TimerState = HysteresisState & AlertLifecycleState;

export interface RuleTimer {
  /** Event time of the timer, Unix microseconds by the device's clock. */
  readonly atUs: number;
  /** When the timer fires, Unix microseconds by the log's clock. */
  readonly dueUs: number;
  /** The series that must still have its held value then. Undefined for a repeat, which decides nothing. */
  readonly metric?: string | undefined;
}

/**
 * Timers run this far behind the newest message, to allow for the delay between ingest accepting a message and
 * appending it to the log.
 */
export const ARRIVAL_GRACE_US = 1_000_000;

export function hasTimers(rule: DeviceRule): rule is RuleWithTimers {
  return holdsMeasure(rule) && rule.emits === 'alert' && rule.lateness_s <= MAX_REORDER_DELAY_S;
}

/** Returns the time (device clock) up to which no reading has arrived, extrapolated from the last reading. */
export type ReadingWatermarkFn = (last: RetainedReading) => number;

/**
 * The next timer of a state.
 *
 * @param reached repeats that were missed before this time are skipped, not made up for
 * @param names the measures to consider
 */
export function nextRuleTimer(
  rule: ConditionRule,
  device: string,
  state: TimerState,
  reached: ReadingWatermarkFn = () => -Infinity,
  names = measureNamesOf(rule),
): RuleTimer | undefined {
  const next = conditionTimer(rule, names, state, state);
  if (!state.raised) return next;
  let first = next;
  for (const level of state.levels ?? []) first = earlierTimer(rule, first, conditionTimer(rule, names, level, state));
  if (rule.repeat_every_s === undefined && state.untoldUs === undefined) return first;
  const last = newestRetained(names, state);
  if (last === undefined) return first;
  const untilUs = Math.min(reached(last), first?.atUs ?? Infinity) - 1;
  return earlierTimer(rule, first, repeatTimer(rule, device, state, last, untilUs));
}

/** When the condition will be raised or cleared if no further reading arrives. */
function conditionTimer(
  rule: ConditionRule,
  names: readonly string[],
  condition: HysteresisState,
  state: TimerState,
): RuleTimer | undefined {
  let next: RuleTimer | undefined;
  if (!condition.raised) {
    for (const name of names) {
      const sinceUs = ownProperty(condition.metrics, name)?.beyondSinceUs;
      if (sinceUs !== undefined) next = earlierTimer(rule, next, durationTimer(state, name, sinceUs, rule.duration_s));
    }
    return next;
  }
  // Flapping delays the clearing of the alert, but not of a severity level.
  const quietS = condition === state ? effectiveClearDelayS(rule, state) : rule.clear_after_s;
  let alarmed = false;
  for (const name of names) alarmed ||= hasBreachedThreshold(ownProperty(condition.metrics, name));
  // All metrics that alarmed must be clear. If none is known to have alarmed (a restored alert), any clear metric
  // suffices.
  for (const name of names) {
    const known = ownProperty(condition.metrics, name);
    if (known === undefined || (alarmed && !hasBreachedThreshold(known))) continue;
    const sinceUs = known.withinSinceUs;
    const timer = sinceUs === undefined ? undefined : durationTimer(state, name, sinceUs, quietS);
    if (!alarmed) next = earlierTimer(rule, next, timer);
    else if (timer === undefined) return undefined;
    else if (next === undefined || timer.atUs > next.atUs) next = timer;
  }
  return next;
}

/** When an active alert is next published: a repeat, or an update that was suppressed. */
function repeatTimer(
  rule: ConditionRule,
  device: string,
  { toldUs, untoldUs, held, metrics }: TimerState,
  last: RetainedReading,
  untilUs: number,
): RuleTimer | undefined {
  const everyUs = rule.repeat_every_s === undefined ? undefined : Math.ceil(rule.repeat_every_s * 1e6);
  if (untoldUs === undefined && everyUs === undefined) return undefined;
  const metric = Object.keys(metrics).find((name) => ownProperty(metrics, name)?.lasting === last);
  // What an edit has made of the value is dated no earlier than the edit. A run that goes on through it keeps its time.
  const runUs = ownProperty(metrics, metric ?? '')?.beyondSinceUs ?? Infinity;
  const notBeforeUs = Math.min(runUs, last.fromUs ?? -Infinity);
  let updateUs = held === true && untoldUs !== undefined ? Math.max(untoldUs, notBeforeUs) : untoldUs;
  if (updateUs === undefined && everyUs !== undefined) {
    updateUs = latestDueRepeatUs(rule, device, (toldUs ?? last.timeUs) + everyUs, { everyUs, untilUs });
  }
  const atUs = updateUs === undefined ? undefined : nextRuleActiveTimeUs(rule, device, updateUs);
  if (atUs === undefined) return undefined;
  const dueUs = dueUsOf(last, atUs);
  if (held !== true) return { atUs, dueUs };
  return { atUs, dueUs, metric };
}

function durationTimer(
  { metrics }: HysteresisState,
  name: string,
  sinceUs: number,
  lastsS: number,
): RuleTimer | undefined {
  const lasting = ownProperty(metrics, name)?.lasting;
  if (lasting === undefined) return undefined;
  const atUs = Math.max(lasting.fromUs ?? lasting.timeUs, sinceUs + Math.ceil(lastsS * 1e6));
  if (!isKnown(lasting, atUs)) return undefined;
  return { atUs, dueUs: dueUsOf(lasting, atUs), metric: name };
}

const dueUsOf = ({ timeUs, countsUs, dueFromUs = -Infinity }: RetainedReading, atUs: number): number =>
  Math.max(dueFromUs, countsUs + atUs - timeUs);

const isKnown = ({ unknownFromUs = Infinity }: RetainedReading, atUs: number): boolean => atUs < unknownFromUs;

/** The earlier timer: by event time if the rule reorders readings, otherwise by due time. */
function earlierTimer(
  { lateness_s: latenessS }: ConditionRule,
  a: RuleTimer | undefined,
  b: RuleTimer | undefined,
): RuleTimer | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return (latenessS > 0 ? b.atUs < a.atUs : b.dueUs < a.dueUs) ? b : a;
}

function newestRetained(names: readonly string[], { metrics }: HysteresisState): RetainedReading | undefined {
  let newest: RetainedReading | undefined;
  for (const name of names) {
    const lasting = ownProperty(metrics, name)?.lasting;
    if (lasting !== undefined && (newest === undefined || lasting.countsUs > newest.countsUs)) newest = lasting;
  }
  return newest;
}

/** An alert that another rule hands over. */
export interface TakenOverAlert {
  /** In the unit of the rule that takes it over. */
  readonly breach: Breach | undefined;
}

/**
 * Fires a timer: evaluates the retained readings again as if they had been taken at `atUs`.
 *
 * @param takenOver the alert to continue at once, whatever the rule's duration
 */
export function fireRuleTimer<State extends TimerState>(
  rule: RuleWithTimers,
  device: string,
  before: State,
  atUs: number,
  takenOver?: TakenOverAlert,
): { readonly state: State; readonly transitions: readonly RuleTransition[] } {
  const names = measureNamesOf(rule);
  const transitions: RuleTransition[] = [];
  let state = before;
  for (const name of alarmedFirst(names, before)) {
    const lasting = ownProperty(state.metrics, name)?.lasting;
    if (lasting === undefined) continue;
    const { value, position } = lasting;
    const measured = {
      measure: { metric: name, timeUs: atUs, value: isKnown(lasting, atUs) ? value : NaN },
      names,
      readings: () => evidenceReadingsOf(device, name, lasting),
      computedValue: lasting.inputs && value,
      skipsDuration: takenOver !== undefined,
    };
    const { state: next, transition } = applyHeldMeasure(rule, device, state, measured, lasting, takenOver?.breach);
    state = next;
    if (transition !== undefined) transitions.push(position === undefined ? transition : { ...transition, position });
  }
  return { state, transitions };
}

/**
 * Applies a measure that no new reading has caused. A reading from before it may still arrive, and is then news.
 *
 * @param lasting what the measure's next timer starts from
 * @param earlier the breach that the condition continues
 */
export function applyHeldMeasure<State extends TimerState>(
  rule: ConditionRule,
  device: string,
  before: State,
  measured: LimitCheckResult,
  lasting: RetainedReading,
  earlier?: Breach,
): { readonly state: State; readonly transition: RuleTransition | undefined } {
  const { measure, names, skipsDuration } = measured;
  const limits = kindOf(rule).limitsOf(withFlappingDelay(rule, before));
  const { raised, metrics, breach: own } = advanceHysteresis(limits, before, measure, names, skipsDuration);
  const breach = earlier && own ? continueBreach(limits, earlier, own) : own;
  const { alert, transition } = advanceAlertLifecycle(rule, device, before, { raised, metrics, breach }, measured);
  const newestUs = ownProperty(before.metrics, measure.metric)?.newestUs ?? lasting.timeUs;
  const state = {
    ...before,
    ...EMPTY_ALERT_STATE,
    ...alert,
    raised,
    breach: raised ? breach : undefined,
    metrics: { ...metrics, [measure.metric]: { ...ownProperty(metrics, measure.metric), newestUs, lasting } },
  };
  return { state, transition };
}

/** Fires the timers that would have fired between two buffered readings, had they arrived in time. */
export function fireDueTimers(
  rule: RuleWithTimers,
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
    if (passed.transitions.length === 0 && isSameRuleState(passed.state, state)) return { state, transitions };
    state = passed.state;
    transitions.push(...passed.transitions);
  }
}

export const EMPTY_ALERT_STATE: AlertLifecycleState = {
  held: undefined,
  pausedUs: undefined,
  levels: undefined,
  raises: undefined,
  toldUs: undefined,
  untoldUs: undefined,
  toldSeverity: undefined,
};

/** Sorts metrics beyond the limit first, because the first metric that causes a transition provides its evidence. */
function alarmedFirst(names: readonly string[], { metrics }: HysteresisState): readonly string[] {
  if (names.length === 1) return names;
  const priorityOf = (name: string): number => {
    const state = ownProperty(metrics, name);
    if (state?.beyondSinceUs !== undefined) return 0;
    return state?.alarmed === true ? 1 : 2;
  };
  return [...names].sort((a, b) => priorityOf(a) - priorityOf(b));
}

/** The retained reading as evidence, with its original time. A position becomes `lat` and `lon`, and a result its inputs. */
function evidenceReadingsOf(
  device: string,
  metric: string,
  { timeUs, value, position, inputs }: Pick<RetainedReading, 'timeUs' | 'value' | 'position' | 'inputs'>,
): readonly NumericReading[] {
  if (inputs !== undefined) return inputs.map((input) => ({ ...input, device }));
  if (position === undefined) return [{ device, metric, timeUs, value }];
  return [
    { device, metric: 'lat', timeUs, value: position.lat },
    { device, metric: 'lon', timeUs, value: position.lon },
  ];
}
