import { leastSeriousStatus, type CapStatus } from '../../alerts/alert.ts';
import type { SkipRecorder } from '../../sensor-health/skipped-readings.ts';
import { Downtime } from '../../telemetry/downtime.ts';
import { TimerWheel } from '../../time/timer-wheel.ts';
import { alignAxes, needsAlignment } from '../signal/align-axes.ts';
import { DEVIATION_MEASURE } from '../kinds/deviation.ts';
import {
  resetAfterClockStep,
  dueUs,
  evaluateRule,
  evaluateTimer,
  initialState,
  isSameState,
  type RuleEvaluation,
  type RuleState,
  type EvaluationContext,
} from './evaluate.ts';
import {
  RuleStateStore,
  splitStateKey,
  type Applying,
  type RuleRecord,
  type SavedRuleState,
} from './rule-state-store.ts';
import type { PastAlert } from '../late/excursions.ts';
import { lateDueUs, LateEvaluation, raisesAlerts, withActivePeriodClosed } from '../late/late-evaluation.ts';
import { clampNewestTimes, withoutRetainedReadings } from './clock-correction.ts';
import type { ArrivedReading } from './arrived-reading.ts';
import { acceptsAge } from './reading-age.ts';
import { passQuietSamples } from './quiet-samples.ts';
import { passQuietValues } from './quiet-values.ts';
import { POSITION_METRIC, type RuleTransition } from './reading-evaluation.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { isInScope, type RuleIndex, type RuleTarget } from './rule-index.ts';
import { hasDroppedSample, skipReasonOf } from './skip-reason.ts';

export interface CausedTransition {
  readonly rule: DeviceRule;
  readonly transition: RuleTransition;
  /** Rank of the causing reading in its message, by time and then by position. */
  readonly index: number;
  /** Ordinal among the transitions of one reading, rule and device. */
  readonly place: number;
}

/** A transition caused by a timer, or by a change of the rule or of the device's zones or tags. */
export interface TimedTransition {
  readonly rule: DeviceRule;
  readonly device: string;
  readonly transition: RuleTransition;
  readonly place: number;
  /** When the transition was due, Unix microseconds by the server's clock. Every worker computes the same value. */
  readonly dueUs: number;
}

export interface FoundPastAlert extends PastAlert {
  readonly rule: DeviceRule;
  readonly device: string;
}

/** A rule and device whose timer has fired. */
export interface ExpiredTimer {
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

/** Holds the rule states of a set of devices, and applies readings, timers and rule changes to them. */
export class RuleStates {
  /** Ingest outages, which absence rules do not count as silence. */
  downtime = Downtime.NONE;
  readonly #store: RuleStateStore;
  /** Records with a raised alert, by device. */
  readonly #raised = new Map<string, Set<RuleRecord>>();
  readonly #timers = new TimerWheel();
  readonly #past: FoundPastAlert[] = [];
  /** The rules for which the timers were last set. */
  #rules: RuleIndex | undefined;

