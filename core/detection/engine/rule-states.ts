import { leastSeriousStatus, type CapStatus } from '../../alerts/alert.ts';
import type { SkipRecorder } from '../../sensor-health/skipped-readings.ts';
import { Downtime } from '../../telemetry/downtime.ts';
import { TimerWheel } from '../../time/timer-wheel.ts';
import { alignAxes, needsAlignment } from '../signal/align-axes.ts';
import { MEASURE } from '../kinds/deviation.ts';
import {
  beginRuleAnew,
  dueUs,
  evaluateRule,
  evaluateTime,
  initialState,
  isSame,
  type RuleEvaluation,
  type RuleState,
  type Surroundings,
} from './evaluate.ts';
import { KeptStates, namesOf, type Applying, type Kept, type SavedState } from './rule-state-store.ts';
import type { PastAlert } from '../late/excursions.ts';
import { lateDueUs, LateEvaluation, raisesAlerts, withoutActive } from '../late/late-evaluation.ts';
import { allowAfter, withoutLasting } from './order.ts';
import type { ArrivedReading } from './arrived-reading.ts';
import { counts } from './reading-age.ts';
import { passQuietSamples } from './quiet-samples.ts';
import { passQuietValues } from './quiet-values.ts';
import { POSITION, type RuleTransition } from './reading-evaluation.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { isInScope, type RuleIndex, type RuleTarget } from './rule-index.ts';
import { hasDroppedSample, skipReasonOf } from './skip-reason.ts';

export interface CausedTransition {
  readonly rule: DeviceRule;
  readonly transition: RuleTransition;
  /** Of the reading that caused it. */
  readonly index: number;
  /** Among those of one reading, rule and device. */
  readonly place: number;
}

/** What time alone has caused, or another rule, place or tag of the device. */
export interface TimedTransition {
  readonly rule: DeviceRule;
  readonly device: string;
  readonly transition: RuleTransition;
  readonly place: number;
  /** When it was due, Unix microseconds by the clock of the platform: the same whoever finds it and when. */
  readonly dueUs: number;
}

export interface FoundPastAlert extends PastAlert {
  readonly rule: DeviceRule;
  readonly device: string;
}

/** A state that time may change. */
export interface DueState {
  readonly rule: DeviceRule;
  readonly device: string;
}

export function inTimeOrder<T extends { readonly timeUs: number }>(readings: readonly T[]): readonly T[] {
  let newestUs = -Infinity;
  for (const { timeUs } of readings) {
    if (timeUs < newestUs) return [...readings].sort((a, b) => a.timeUs - b.timeUs);
    newestUs = timeUs;
  }
  return readings;
}

/** What rules know of the devices that somebody looks after. */
export class RuleStates {
  /** Absence rules do not count it. */
  downtime = Downtime.NONE;
  readonly #kept: KeptStates;
  /** What is raised, by device. */
  readonly #raised = new Map<string, Set<Kept>>();
  readonly #timers = new TimerWheel();
  readonly #past: FoundPastAlert[] = [];
  /** By which the timers are set. */
  #rules: RuleIndex | undefined;

