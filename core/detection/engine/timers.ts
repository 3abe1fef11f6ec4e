/**
 * What time alone makes true for rules whose last readings hold until the next ones, `threshold` and `geofence`: a condition has
 * lasted long enough, or has been over for as long; an alert is to be told again, or a time in which nobody is told ends.
 *
 *      reading, at its own time    ├────── x ──────▶ the moment, told with this time
 *      its entry, by the log's     ├────── x ──────▶ due
 *
 * A moment is judged as if the last readings came again then.
 */
import { hasAlarmed, judgeMeasure, ownOf, type HysteresisState, type LastingReading } from '../kinds/hysteresis.ts';
import { lastRepeatUs, nextInForceUs } from '../rules/next-active-time.ts';
import { POSITION, type NumericReading, type RuleTransition } from './reading-evaluation.ts';
import type { DeviceRule, GeofenceRule, ThresholdRule } from '../rules/rule.ts';
import { clearAfterS, decideAlert, type AlertMemory } from './alert-lifecycle.ts';
import { limitsOfFence } from '../kinds/geofence.ts';

export type LastingRule = ThresholdRule | GeofenceRule;
type LastingState = HysteresisState & AlertMemory;

export interface Moment {
  /** Unix microseconds, by the device's clock. */
  readonly atUs: number;
  /** By the clock of the log. */
  readonly dueUs: number;
}

/** What readings wait at most, in seconds: a rule with a longer lateness takes old readings, and has no other timers. */
export const LONGEST_WAIT_S = 60;

export function isLasting(rule: DeviceRule): rule is LastingRule {
  return (
    (rule.kind === 'threshold' || rule.kind === 'geofence') &&
    rule.emits === 'alert' &&
    rule.lateness_s <= LONGEST_WAIT_S
  );
}

/** Up to which nothing else has come, by the device's clock, as far as its last reading tells. */
export type Reached = (last: LastingReading) => number;

/** @param reached what nobody was there to repeat until then is not made up for */
export function nextMoment(
  rule: LastingRule,
  device: string,
  state: LastingState,
  reached: Reached = () => -Infinity,
): Moment | undefined {
  const next = changeOf(rule, state, state);
  if (!state.raised) return next;
  let first = next;
  for (const level of state.levels ?? []) first = firstOf(rule, first, changeOf(rule, level, state));
  if (rule.repeat_every_s === undefined && state.untoldUs === undefined) return first;
  const last = newestOf(rule, state);
  if (last === undefined) return first;
  const untilUs = Math.min(reached(last), first?.atUs ?? Infinity) - 1;
  return firstOf(rule, first, tellingOf(rule, device, state, last, untilUs));
}

/** When a condition begins or ends to hold, if no reading comes. */
function changeOf(rule: LastingRule, condition: HysteresisState, state: LastingState): Moment | undefined {
  let next: Moment | undefined;
  if (!condition.raised) {
    for (const name of namesOf(rule)) {
      const sinceUs = ownOf(condition.metrics, name)?.beyondSinceUs;
      if (sinceUs !== undefined) next = firstOf(rule, next, momentOf(state, name, sinceUs, rule.duration_s));
    }
    return next;
  }
  // Flapping holds back the end of the alert, not that of a level.
  const quietS = condition === state ? clearAfterS(rule, state) : rule.clear_after_s;
  let alarmed = false;
  for (const name of namesOf(rule)) alarmed ||= hasAlarmed(ownOf(condition.metrics, name));
  // Of an alert of which nothing is known any quiet metric is enough; else all that alarmed have to be quiet.
  for (const name of namesOf(rule)) {
    const known = ownOf(condition.metrics, name);
    if (known === undefined || (alarmed && !hasAlarmed(known))) continue;
    const sinceUs = known.withinSinceUs;
    const moment = sinceUs === undefined ? undefined : momentOf(state, name, sinceUs, quietS);
    if (!alarmed) next = firstOf(rule, next, moment);
    else if (moment === undefined) return undefined;
    else if (next === undefined || moment.atUs > next.atUs) next = moment;
  }
  return next;
}