  /** @param states by `<rule>|<device>` */
  constructor(states: Iterable<readonly [string, SavedRuleState]> = []) {
    this.#store = new RuleStateStore(states);
    for (const record of this.#store.all()) if (record.state?.raised === true) this.#setRaised(record, true);
  }

  /** Marks the alert `<rule>|<device>` as raised, whatever its state says, because it is active in the alert stream. */
  assumeRaised(key: string, rules: RuleIndex): void {
    const names = splitStateKey(key);
    const record = this.#store.getOrCreate(names.rule, names.device);
    const { state } = record;
    const rule = rules.find(names.rule);
    if (state?.raised === true && state.held !== true) return;
    // Forces `applyRules` to run again: the rule may have been disabled meanwhile.
    this.#rules = undefined;
    if (state !== undefined && rule !== undefined)
      this.#save(record, rule, { ...state, raised: true, held: undefined });
    else {
      record.isRaisedWithoutState = true;
      this.#setRaised(record, true);
    }
  }

  /**
   * Evaluates the readings of one message.
   *
   * @param readings sorted by time, so that the metrics of one sample are adjacent
   * @param arrivedUs arrival time, Unix microseconds by the server's clock
   * @param reachedUs latest plausible reading time, Unix microseconds by the device's clock
   */
  evaluate(
    target: RuleTarget,
    rules: RuleIndex,
    readings: readonly ArrivedReading[],
    arrivedUs: number,
    reachedUs = Infinity,
    skips?: SkipRecorder,
  ): readonly CausedTransition[] {
    const context = { arrivedUs, reachedUs, areaOf: (zone: string) => rules.areaOf(zone) };
    let caused: readonly CausedTransition[] = NOTHING;
    for (const applying of this.#store.applicableRules(target, rules, metricsOf(readings))) {
      const own = this.#evaluateRule(applying, readings, context, skips);
      if (own.length === 0) continue;
      recordStatus(applying.kept, applying.rule, target, own);
      caused = caused.length === 0 ? own : [...caused, ...own];
    }
    if (caused.length < 2) return caused;
    // Transitions of the same reading follow the order of the metric's rules.
    const placeOf = ({ rule, index }: CausedTransition): number =>
      rules.rulesFor(readings[index]?.metric ?? '', target).indexOf(rule);
    return [...caused].sort((a, b) => a.index - b.index || placeOf(a) - placeOf(b));
  }

  /**
   * Resets all rules of a device whose clock was set back.
   *
   * @param atUs current time by the device's clock, Unix microseconds
   * @param arrivedUs current time by the server's clock
   */
  resetAfterClockStep(device: string, rules: RuleIndex, atUs: number, arrivedUs: number): readonly TimedTransition[] {
    const context = { arrivedUs, areaOf: (zone: string) => rules.areaOf(zone) };
    return rules.deviceRules.flatMap((rule) => {
      const record = this.#store.find(rule.id, device);
      if (record?.state === undefined) return [];
      const reset = resetAfterClockStep(rule, device, record.state, atUs, context);
      const { state, transitions } = this.#restart(record, rule, record.state, reset);
      if (state !== record.state) this.#save(record, rule, state);
      return transitions.map((placed) => ({ rule, device, ...placed, dueUs: arrivedUs }));
    });
  }

  /** Whether any timer is pending or the rules have changed. */
  hasPendingWork(rules: RuleIndex): boolean {
    return rules !== this.#rules || this.#timers.size > 0;
  }

  /**
   * Returns the expired timers in order. The caller must call `fireTimers` for each.
   *
   * @param nowUs time up to which all messages have been evaluated
   */
  takeExpiredTimers(rules: RuleIndex, nowUs: number): readonly ExpiredTimer[] {
    return this.#timers.advance(nowUs).flatMap((key) => {
      const { rule: id, device } = splitStateKey(key);
      const rule = rules.find(id);
      this.#store.getOrCreate(id, device).timerUs = Infinity;
      return rule?.enabled === true ? [{ rule, device }] : [];
    });
  }

