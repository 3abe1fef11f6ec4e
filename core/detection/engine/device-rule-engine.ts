import type { SensorHealthMonitor } from '../../sensor-health/sensor-monitor.ts';
import { IngestDowntime } from '../../telemetry/downtime.ts';
import { withProbes } from '../kinds/absence-state.ts';
import { deviceStaleAfterUs } from '../kinds/offline-switch.ts';
import { withActivePeriodClosed } from '../late/late-reading-evaluator.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { withoutOutageDelay } from '../evaluation/known-until.ts';
import { absenceStateOf, evaluateOfflineSwitches, type OfflineMessage } from './offline-message.ts';
import { reconcile, type ReconcileTime } from './reconcile.ts';
import type { KnownDevice, RuleChanges } from './rule-changes.ts';
import { SeriesStore } from '../series/series-store.ts';
import { kindOf } from '../kinds/condition-kinds.ts';
import { cancelAndReset } from './cancel-alerts.ts';
import { commit } from './commit.ts';
import { resetRecordAfterClockStep } from './evaluate-record.ts';
import { evaluatorOf } from './evaluators.ts';
import type { DevicePastAlert, MessageEvaluationContext, TransitionWithReadingIndex } from './rule-evaluator.ts';
import { fireTimers, type ExpiredTimer } from './fire-timers.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import { rewindUs, type BackwardStep } from './backward-step.ts';
import type { LateReadingState } from '../late/late-state.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import { asNotRaised, parseRuleStateKey, type SavedRuleState } from './rule-state-store.ts';
import { RuleStateTracker } from './rule-state-tracker.ts';
import { initialRuleState, isCondition, isSameRuleState, NO_TRANSITIONS, stateOfKind } from '../kinds/rule-state.ts';
import { hasTimers } from '../evaluation/timers.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';

/** Holds the rule states of a set of devices, and applies readings, timers and rule changes to them. */
export class DeviceRuleEngine {
  /** Ingest outages, which absence rules do not count as silence, and in which no value is known to hold. */
  downtime = IngestDowntime.NONE;
  readonly series: SeriesStore;
  readonly #tracker: RuleStateTracker;
  /** False until the timers of restored or rewound states are set. */
  #hasTimersSet = false;

  /** @param states by `<rule>|<device>` */
  constructor(states: Iterable<readonly [string, SavedRuleState]> = [], series = new SeriesStore()) {
    this.#tracker = new RuleStateTracker(states);
    this.series = series;
  }

  /** Marks the alert `<rule>|<device>` as raised, whatever its state says, because it is active in the alert stream. */
  assumeRaised(key: string, rules: RuleIndex): void {
    const names = parseRuleStateKey(key);
    const record = this.#tracker.store.getOrCreate(names.rule, names.device);
    const { state } = record;
    const rule = rules.find(names.rule);
    if (state?.raised === true && state.held !== true) return;
    record.isAdopted = true;
    if (state !== undefined && rule !== undefined)
      this.#tracker.save(record, rule, { ...state, raised: true, held: undefined });
    else this.#tracker.markRaisedWithoutState(record);
  }

  /** Marks the alert `<rule>|<device>` as not raised, because it has ended in the alert stream. */
  assumeEnded(key: string, rules: RuleIndex): void {
    const names = parseRuleStateKey(key);
    const record = this.#tracker.store.find(names.rule, names.device);
    const rule = rules.find(names.rule);
    if (record?.state === undefined || rule === undefined) return;
    const state = asNotRaised(record.state, record.late);
    if (state === record.state) return;
    record.late &&= withActivePeriodClosed(record.late, state);
    this.#tracker.save(record, rule, state);
  }