  /** @param states by `<rule>|<device>` */
  constructor(states: Iterable<readonly [string, SavedState]> = []) {
    this.#kept = new KeptStates(states);
    for (const kept of this.#kept.all()) if (kept.state?.raised === true) this.#noteRaised(kept, true);
  }

  /** An alert is active, by `<rule>|<device>`, whatever the state says: more than that need not be known of it. */
  assumeRaised(key: string, rules: RuleIndex): void {
    const names = namesOf(key);
    const kept = this.#kept.of(names.rule, names.device);
    const { state } = kept;
    const rule = rules.find(names.rule);
    if (state?.raised === true && state.held !== true) return;
    // Its rule may have been switched off meanwhile.
    this.#rules = undefined;
    if (state !== undefined && rule !== undefined) this.#keep(kept, rule, { ...state, raised: true, held: undefined });
    else {
      kept.isBare = true;
      this.#noteRaised(kept, true);
    }
  }

  /**
   * What the readings of one pack change.
   *
   * @param readings in the order of their times: the metrics of one time then come together, however the pack lists them
   * @param arrivedUs when the pack came, Unix microseconds by the clock of the platform
   * @param reachedUs up to which it makes readings of later packs old, Unix microseconds by the device's clock
   */
  evaluate(
    target: RuleTarget,
    rules: RuleIndex,
    readings: readonly ArrivedReading[],
    arrivedUs: number,
    reachedUs = Infinity,
    skips?: SkipRecorder,
  ): readonly CausedTransition[] {
    const surroundings = { arrivedUs, reachedUs, areaOf: (zone: string) => rules.areaOf(zone) };
    let caused: readonly CausedTransition[] = NOTHING;
    for (const applying of this.#kept.applyingTo(target, rules, metricsOf(readings))) {
      const own = this.#evaluateRule(applying, readings, surroundings, skips);
      if (own.length === 0) continue;
      noteStatus(applying.kept, applying.rule, target, own);
      caused = caused.length === 0 ? own : [...caused, ...own];
    }
    if (caused.length < 2) return caused;
    // In the order in which the rules of a metric are told.
    const placeOf = ({ rule, index }: CausedTransition): number =>
      rules.rulesFor(readings[index]?.metric ?? '', target).indexOf(rule);
    return [...caused].sort((a, b) => a.index - b.index || placeOf(a) - placeOf(b));
  }

  /**
   * The clock of a device was set back.
   *
   * @param atUs      by that clock, Unix microseconds
   * @param arrivedUs by the clock of the platform
   */
  beginAnew(device: string, rules: RuleIndex, atUs: number, arrivedUs: number): readonly TimedTransition[] {
    const surroundings = { arrivedUs, areaOf: (zone: string) => rules.areaOf(zone) };
    return rules.ofDevices.flatMap((rule) => {
      const kept = this.#kept.find(rule.id, device);
      if (kept?.state === undefined) return [];
      const begun = beginRuleAnew(rule, device, kept.state, atUs, surroundings);
      const { state, transitions } = this.#restart(kept, rule, kept.state, begun);
      if (state !== kept.state) this.#keep(kept, rule, state);
      return transitions.map((placed) => ({ rule, device, ...placed, dueUs: arrivedUs }));
    });
  }

  /** Whether time or these rules can change anything. */
  mayChange(rules: RuleIndex): boolean {
    return rules !== this.#rules || this.#timers.size > 0;
  }

  /**
   * The states that time may change, in its order: for each of them `passTime` is to be called.
   *
   * @param nowUs up to which all that has come is evaluated
   */
  due(rules: RuleIndex, nowUs: number): readonly DueState[] {
    return this.#timers.advance(nowUs).flatMap((key) => {
      const { rule: id, device } = namesOf(key);
      const rule = rules.find(id);
      this.#kept.of(id, device).timerUs = Infinity;
      return rule?.enabled === true ? [{ rule, device }] : [];
    });
  }

  /** @param target undefined when nobody knows the device any more, or watches it */
  passTime({ rule, device }: DueState, target: RuleTarget | undefined, rules: RuleIndex, nowUs: number) {
    const told: TimedTransition[] = [];
    for (;;) {
      const kept = this.#kept.find(rule.id, device);
      const before = kept?.state;
      const due = kept === undefined || before === undefined ? undefined : this.#dueUs(kept, rule, before, nowUs);
      if (kept === undefined || before === undefined || due === undefined) return told;
      if (target === undefined || !isInScope(rule, target)) return [...told, ...this.#withdraw(rule, device, nowUs)];
      if (due >= nowUs) {
        this.#setTimer(kept, due);
        return told;
      }
      const evaluation = this.#evaluateTime(kept, rule, before, due, nowUs, rules);
      const { state, transitions } = evaluation;
      this.#keep(kept, rule, state);
      noteStatus(kept, rule, target, transitions);
      if (transitions.length === 0 && isSame(state, before) && this.#dueUs(kept, rule, state, nowUs) === due) {
        this.#setTimer(kept, undefined);
        return told;
      }
      // None is due before the one that it follows, and of two that are due at one time the second one has its own place.
      const placedUs = Math.max(evaluation.dueUs, told.at(-1)?.dueUs ?? -Infinity);
      const first = told.filter((each) => each.dueUs === placedUs).length;
      for (const { transition, place } of transitions) {
        told.push({ rule, device, transition, place: first + place, dueUs: placedUs });
      }
    }
  }

  /** Other rules: timers are set anew, and what a rule has raised that is switched off is taken back. */
  follow(rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    if (rules === this.#rules) return [];
    this.#rules = rules;
    const withdrawn: TimedTransition[] = [];
    for (const kept of this.#kept.all()) {
      const { device, state } = kept;
      const rule = rules.find(kept.rule);
      if (rule?.enabled === true) {
        if (state !== undefined) this.#setTimer(kept, earliestDueUs(kept, rule, state));
      } else if (rule === undefined) this.#setTimer(kept, undefined);
      else withdrawn.push(...this.#withdraw(rule, device, nowUs));
    }
    return withdrawn;
  }

  /**
   * Cancels the alerts of a device that has left a rule's scope, because it has moved or has another tag, and those whose status
   * is outdated.
   */
  leave(target: RuleTarget, rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    const raised = this.#raised.get(target.device);
    if (raised === undefined) return [];
    return [...raised].flatMap((kept) => {
      const rule = rules.find(kept.rule);
      if (rule === undefined) return [];
      return isInScope(rule, target)
        ? this.#cancelOutdated(kept, rule, target, nowUs)
        : this.#withdraw(rule, target.device, nowUs);
    });
  }

  /** Devices about which something is raised. */
  get raisedDevices(): readonly string[] {
    return [...this.#raised.keys()];
  }

  /** Nobody watches the device any more: what is raised about it is taken back, and what was known of it is forgotten. */
  dismiss(device: string, rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    return rules.ofDevices.flatMap((rule) => this.#withdraw(rule, device, nowUs));
  }

  /** Those that have changed since the last call. */
  takeChanged(): ReadonlyMap<string, SavedState> {
    return this.#kept.takeChanged();
  }

  /** Past alerts found since the last call. They are not transitions: nothing that reacts to live alerts may get them. */
  takePastAlerts(): readonly FoundPastAlert[] {
    return this.#past.splice(0);
  }

  /** All readings of a pack that one rule looks at: what it knows of the device is kept once. */
  #evaluateRule(
    { rule, kept }: Applying,
    given: readonly ArrivedReading[],
    surroundings: Surroundings & { readonly reachedUs: number },
    skips: SkipRecorder | undefined,
  ): readonly CausedTransition[] {
    const { reachedUs } = surroundings;
    const { axes, late } = kept;
    const known = kept.state ?? initialState(rule, kept.isBare);
    let caused: CausedTransition[] | undefined;
    let state = known;
    let beforeAhead: RuleState | undefined;
    let readings = given;
    let origins: readonly number[] | undefined;
    let samples = axes === undefined ? passQuietSamples(rule, state, readings, reachedUs) : undefined;
    let index = 0;
    if (samples !== undefined) [state, index] = [samples.state, samples.readings];
    kept.axes = undefined;
    if (index < readings.length && needsAlignment(rule)) {
      const evaluatedUs = (state.kind === 'deviation' ? state.metrics[MEASURE]?.newestUs : undefined) ?? -Infinity;
      ({
        readings,
        origins,
        pending: kept.axes,
      } = alignAxes(rule, axes, given, { from: index, evaluatedUs, reachedUs, skips }));
      samples = passQuietSamples(rule, state, readings, reachedUs);
      [state, index] = [samples?.state ?? state, samples?.readings ?? 0];
    }
    while (index < readings.length) {
      const isCatchingUp = kept.late?.catchUp !== undefined;
      const quiet = isCatchingUp ? undefined : passQuietValues(rule, state, readings, index, reachedUs);
      if (quiet !== undefined) {
        [state, index] = [quiet.state, quiet.next];
        continue;
      }
      const reading = readings[index];
      if (reading !== undefined && looksAt(rule, reading)) {
        const evaluation = this.#evaluateReading(kept, rule, state, reading, surroundings, skips);
        for (const { transition, place } of evaluation.transitions) {
          (caused ??= []).push({ rule, transition, index: origins?.[index] ?? index, place });
        }
        if (reading.timeUs > reachedUs) beforeAhead ??= state;
        state = evaluation.state;
      }
      index += 1;
    }
    if (beforeAhead !== undefined && beforeAhead.kind !== 'absence' && state.kind !== 'absence') {
      state = allowAfter(state, reachedUs, beforeAhead);
    }
    if (state !== known || kept.axes !== axes || kept.late !== late) this.#keep(kept, rule, state);
    return caused ?? NOTHING;
  }

  #evaluateReading(
    kept: Kept,
    rule: DeviceRule,
    state: RuleState,
    reading: ArrivedReading,
    surroundings: Surroundings,
    skips: SkipRecorder | undefined,
  ): RuleEvaluation {
    const { age, metric } = reading;
    if (age !== undefined && !counts(rule, age)) {
      skips?.skip(rule.id, 'late', metric);
      return { state, transitions: [] };
    }
    let evaluation: RuleEvaluation;
    let isEvaluated: boolean;
    if (raisesAlerts(rule) && (age?.isLate === true || (kept.late?.catchUp ?? kept.late?.backfill) !== undefined)) {
      const step = new LateEvaluation(rule, kept.device, state, kept.late);
      isEvaluated = step.take(reading, surroundings);
      evaluation = this.#adopt(kept, rule, step);
    } else {
      evaluation = this.#noteLive(kept, rule, state, evaluateRule(rule, state, reading, surroundings));
      isEvaluated = evaluation.state !== state;
    }
    const reason = isEvaluated ? undefined : skipReasonOf(rule, state, reading);
    if (reason !== undefined) skips?.skip(rule.id, reason, metric);
    else if (hasDroppedSample(state, evaluation.state)) skips?.skip(rule.id, 'missing_axis', metric);
    return evaluation;
  }

  #evaluateTime(kept: Kept, rule: DeviceRule, state: RuleState, atUs: number, nowUs: number, rules: RuleIndex) {
    const areaOf = (zone: string) => rules.areaOf(zone);
    if (raisesAlerts(rule) && kept.late !== undefined) {
      const step = new LateEvaluation(rule, kept.device, state, kept.late);
      const due = step.passTime(atUs, nowUs, areaOf);
      return { ...this.#adopt(kept, rule, step), dueUs: due };
    }
    const evaluation = evaluateTime(rule, state, kept.device, atUs, nowUs, areaOf);
    return { ...this.#noteLive(kept, rule, state, evaluation), dueUs: evaluation.dueUs };
  }

  /** Remembers when live alerts were active, so that a backlog of the same time is not reported again. */
  #noteLive(kept: Kept, rule: DeviceRule, before: RuleState, evaluation: RuleEvaluation): RuleEvaluation {
    if (evaluation.transitions.length === 0 || !raisesAlerts(rule)) return evaluation;
    const step = new LateEvaluation(rule, kept.device, before, kept.late);
    step.apply(evaluation);
    return this.#adopt(kept, rule, step);
  }

  #adopt(kept: Kept, rule: DeviceRule, { state, transitions, late, past }: LateEvaluation): RuleEvaluation {
    kept.late = late;
    for (const alert of past) this.#past.push({ rule, device: kept.device, ...alert });
    return { state, transitions };
  }

  #restart(kept: Kept, rule: DeviceRule, before: RuleState, evaluation: RuleEvaluation): RuleEvaluation {
    kept.axes = undefined;
    if (!raisesAlerts(rule) || kept.late === undefined) return evaluation;
    const step = new LateEvaluation(rule, kept.device, before, kept.late);
    step.apply(evaluation);
    step.restart();
    return this.#adopt(kept, rule, step);
  }

  /** An absence deadline moves with downtime. A timer may fire before it, and is then set again. */
  #dueUs(kept: Kept, rule: DeviceRule, state: RuleState, nowUs: number): number | undefined {
    const due = earliestDueUs(kept, rule, state);
    if (due === undefined || state.kind !== 'absence' || state.raised || state.heardUs === undefined) return due;
    return this.downtime.extend(state.heardUs, due, nowUs);
  }

  #keep(kept: Kept, rule: DeviceRule, state: RuleState): void {
    if (kept.state === undefined) kept.isBare = false;
    if (kept.state?.raised !== state.raised) this.#noteRaised(kept, state.raised);
    kept.state = state;
    this.#kept.note(kept);
    const due = earliestDueUs(kept, rule, state);
    // A timer that is too early, or for nothing, finds out by itself: that costs less than to move it with each reading.
    if (due !== undefined && kept.timerUs > due) this.#setTimer(kept, due);
  }

  #setTimer(kept: Kept, due: number | undefined): void {
    if (due !== undefined) this.#timers.set(kept.key, due);
    else if (kept.timerUs !== Infinity) this.#timers.delete(kept.key);
    kept.timerUs = due ?? Infinity;
  }

  /** The rule is not for the device: it knows nothing of it any more. */
  #withdraw(rule: DeviceRule, device: string, nowUs: number): readonly TimedTransition[] {
    const kept = this.#kept.find(rule.id, device);
    if (kept === undefined) return [];
    this.#setTimer(kept, undefined);
    if (kept.state === undefined && !kept.isBare) return [];
    const before = kept.state ?? initialState(rule, true);
    const forgotten = initialState(rule, false);
    const isWithheld = kept.late?.catchUp?.excursion !== undefined;
    const hasMore = (kept.axes ?? kept.late) !== undefined;
    kept.axes = kept.late = undefined;
    if (hasMore || !isSame(before, forgotten)) this.#keep(kept, rule, forgotten);
    if (!before.raised || before.held === true || isWithheld) return [];
    return [cancellation(rule, device, nowUs)];
  }

  /**
   * A test or exercise alert must not hide a real one once its device or rule has a more serious status. How long the condition
   * has held is kept, so the next reading raises the new alert.
   */
  #cancelOutdated(kept: Kept, rule: DeviceRule, target: RuleTarget, nowUs: number): readonly TimedTransition[] {
    const { state, late, raisedAs } = kept;
    if (raisedAs === undefined || state === undefined || state.kind === 'absence' || !raisesAlerts(rule)) return [];
    const status = statusOf(rule, target);
    const isPublished = state.held !== true && late?.catchUp?.excursion === undefined;
    if (!isPublished || leastSeriousStatus(status, raisedAs) === status) return [];
    const ended = { ...withoutLasting(state), raised: false };
    kept.raisedAs = undefined;
    kept.late = late && withoutActive(late, ended);
    this.#keep(kept, rule, ended);
    const cancelled = cancellation(rule, target.device, nowUs);
    return [{ ...cancelled, transition: { ...cancelled.transition, status: raisedAs } }];
  }

  #noteRaised(kept: Kept, isRaised: boolean): void {
    const known = this.#raised.get(kept.device);
    if (isRaised) {
      if (known === undefined) this.#raised.set(kept.device, new Set([kept]));
      else known.add(kept);
    } else if (known?.delete(kept) === true && known.size === 0) this.#raised.delete(kept.device);
  }
}