  /** @param target undefined if the device has been deleted or disabled */
  fireTimers({ rule, device }: ExpiredTimer, target: RuleTarget | undefined, rules: RuleIndex, nowUs: number) {
    const fired: TimedTransition[] = [];
    for (;;) {
      const record = this.#store.find(rule.id, device);
      const before = record?.state;
      const due = record === undefined || before === undefined ? undefined : this.#dueUs(record, rule, before, nowUs);
      if (record === undefined || before === undefined || due === undefined) return fired;
      if (target === undefined || !isInScope(rule, target)) return [...fired, ...this.#withdraw(rule, device, nowUs)];
      if (due >= nowUs) {
        this.#setTimer(record, due);
        return fired;
      }
      const evaluation = this.#evaluateTimer(record, rule, before, due, nowUs, rules);
      const { state, transitions } = evaluation;
      this.#save(record, rule, state);
      recordStatus(record, rule, target, transitions);
      if (transitions.length === 0 && isSameState(state, before) && this.#dueUs(record, rule, state, nowUs) === due) {
        this.#setTimer(record, undefined);
        return fired;
      }
      // Due times must not decrease, and transitions with the same due time need distinct ordinals.
      const placedUs = Math.max(evaluation.dueUs, fired.at(-1)?.dueUs ?? -Infinity);
      const first = fired.filter((each) => each.dueUs === placedUs).length;
      for (const { transition, place } of transitions) {
        fired.push({ rule, device, transition, place: first + place, dueUs: placedUs });
      }
    }
  }

  /** Applies changed rules: resets all timers, and cancels the alerts of rules that were disabled. */
  applyRules(rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    if (rules === this.#rules) return [];
    this.#rules = rules;
    const withdrawn: TimedTransition[] = [];
    for (const record of this.#store.all()) {
      const { device, state } = record;
      const rule = rules.find(record.rule);
      if (rule?.enabled === true) {
        if (state !== undefined) this.#setTimer(record, earliestDueUs(record, rule, state));
      } else if (rule === undefined) this.#setTimer(record, undefined);
      else withdrawn.push(...this.#withdraw(rule, device, nowUs));
    }
    return withdrawn;
  }

  /**
   * Cancels the alerts of a device that has left a rule's scope (moved or retagged), and alerts whose status is
   * outdated.
   */
  cancelOutOfScope(target: RuleTarget, rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    const raised = this.#raised.get(target.device);
    if (raised === undefined) return [];
    return [...raised].flatMap((record) => {
      const rule = rules.find(record.rule);
      if (rule === undefined) return [];
      return isInScope(rule, target)
        ? this.#cancelOutdated(record, rule, target, nowUs)
        : this.#withdraw(rule, target.device, nowUs);
    });
  }

  /** Devices that have a raised alert. */
  get raisedDevices(): readonly string[] {
    return [...this.#raised.keys()];
  }

  /** Cancels the alerts of a deleted or disabled device, and resets its states. */
  removeDevice(device: string, rules: RuleIndex, nowUs: number): readonly TimedTransition[] {
    return rules.deviceRules.flatMap((rule) => this.#withdraw(rule, device, nowUs));
  }

  /** Returns the states that have changed since the last call. */
  takeChanged(): ReadonlyMap<string, SavedRuleState> {
    return this.#store.takeChanged();
  }

  /** Returns the past alerts found since the last call. They must not reach consumers of live alerts. */
  takePastAlerts(): readonly FoundPastAlert[] {
    return this.#past.splice(0);
  }

  /** Evaluates one rule over a message, and saves its state once. */
  #evaluateRule(
    { rule, kept: record }: Applying,
    given: readonly ArrivedReading[],
    context: EvaluationContext & { readonly reachedUs: number },
    skips: SkipRecorder | undefined,
  ): readonly CausedTransition[] {
    const { reachedUs } = context;
    const { axes, late } = record;
    const known = record.state ?? initialState(rule, record.isRaisedWithoutState);
    let caused: CausedTransition[] | undefined;
    let state = known;
    let beforeAhead: RuleState | undefined;
    let readings = given;
    let origins: readonly number[] | undefined;
    let samples = axes === undefined ? passQuietSamples(rule, state, readings, reachedUs) : undefined;
    let index = 0;
    if (samples !== undefined) [state, index] = [samples.state, samples.readings];
    record.axes = undefined;
    if (index < readings.length && needsAlignment(rule)) {
      const evaluatedUs =
        (state.kind === 'deviation' ? state.metrics[DEVIATION_MEASURE]?.newestUs : undefined) ?? -Infinity;
      ({
        readings,
        origins,
        pending: record.axes,
      } = alignAxes(rule, axes, given, { from: index, evaluatedUs, reachedUs, skips }));
      samples = passQuietSamples(rule, state, readings, reachedUs);
      [state, index] = [samples?.state ?? state, samples?.readings ?? 0];
    }
    while (index < readings.length) {
      const isCatchingUp = record.late?.catchUp !== undefined;
      const quiet = isCatchingUp ? undefined : passQuietValues(rule, state, readings, index, reachedUs);
      if (quiet !== undefined) {
        [state, index] = [quiet.state, quiet.next];
        continue;
      }
      const reading = readings[index];
      if (reading !== undefined && readsMetric(rule, reading)) {
        const evaluation = this.#evaluateReading(record, rule, state, reading, context, skips);
        for (const { transition, place } of evaluation.transitions) {
          (caused ??= []).push({ rule, transition, index: origins?.[index] ?? index, place });
        }
        if (reading.timeUs > reachedUs) beforeAhead ??= state;
        state = evaluation.state;
      }
      index += 1;
    }
    if (beforeAhead !== undefined && beforeAhead.kind !== 'absence' && state.kind !== 'absence') {
      state = clampNewestTimes(state, reachedUs, beforeAhead);
    }
    if (state !== known || record.axes !== axes || record.late !== late) this.#save(record, rule, state);
    return caused ?? NOTHING;
  }

  #evaluateReading(
    record: RuleRecord,
    rule: DeviceRule,
    state: RuleState,
    reading: ArrivedReading,
    context: EvaluationContext,
    skips: SkipRecorder | undefined,
  ): RuleEvaluation {
    const { age, metric } = reading;
    if (age !== undefined && !acceptsAge(rule, age)) {
      skips?.skip(rule.id, 'late', metric);
      return { state, transitions: [] };
    }
    let evaluation: RuleEvaluation;
    let isEvaluated: boolean;
    if (raisesAlerts(rule) && (age?.isLate === true || (record.late?.catchUp ?? record.late?.backfill) !== undefined)) {
      const step = new LateEvaluation(rule, record.device, state, record.late);
      isEvaluated = step.evaluate(reading, context);
      evaluation = this.#adopt(record, rule, step);
    } else {
      evaluation = this.#recordLiveAlerts(record, rule, state, evaluateRule(rule, state, reading, context));
      isEvaluated = evaluation.state !== state;
    }
    const reason = isEvaluated ? undefined : skipReasonOf(rule, state, reading);
    if (reason !== undefined) skips?.skip(rule.id, reason, metric);
    else if (hasDroppedSample(state, evaluation.state)) skips?.skip(rule.id, 'missing_axis', metric);
    return evaluation;
  }

  #evaluateTimer(
    record: RuleRecord,
    rule: DeviceRule,
    state: RuleState,
    atUs: number,
    nowUs: number,
    rules: RuleIndex,
  ) {
    const areaOf = (zone: string) => rules.areaOf(zone);
    if (raisesAlerts(rule) && record.late !== undefined) {
      const step = new LateEvaluation(rule, record.device, state, record.late);
      const due = step.fireTimer(atUs, nowUs, areaOf);
      return { ...this.#adopt(record, rule, step), dueUs: due };
    }
    const evaluation = evaluateTimer(rule, state, record.device, atUs, nowUs, areaOf);
    return { ...this.#recordLiveAlerts(record, rule, state, evaluation), dueUs: evaluation.dueUs };
  }

  /** Records when live alerts were active, so that a backlog of the same period is not reported again. */
  #recordLiveAlerts(
    record: RuleRecord,
    rule: DeviceRule,
    before: RuleState,
    evaluation: RuleEvaluation,
  ): RuleEvaluation {
    if (evaluation.transitions.length === 0 || !raisesAlerts(rule)) return evaluation;
    const step = new LateEvaluation(rule, record.device, before, record.late);
    step.apply(evaluation);
    return this.#adopt(record, rule, step);
  }

  #adopt(record: RuleRecord, rule: DeviceRule, { state, transitions, late, past }: LateEvaluation): RuleEvaluation {
    record.late = late;
    for (const alert of past) this.#past.push({ rule, device: record.device, ...alert });
    return { state, transitions };
  }

  #restart(record: RuleRecord, rule: DeviceRule, before: RuleState, evaluation: RuleEvaluation): RuleEvaluation {
    record.axes = undefined;
    if (!raisesAlerts(rule) || record.late === undefined) return evaluation;
    const step = new LateEvaluation(rule, record.device, before, record.late);
    step.apply(evaluation);
    step.restart();
    return this.#adopt(record, rule, step);
  }

  /** Ingest downtime postpones an absence deadline. A timer that fires too early is set again. */
  #dueUs(record: RuleRecord, rule: DeviceRule, state: RuleState, nowUs: number): number | undefined {
    const due = earliestDueUs(record, rule, state);
    if (due === undefined || state.kind !== 'absence' || state.raised || state.heardUs === undefined) return due;
    return this.downtime.extend(state.heardUs, due, nowUs);
  }

