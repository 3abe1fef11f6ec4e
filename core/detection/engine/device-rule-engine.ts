import { IngestDowntime } from '../../telemetry/downtime.ts';
import { namesOnlyRemovedProbes, withProbes } from '../kinds/absence-state.ts';
import type { DeviceRule, ThresholdRule } from '../rules/rule.ts';
import { cancelAndReset, cancelOutOfScope, leaveScope, recordStatus } from './cancel-alerts.ts';
import { evaluateMessage, type TransitionWithReadingIndex, type MessageEvaluationContext } from './evaluate-message.ts';
import { recordTimerDueUs, resetRecordAfterClockStep, type DevicePastAlert } from './evaluate-record.ts';
import { resetAfterClockStep } from './evaluate-timer.ts';
import { reorderDelayUs } from './evaluate.ts';
import { fireTimers, type ExpiredTimer } from './fire-timers.ts';
import { stateFromHeldValue } from './held-value.ts';
import { applyMaintenance, suspendForMaintenance } from './maintenance-hold.ts';
import { ruleAppliedTo, stateAfterReturn } from './out-of-scope.ts';
import type { ReadingColumns } from './reading-columns.ts';
import type { NumericReading } from './reading-evaluation.ts';
import { rewindLateState, rewindRuleState } from './rewind-timers.ts';
import { isDeviceInRuleScope, type RuleIndex, type RuleTargetDevice } from './rule-index.ts';
import { parseRuleStateKey, type SavedRuleState } from './rule-state-store.ts';
import { RuleStateTracker } from './rule-state-tracker.ts';
import { initialRuleState, isSameRuleState } from './state.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';

/** Holds the rule states of a set of devices, and applies readings, timers and rule changes to them. */
export class DeviceRuleEngine {
  /** Ingest outages, which absence rules do not count as silence. */
  downtime = IngestDowntime.NONE;
  readonly #tracker: RuleStateTracker;
  /** The rules for which the timers were last set. */
  #rules: RuleIndex | undefined;

  /** @param states by `<rule>|<device>` */
  constructor(states: Iterable<readonly [string, SavedRuleState]> = []) {
    this.#tracker = new RuleStateTracker(states);
  }

  /** Marks the alert `<rule>|<device>` as raised, whatever its state says, because it is active in the alert stream. */
  assumeRaised(key: string, rules: RuleIndex): void {
    const names = parseRuleStateKey(key);
    const record = this.#tracker.store.getOrCreate(names.rule, names.device);
    const { state } = record;
    const rule = rules.find(names.rule);
    if (state?.raised === true && state.held !== true) return;
    // Forces `applyRules` to run again: the rule may have been disabled meanwhile.
    this.#rules = undefined;
    if (state !== undefined && rule !== undefined)
      this.#tracker.save(record, rule, { ...state, raised: true, held: undefined });
    else this.#tracker.markRaisedWithoutState(record);
  }

  /**
   * Evaluates the readings of one message.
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
      areaOf: (zone: string) => rules.areaOf(zone),
    };
    let caused: readonly TransitionWithReadingIndex[] = NOTHING;
    const direct = this.#tracker.store.applicableRules(target, rules, readings.presentMetrics());
    const fromGeophone = (derived && rules.geophoneRulesFor(target))?.map((rule) => ({
      rule,
      record: this.#tracker.store.getOrCreate(rule.id, target.device),
    }));
    for (const entry of fromGeophone === undefined ? direct : [...direct, ...fromGeophone]) {
      const { rule, record } = entry;
      const input = derived !== undefined && fromGeophone?.includes(entry) === true ? derived : readings;
      const { axes, late } = record;
      const before = record.state ?? initialRuleState(rule, record.isRaisedWithoutState);
      const applied = rule.enabled ? context : { ...context, skips: undefined };
      const { state, transitions } = evaluateMessage(rule, record, before, input, applied);
      if (state !== before || record.axes !== axes || record.late !== late) this.#tracker.save(record, rule, state);
      if (transitions === undefined) continue;
      recordStatus(record, rule, target, transitions);
      caused = [...caused, ...applyMaintenance(this.#tracker, record, rule, rules, arrivedUs, transitions)];
    }
    if (caused.length < 2) return caused;
    // Transitions of the same reading follow the order of the metric's rules.
    const placeOf = ({ rule, index }: TransitionWithReadingIndex): number =>
      rules.rulesFor(readings.metricAt(readings.ranks.indexOf(index)), target).indexOf(rule);
    return [...caused].sort((a, b) => a.index - b.index || placeOf(a) - placeOf(b));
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
    const context = { arrivedUs, areaOf: (zone: string) => rules.areaOf(zone) };
    const { device } = target;
    return rules.deviceRules.flatMap((given) => {
      const record = this.#tracker.store.find(given.id, device);
      if (record?.state === undefined) return [];
      const rule = ruleAppliedTo(given, target);
      const reset = resetAfterClockStep(rule, device, record.state, atUs, context);
      const { state, transitions } = resetRecordAfterClockStep(rule, record, record.state, reset, this.#tracker.past);
      if (state !== record.state) this.#tracker.save(record, rule, state);
      return transitions.map((each) => ({ rule, device, ...each, dueUs: arrivedUs }));
    });
  }

  /** Moves the timers that began in the future back by `byUs`, after the server's clock was set back to `nowUs`. */
  rewind(rules: RuleIndex, nowUs: number, byUs: number): void {
    const step = { nowUs, byUs };
    for (const record of this.#tracker.store.all()) {
      const { state, late } = record;
      const rule = rules.find(record.rule);
      if (state === undefined || rule === undefined) continue;
      const rewound = rewindRuleState(state, step, rule.kind === 'absence' ? 0 : Math.round(reorderDelayUs(rule)));
      record.late = rewindLateState(late, step);
      if (record.late !== late || !isSameRuleState(rewound, state)) this.#tracker.save(record, rule, rewound);
    }
    // Forces `applyRules` to set all timers again.
    this.#rules = undefined;
    this.#tracker.clearTimers();
  }