  /**
   * Evaluates the readings of one message. Call before `series` records it.
   *
   * @param arrivedUs arrival time, Unix microseconds by the server's clock
   * @param derived acceleration derived from the message's velocity, which only the geophone rules read
   */
  evaluate(
    target: RuleTargetDevice,
    rules: RuleIndex,
    readings: ReadingColumns,
    arrivedUs: number,
    {
      reachedUs = Infinity,
      ageOf = noAge,
      skips,
    }: Partial<Pick<MessageEvaluationContext, 'reachedUs' | 'ageOf' | 'skips'>> = {},
    derived?: ReadingColumns,
  ): readonly TransitionWithReadingIndex[] {
    const context = {
      arrivedUs,
      reachedUs,
      ageOf,
      skips,
      past: this.#tracker.past,
      series: this.series,
      areaOf: (zone: string) => rules.areaOf(zone),
      target,
    };
    const committing = { tracker: this.#tracker, target, rules, nowUs: arrivedUs };
    let caused: readonly TransitionWithReadingIndex[] = NO_TRANSITIONS;
    const direct = this.#tracker.store.applicableRules(target, rules, readings.presentMetrics());
    const fromGeophone = (derived && rules.geophoneRulesFor(target))?.map((rule: DeviceRule) => ({
      rule,
      record: this.#tracker.store.getOrCreate(rule.id, target.device),
    }));
    for (const entry of fromGeophone === undefined ? direct : [...direct, ...fromGeophone]) {
      const { rule, record } = entry;
      const input = derived !== undefined && fromGeophone?.includes(entry) === true ? derived : readings;
      const { axes, late } = record;
      const before = stateOfKind(rule, record.state ?? initialRuleState(rule, record.isRaisedWithoutState));
      const evaluation = evaluatorOf(rule).evaluateMessage(rule, record, before, input, context);
      if (evaluation.state === before && record.axes === axes && record.late === late) continue;
      const published = commit(committing, record, rule, evaluation);
      if (published.length > 0) caused = [...caused, ...published];
    }
    if (caused.length < 2) return caused;
    // Transitions of the same reading follow the order of the metric's rules.
    const placeOf = ({ rule, index }: TransitionWithReadingIndex): number =>
      rules.rulesFor(readings.metricAt(readings.ranks.indexOf(index)), target).findIndex((each) => each === rule);
    return [...caused].sort((a, b) => a.index - b.index || placeOf(a) - placeOf(b));
  }

  /** Feeds a message to the device's offline switches. Call after `series` and `sensor` have seen it. */
  evaluateOffline(
    target: RuleTargetDevice,
    rules: RuleIndex,
    { readings, newestUs = readings.newestUs, arrivedUs: nowUs }: OfflineMessage,
    sensor: SensorHealthMonitor,
  ): readonly TransitionWithReadingIndex[] {
    if (rules.offlineSwitchesFor(target).length === 0) return NO_TRANSITIONS;
    return evaluateOfflineSwitches({
      tracker: this.#tracker,
      series: this.series,
      target,
      rules,
      readings,
      newestUs,
      sensor,
      nowUs,
    });
  }

  /**
   * Resets all rules of a device whose clock was set back.
   *
   * @param atUs current time by the device's clock, Unix microseconds
   * @param arrivedUs current time by the server's clock
   */
  resetAfterClockStep(
    target: RuleTargetDevice,
    rules: RuleIndex,
    atUs: number,
    arrivedUs: number,
  ): readonly TimerCausedTransition[] {
    const tracker = this.#tracker;
    const context = { arrivedUs, areaOf: (zone: string) => rules.areaOf(zone), past: tracker.past };
    const { device } = target;
    return rules.deviceRules.filter(isCondition).flatMap((rule) => {
      const record = tracker.store.find(rule.id, device);
      if (record?.state?.kind !== rule.kind) return [];
      const reset = resetRecordAfterClockStep(rule, record, record.state, atUs, context);
      const published = commit({ tracker, target, rules, nowUs: arrivedUs }, record, rule, reset);
      return published.map((each) => ({ rule, device, ...each, dueUs: arrivedUs }));
    });
  }

  /** Moves the timers that began in the future back by `byUs`, after the server's clock was set back to `nowUs`. */
  rewind(rules: RuleIndex, nowUs: number, byUs: number): void {
    const step = { nowUs, byUs };
    for (const record of this.#tracker.store.all()) {
      const { state, late } = record;
      const rule = rules.find(record.rule);
      if (rule === undefined || state?.kind !== rule.kind) continue;
      const rewound = evaluatorOf(rule).rewind(rule, state, step);
      record.late = rewindLateState(late, step);
      if (record.late !== late || !isSameRuleState(rewound, state)) this.#tracker.save(record, rule, rewound);
    }
    this.series.followLogClock(nowUs, byUs);
    this.#hasTimersSet = false;
    this.#tracker.clearTimers();
  }

  get hasPendingTimers(): boolean {
    return !this.#hasTimersSet || this.#tracker.hasTimers;
  }

  /**
   * Returns the expired timers in order. The caller must call `fireTimers` for each.
   *
   * @param nowUs time up to which all messages have been evaluated
   */
  takeExpiredTimers(rules: RuleIndex, nowUs: number): readonly ExpiredTimer[] {
    if (!this.#hasTimersSet) {
      for (const record of this.#tracker.store.all()) this.#tracker.resetTimer(record, rules.find(record.rule));
    }
    this.#hasTimersSet = true;
    return this.#tracker.takeExpired(nowUs).flatMap(({ rule: id, device }) => {
      const rule = rules.find(id);
      return rule?.enabled === true ? [{ rule, device }] : [];
    });
  }

  fireTimers(timer: ExpiredTimer, target: RuleTargetDevice, rules: RuleIndex, nowUs: number) {
    const { series, downtime } = this;
    const tracker = this.#tracker;
    const areaOf = (zone: string) => rules.areaOf(zone);
    return fireTimers({ tracker, series, downtime, target, rules, nowUs, areaOf, past: tracker.past }, timer);
  }