  #save(record: RuleRecord, rule: DeviceRule, state: RuleState): void {
    if (record.state === undefined) record.isRaisedWithoutState = false;
    if (record.state?.raised !== state.raised) this.#setRaised(record, state.raised);
    record.state = state;
    this.#store.markChanged(record);
    const due = earliestDueUs(record, rule, state);
    // A timer is only ever moved earlier. One that fires early is harmless, and cheaper than rescheduling on every
    // reading.
    if (due !== undefined && record.timerUs > due) this.#setTimer(record, due);
  }

  #setTimer(record: RuleRecord, due: number | undefined): void {
    if (due !== undefined) this.#timers.set(record.key, due);
    else if (record.timerUs !== Infinity) this.#timers.delete(record.key);
    record.timerUs = due ?? Infinity;
  }

  /** The rule no longer applies to the device: resets its state and cancels its alert. */
  #withdraw(rule: DeviceRule, device: string, nowUs: number): readonly TimedTransition[] {
    const record = this.#store.find(rule.id, device);
    if (record === undefined) return [];
    this.#setTimer(record, undefined);
    if (record.state === undefined && !record.isRaisedWithoutState) return [];
    const before = record.state ?? initialState(rule, true);
    const initial = initialState(rule, false);
    const isWithheld = record.late?.catchUp?.excursion !== undefined;
    const hasMore = (record.axes ?? record.late) !== undefined;
    record.axes = record.late = undefined;
    if (hasMore || !isSameState(before, initial)) this.#save(record, rule, initial);
    if (!before.raised || before.held === true || isWithheld) return [];
    return [cancellation(rule, device, nowUs)];
  }

  /**
   * A test or exercise alert must not hide a real one once its device or rule has a more serious status. The
   * condition's duration is retained, so the next reading raises the new alert.
   */
  #cancelOutdated(record: RuleRecord, rule: DeviceRule, target: RuleTarget, nowUs: number): readonly TimedTransition[] {
    const { state, late, raisedAs } = record;
    if (raisedAs === undefined || state === undefined || state.kind === 'absence' || !raisesAlerts(rule)) return [];
    const status = statusOf(rule, target);
    const isPublished = state.held !== true && late?.catchUp?.excursion === undefined;
    if (!isPublished || leastSeriousStatus(status, raisedAs) === status) return [];
    const ended = { ...withoutRetainedReadings(state), raised: false };
    record.raisedAs = undefined;
    record.late = late && withActivePeriodClosed(late, ended);
    this.#save(record, rule, ended);
    const cancelled = cancellation(rule, target.device, nowUs);
    return [{ ...cancelled, transition: { ...cancelled.transition, status: raisedAs } }];
  }

  #setRaised(record: RuleRecord, isRaised: boolean): void {
    const known = this.#raised.get(record.device);
    if (isRaised) {
      if (known === undefined) this.#raised.set(record.device, new Set([record]));
      else known.add(record);
    } else if (known?.delete(record) === true && known.size === 0) this.#raised.delete(record.device);
  }
}