/** When people are to be told of an alert that goes on. */
function tellingOf(
  rule: LastingRule,
  device: string,
  { toldUs, untoldUs }: LastingState,
  last: LastingReading,
  untilUs: number,
): Moment | undefined {
  const everyUs = rule.repeat_every_s === undefined ? undefined : Math.ceil(rule.repeat_every_s * 1e6);
  let newsUs = untoldUs;
  if (newsUs === undefined && everyUs !== undefined) {
    newsUs = lastRepeatUs(rule, device, (toldUs ?? last.timeUs) + everyUs, { everyUs, untilUs });
  }
  const atUs = newsUs === undefined ? undefined : nextInForceUs(rule, device, newsUs);
  return atUs === undefined ? undefined : { atUs, dueUs: last.countsUs + atUs - last.timeUs };
}

function momentOf({ metrics }: HysteresisState, name: string, sinceUs: number, lastsS: number): Moment | undefined {
  const lasting = ownOf(metrics, name)?.lasting;
  if (lasting === undefined) return undefined;
  const atUs = Math.max(lasting.timeUs, sinceUs + Math.ceil(lastsS * 1e6));
  return { atUs, dueUs: lasting.countsUs + atUs - lasting.timeUs };
}

/** Where readings wait for earlier ones their own times decide about the order, and else when they came. */
function firstOf(
  { lateness_s: latenessS }: LastingRule,
  a: Moment | undefined,
  b: Moment | undefined,
): Moment | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return (latenessS > 0 ? b.atUs < a.atUs : b.dueUs < a.dueUs) ? b : a;
}

function newestOf(rule: LastingRule, { metrics }: HysteresisState): LastingReading | undefined {
  let newest: LastingReading | undefined;
  for (const name of namesOf(rule)) {
    const lasting = ownOf(metrics, name)?.lasting;
    if (lasting !== undefined && (newest === undefined || lasting.countsUs > newest.countsUs)) newest = lasting;
  }
  return newest;
}

/** What a moment changes, and tells with its time. */
export function passMoment<State extends LastingState>(
  rule: LastingRule,
  device: string,
  before: State,
  atUs: number,
): { readonly state: State; readonly transitions: readonly RuleTransition[] } {
  const names = namesOf(rule);
  const clearAfter = clearAfterS(rule, before);
  const limits = { ...(rule.kind === 'geofence' ? limitsOfFence(rule) : rule), clear_after_s: clearAfter };
  const transitions: RuleTransition[] = [];
  let state = before;
  for (const name of inOrderOfConcern(names, before)) {
    const known = ownOf(state.metrics, name);
    if (known?.lasting === undefined) continue;
    const { lasting, newestUs } = known;
    const { value, position } = lasting;
    const measure = { metric: name, timeUs: atUs, value };
    const { raised, metrics } = judgeMeasure(limits, state, measure, names);
    const readings = () => readingsOf(device, name, lasting);
    const { told, transition } = decideAlert(rule, device, state, { raised }, { measure, names, readings });
    const judged = { ...(ownOf(metrics, name) ?? known), newestUs, lasting };
    state = { ...state, ...NOTHING_TOLD, ...told, raised, metrics: { ...metrics, [name]: judged } };
    if (transition !== undefined) transitions.push(position === undefined ? transition : { ...transition, position });
  }
  return { state, transitions };
}

const NOTHING_TOLD: AlertMemory = {
  held: undefined,
  levels: undefined,
  raises: undefined,
  toldUs: undefined,
  untoldUs: undefined,
  toldSeverity: undefined,
};

/** Those that are beyond the limit first, because people are told of the first one that is news. */
function inOrderOfConcern(names: readonly string[], { metrics }: HysteresisState): readonly string[] {
  if (names.length === 1) return names;
  const concernOf = (name: string): number => {
    const state = ownOf(metrics, name);
    return state?.beyondSinceUs !== undefined ? 0 : state?.alarmed === true ? 1 : 2;
  };
  return [...names].sort((a, b) => concernOf(a) - concernOf(b));
}

/** As they were, at their own time. */
export function readingsOf(
  device: string,
  metric: string,
  { timeUs, value, position }: Pick<LastingReading, 'timeUs' | 'value' | 'position'>,
): readonly NumericReading[] {
  if (position === undefined) return [{ device, metric, timeUs, value }];
  return [
    { device, metric: 'lat', timeUs, value: position.lat },
    { device, metric: 'lon', timeUs, value: position.lon },
  ];
}

const FENCE = [POSITION];

function namesOf(rule: LastingRule): readonly string[] {
  return rule.kind === 'geofence' ? FENCE : rule.scope.metrics;
}