const NOTHING: readonly CausedTransition[] = [];

const statusOf = (rule: DeviceRule, { status = 'Actual' }: RuleTarget): CapStatus =>
  leastSeriousStatus(rule.status, status);

function noteStatus(
  kept: Kept,
  rule: DeviceRule,
  target: RuleTarget,
  caused: readonly { readonly transition: RuleTransition }[],
): void {
  if (!raisesAlerts(rule) || !caused.some(({ transition }) => transition.kind === 'raised')) return;
  const status = statusOf(rule, target);
  kept.raisedAs = status === 'Actual' ? undefined : status;
}

function cancellation(rule: DeviceRule, device: string, nowUs: number): TimedTransition {
  const evidence = { rule_version: rule.version, readings: [] };
  const transition = { kind: 'cancelled', atUs: nowUs, severity: rule.severity, evidence } as const;
  return { rule, device, transition, place: 0, dueUs: nowUs };
}

function earliestDueUs({ device, late }: Kept, rule: DeviceRule, state: RuleState): number | undefined {
  return late !== undefined && raisesAlerts(rule) ? lateDueUs(rule, device, state, late) : dueUs(rule, device, state);
}

/** Each once, in the order in which they come. */
function metricsOf(readings: readonly ArrivedReading[]): readonly string[] {
  const metrics: string[] = [];
  for (const { metric } of readings) if (!metrics.includes(metric)) metrics.push(metric);
  return metrics;
}

function looksAt(rule: DeviceRule, { metric }: ArrivedReading): boolean {
  return rule.kind === 'geofence' ? metric === POSITION : rule.scope.metrics.includes(metric);
}