  /** Makes the device's states agree with the rules and with its held values: see reconcile.ts. */
  reconcile(
    target: RuleTargetDevice,
    rules: RuleIndex,
    time: ReconcileTime,
    sensor?: SensorHealthMonitor,
  ): readonly TimerCausedTransition[] {
    return reconcile(this.#tracker, this.series, target, rules, time, sensor);
  }

  /** Call after a message: if an outage of ingest has delayed its readings, their timers count from their measurement. */
  discountOutage(device: string, rules: RuleIndex, arrivedUs: number): void {
    const outageFromUs = this.downtime.backlogSinceUs(arrivedUs);
    const series = outageFromUs === undefined ? undefined : this.series.find(device);
    if (outageFromUs === undefined || series === undefined) return;
    for (const record of this.#tracker.store.recordsOf(device)) {
      const rule = rules.find(record.rule);
      if (!isCondition(record.state) || rule === undefined || !hasTimers(rule) || rule.lateness_s > 0) continue;
      const state = withoutOutageDelay(record.state, series, outageFromUs);
      if (state !== record.state) this.#tracker.save(record, rule, state);
    }
  }

  /** Discards the signal statistics that rules have learned from a device's previous hardware. Alerts are retained. */
  forgetBaselines(device: string, rules: RuleIndex): void {
    for (const rule of rules.deviceRules) {
      const record = this.#tracker.store.find(rule.id, device);
      if (record === undefined || !isCondition(record.state)) continue;
      const state = kindOf(record.state).withoutHistory?.(record.state);
      if (state !== undefined) this.#tracker.save(record, rule, state);
    }
  }

  /** Counts the silence of a device and of these probes from `nowUs`, unless the rule has had a reading to count from. */
  startAbsenceTimer(rule: DeviceRule, device: string, probes: string[], nowUs: number, lastSeenUs?: number): void {
    const record = this.#tracker.store.getOrCreate(rule.id, device);
    const { state } = record;
    const { raised = record.isRaisedWithoutState, held } = state ?? {};
    const start = { heardUs: Math.round(nowUs), lastSeenUs };
    const isStarted = state?.kind === 'absence' && state.heardUs !== undefined;
    const next = withProbes(isStarted ? state : { kind: 'absence', raised, held, ...start }, probes, start);
    if (next !== state) this.#tracker.save(record, rule, next);
  }

  /** Starts the clocks of the offline switches that have had no message of the device, and have taken none over. */
  startOfflineTimers(
    target: RuleTargetDevice,
    rules: RuleIndex,
    sensor: SensorHealthMonitor | undefined,
    { nowUs, lastSeenUs }: { readonly nowUs: number; readonly lastSeenUs: number },
  ): void {
    const { device } = target;
    for (const rule of rules.offlineSwitchesFor(target)) {
      const record = this.#tracker.store.getOrCreate(rule.id, device);
      const state = absenceStateOf(record);
      if (state.heardUs !== undefined) continue;
      const heardUs = Math.round(nowUs);
      const staleAfterUs = deviceStaleAfterUs(sensor, rules.reportIntervalUsOf(device));
      // A device without values may have been disabled until now, and unable to report.
      const resumedUs = this.series.find(device) === undefined ? heardUs : undefined;
      this.#tracker.save(record, rule, { ...state, heardUs, lastSeenUs, staleAfterUs, resumedUs });
    }
  }

  /** The devices that have a value, and those that have a state. */
  get knownDevices(): readonly Iterable<string>[] {
    return [this.series.devices(), this.#tracker.store.devices()];
  }

  mayBeAffected(known: KnownDevice, changes: RuleChanges): boolean {
    const { device } = known;
    return changes.mayAffect(known, this.#tracker.store.recordsOf(device), this.series.valuesOf(device));
  }

  knows(device: string): boolean {
    return this.series.find(device) !== undefined || this.#tracker.store.recordsOf(device).length > 0;
  }

  /** Devices that have a raised alert. */
  get raisedDevices(): readonly string[] {
    return [...this.#tracker.raised.keys()];
  }

  /** Cancels the alerts of a deleted or disabled device, and discards its states and values. */
  removeDevice(device: string, rules: RuleIndex, nowUs: number): readonly TimerCausedTransition[] {
    this.series.forget(device);
    return this.#tracker.store.recordsOf(device).flatMap((record) => {
      const rule = rules.find(record.rule);
      return rule === undefined ? [] : cancelAndReset(this.#tracker, rule, device, nowUs);
    });
  }

  /** Deletes the states that `removeDevice` has reset, and those of deleted rules. Returns their keys. */
  forgetStates(device: string): readonly string[] {
    return this.#tracker.forget(device);
  }

  /** Returns the states that have changed since the last call. */
  takeChanged(): ReadonlyMap<string, SavedRuleState> {
    return this.#tracker.store.takeChanged();
  }

  /** Returns the past alerts found since the last call. They must not reach consumers of live alerts. */
  takePastAlerts(): readonly DevicePastAlert[] {
    return this.#tracker.past.splice(0);
  }
}

const noAge = (): undefined => undefined;

/** Returns the same object unless an upload, which pauses the rule's timers, began in the future. */
function rewindLateState(late: LateReadingState | undefined, step: BackwardStep): LateReadingState | undefined {
  if (late?.catchUp === undefined) return late;
  const { arrivedUs, untilUs } = late.catchUp;
  const byUs = arrivedUs - rewindUs(arrivedUs, step);
  if (byUs === 0) return late;
  return { ...late, catchUp: { ...late.catchUp, arrivedUs: arrivedUs - byUs, untilUs: untilUs - byUs } };
}