const NOTHING: readonly CausedTransition[] = [];

const statusOf = (rule: DeviceRule, { status = 'Actual' }: RuleTarget): CapStatus =>
  leastSeriousStatus(rule.status, status);

function recordStatus(
  record: RuleRecord,
  rule: DeviceRule,
  target: RuleTarget,
  caused: readonly { readonly transition: RuleTransition }[],
): void {
  if (!raisesAlerts(rule) || !caused.some(({ transition }) => transition.kind === 'raised')) return;
  const status = statusOf(rule, target);
  record.raisedAs = status === 'Actual' ? undefined : status;
}

function cancellation(rule: DeviceRule, device: string, nowUs: number): TimedTransition {
  const evidence = { rule_version: rule.version, readings: [] };
  const transition = { kind: 'cancelled', atUs: nowUs, severity: rule.severity, evidence } as const;
  return { rule, device, transition, place: 0, dueUs: nowUs };
}

function earliestDueUs({ device, late }: RuleRecord, rule: DeviceRule, state: RuleState): number | undefined {
  return late !== undefined && raisesAlerts(rule) ? lateDueUs(rule, device, state, late) : dueUs(rule, device, state);
}

/** Distinct metrics, in order of first appearance. */
function metricsOf(readings: readonly ArrivedReading[]): readonly string[] {
  const metrics: string[] = [];
  for (const { metric } of readings) if (!metrics.includes(metric)) metrics.push(metric);
  return metrics;
}

function readsMetric(rule: DeviceRule, { metric }: ArrivedReading): boolean {
  return rule.kind === 'geofence' ? metric === POSITION_METRIC : rule.scope.metrics.includes(metric);
}