  /** Whether any timer is pending or the rules have changed. */
  hasPendingWork(rules: RuleIndex): boolean {
    return rules !== this.#rules || this.#tracker.hasTimers;
  }

  /**
   * Returns the expired timers in order. The caller must call `fireTimers` for each.
   *
   * @param nowUs time up to which all messages have been evaluated
   */
  takeExpiredTimers(rules: RuleIndex, nowUs: number): readonly ExpiredTimer[] {
    return this.#tracker.takeExpired(nowUs).flatMap(({ rule: id, device }) => {
      const rule = rules.find(id);
      return rule?.enabled === true ? [{ rule, device }] : [];
    });
  }

  /** @param target undefined if the device has been deleted or disabled */
  fireTimers(timer: ExpiredTimer, target: RuleTargetDevice | undefined, rules: RuleIndex, nowUs: number) {
    return fireTimers(this.#tracker, this.downtime, timer, target, rules, nowUs);
  }

  /** Applies changed rules: resets all timers, and cancels the alerts of rules that were disabled. */
  applyRules(rules: RuleIndex, nowUs: number): readonly TimerCausedTransition[] {
    if (rules === this.#rules) return [];
    this.#rules = rules;
    const cancelled: TimerCausedTransition[] = [];
    for (const record of this.#tracker.store.all()) {
      const { device, state } = record;
      const rule = rules.find(record.rule);
      const isRemoved =
        rule?.kind === 'absence' && state?.kind === 'absence' && namesOnlyRemovedProbes(rule, device, state);
      if (rule?.enabled === true && !isRemoved) {
        if (state !== undefined) this.#tracker.setTimer(record, recordTimerDueUs(record, rule, state));
      } else if (rule === undefined) this.#tracker.setTimer(record, undefined);
      else cancelled.push(...cancelAndReset(this.#tracker, rule, device, nowUs));
    }
    return cancelled;
  }

  cancelOutOfScope(target: RuleTargetDevice, rules: RuleIndex, nowUs: number): readonly TimerCausedTransition[] {
    return cancelOutOfScope(this.#tracker, target, rules, nowUs);
  }

  /** Cancels the alerts of rules whose scope the device has left, and makes them due when it is back, without a reading. */
  followScopes(target: RuleTargetDevice, rules: RuleIndex, nowUs: number): readonly TimerCausedTransition[] {
    return [...(this.#tracker.raised.get(target.device) ?? [])].flatMap((record) => {
      const rule = rules.find(record.rule);
      if (rule === undefined) return [];
      if (!isDeviceInRuleScope(rule, target)) return leaveScope(this.#tracker, rule, target.device, nowUs);
      const returned = stateAfterReturn(rule, record.state, nowUs);
      if (returned !== undefined) this.#tracker.save(record, rule, returned);
      return [];
    });
  }

  suspendForMaintenance(device: string, rules: RuleIndex, nowUs: number): readonly TimerCausedTransition[] {
    return suspendForMaintenance(this.#tracker, device, rules, nowUs);
  }

  /** Discards the signal statistics that rules have learned from a device's previous hardware. Alerts are retained. */
  forgetBaselines(device: string, rules: RuleIndex): void {
    for (const rule of rules.deviceRules) {
      const record = this.#tracker.store.find(rule.id, device);
      if (record?.state?.kind !== 'deviation') continue;
      this.#tracker.save(record, rule, {
        ...record.state,
        inputs: {},
        gathered: undefined,
        baseline: undefined,
        burst: undefined,
      });
    }
  }

  hasAbsenceTimer(rule: DeviceRule, device: string): boolean {
    const state = this.#tracker.store.find(rule.id, device)?.state;
    return state?.kind === 'absence' && state.heardUs !== undefined;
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

  /** Counts the rule's duration from `nowUs` if the device's last reading is beyond its limits: see held-value.ts. */
  startFromHeldValue(rule: ThresholdRule, last: NumericReading, arrivedUs: number, nowUs: number): void {
    const record = this.#tracker.store.getOrCreate(rule.id, last.device);
    const state = record.state ?? initialRuleState(rule, record.isRaisedWithoutState);
    const next = stateFromHeldValue(rule, state, last, arrivedUs, nowUs);
    if (next !== undefined && record.late?.catchUp === undefined) this.#tracker.save(record, rule, next);
  }

  /** Devices that have a raised alert. */
  get raisedDevices(): readonly string[] {
    return [...this.#tracker.raised.keys()];
  }

  /** Cancels the alerts of a deleted or disabled device, and resets its states. */
  removeDevice(device: string, rules: RuleIndex, nowUs: number): readonly TimerCausedTransition[] {
    return rules.deviceRules.flatMap((rule) => cancelAndReset(this.#tracker, rule, device, nowUs));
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

const NOTHING: readonly TransitionWithReadingIndex[] = [];
const noAge = (): undefined => undefined;
