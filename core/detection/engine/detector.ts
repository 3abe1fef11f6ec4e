import type { MotionMonitorState } from '../../seismology/motion-monitor.ts';
import type { ObservedPack, SensorHealthMonitor } from '../../sensor-health/sensor-monitor.ts';
import { SensorHealthMonitors } from '../../sensor-health/sensor-monitors.ts';
import { isDelayedEnvelope, LATE_READING_THRESHOLD_US } from '../../telemetry/reading.ts';
import { NO_TRANSITIONS } from '../kinds/rule-state.ts';
import { updatePresence, type LocatedDevice, type DevicePresence } from '../quorum/presence.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { ReconcileTracker } from './reconcile-tracker.ts';
import { GeophoneDifferentiator, type GeophoneState } from '../signal/geophone.ts';
import { GroundMotionMonitors, type RuleMotionReport } from '../signal/ground-motion.ts';
import { clockToleranceS } from './clock-tolerance.ts';
import { withoutDeletedReadings } from './deleted-readings.ts';
import type { TransitionWithReadingIndex } from './rule-evaluator.ts';
import { freshReadingCutoffUs, readingStalenessOf } from '../state/reading-age.ts';
import { POSITION_METRIC } from '../state/reading-evaluation.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import type { DeviceRuleEngine } from './device-rule-engine.ts';
import type { OfflineMessage } from './offline-message.ts';
import { withoutReplacedReadings } from './replaced-hardware.ts';
import { trackSenderClock, type SenderClock } from './sender-clock.ts';
import { ARRIVAL_GRACE_US } from '../evaluation/timers.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';

/** One message of a device as detection receives it. Times are Unix microseconds. */
export interface IncomingPack extends OfflineMessage {
  /** Time of the log entry. Timers count from it. */
  readonly arrivedUs: number;
  readonly receivedUs: number;
  /** Signing time, by the device's clock. */
  readonly createdUs: number;
  /** Undefined if the signing key is unknown, as in a backtest. */
  readonly clock?: SenderClock | undefined;
  /** The metric of each reading that has no numeric value (a string, or only a sum). */
  readonly nonNumeric?: readonly string[] | undefined;
  /** The metrics that have a boolean value. */
  readonly switches?: readonly string[] | undefined;
  readonly isMobile?: boolean | undefined;
  /** A gateway repeats states that the device has not sent again. */
  readonly isRestated?: boolean | undefined;
  readonly skips?: Pick<SensorHealthMonitor['skips'], 'skip'> | undefined;
}

interface DetectionResult {
  /** Transitions caused by a change of the registry, or by the device's clock being set back. */
  readonly timed: readonly TimerCausedTransition[];
  /** Transitions caused by the readings. */
  readonly caused: readonly TransitionWithReadingIndex[];
  readonly reports: readonly RuleMotionReport[];
  /** Whether rules read acceleration that was derived from the message's velocity. */
  readonly usedGeophone: boolean;
}

/** The trigger rules that received live readings in a message. */
interface TriggerActivity {
  readonly rules: readonly DeviceRule[];
  /** Time of the newest live reading. */
  readonly untilUs: number;
}

/** A reading may be dated this much after its envelope, because `created` has a resolution of one second. */
const MAX_AHEAD_US = 1_000_000;
const NOTHING: readonly TimerCausedTransition[] = [];

/** Runs rules, ground-motion monitors and sensor-health monitors over messages. Shared by the worker and backtests. */
export class Detector {
  readonly states: DeviceRuleEngine;
  readonly motion: GroundMotionMonitors;
  readonly geophones: GeophoneDifferentiator;
  readonly sensors: SensorHealthMonitors;
  /** Set while the log holds messages that may be newer than the held values, as after a takeover. */
  isBehind = false;
  readonly #reconciled = new ReconcileTracker();
  readonly #clocks: Map<string, SenderClock>;
  readonly #changedClocks = new Set<string>();

  /** @param clocks last known sender clocks, by device */
  constructor(
    states: DeviceRuleEngine,
    clocks: Iterable<readonly [string, SenderClock]> = [],
    sensors = new SensorHealthMonitors(),
    motion: Iterable<readonly [string, MotionMonitorState]> = [],
    geophones: Iterable<readonly [string, GeophoneState]> = [],
  ) {
    this.geophones = new GeophoneDifferentiator(geophones);
    this.motion = new GroundMotionMonitors(motion);
    this.states = states;
    this.sensors = sensors;
    this.#clocks = new Map(clocks);
  }

  /** Takes raw readings, and corrects them in place. */
  receive(target: RuleTargetDevice, rules: RuleIndex, given: IncomingPack): DetectionResult {
    if (target.calibrations !== undefined) given.readings.calibrate(target.calibrations);
    const pack = withoutReplacedReadings(given, target);
    const { arrivedUs, createdUs, readings } = pack;
    const reconciled = this.#reconcileIfDue(target, rules, arrivedUs);
    const isNewHardware = this.#resetForNewHardware(target, rules, pack);
    const { newestUs, wasSetBack } = this.#trackClock(target.device, pack);
    const reset =
      wasSetBack || isNewHardware ? this.states.resetAfterClockStep(target, rules, createdUs, arrivedUs) : [];
    const sensor = this.sensors.of(target.device);
    if (wasSetBack) {
      sensor.clock.clockWasSet();
      this.states.series.followDeviceClock(target.device, pack);
    }
    const reachedUs = Math.min(createdUs, newestUs) + MAX_AHEAD_US;
    const fromUs = freshReadingCutoffUs(pack);
    const derived = this.geophones.derive(target.device, readings, fromUs, reachedUs);
    const ageOf = (timeUs: number) => readingStalenessOf(timeUs, pack);
    const context = { reachedUs, ageOf, skips: pack.skips ?? sensor.skips };
    const kept = withoutDeletedReadings(pack, target.voided);
    const evaluated = this.states.evaluate(target, rules, kept.readings, arrivedUs, context, derived?.complete);
    this.states.series.record(target.device, kept, reachedUs, rules.formulaInputs);
    this.states.discountOutage(target.device, rules, arrivedUs);
    const live = { readings, derived: derived?.measured, fromUs, untilUs: reachedUs };
    const { caused, reports } = this.motion.observe(target, rules, live, evaluated);
    const isOwn = pack.isRestated !== true;
    if (isOwn) this.#monitorHealth(sensor, target, rules, derived === undefined ? pack : { ...pack, derived });
    // An envelope that waited in a queue does not show that its device is still there.
    const isSignOfLife = isOwn && !isDelayedEnvelope(pack);
    const offline = isSignOfLife ? this.states.evaluateOffline(target, rules, pack, sensor) : NO_TRANSITIONS;
    const timed = reset.length === 0 ? reconciled : [...reconciled, ...reset];
    return {
      timed,
      caused: offline.length === 0 ? caused : [...caused, ...offline],
      reports,
      usedGeophone: derived !== undefined,
    };
  }

  /**
   * Applies the registry and the held values to a device. Its messages and timers do that by themselves.
   *
   * @param target undefined if the device is deleted or disabled
   */
  reconcile(
    device: string,
    target: RuleTargetDevice | undefined,
    rules: RuleIndex,
    nowUs: number,
  ): readonly TimerCausedTransition[] {
    if (target === undefined) {
      this.#reconciled.delete(device);
      return this.states.removeDevice(device, rules, nowUs);
    }
    this.#reconciled.add(target, rules, nowUs);
    return this.states.reconcile(target, rules, { nowUs, isBehind: this.isBehind }, this.sensors.find(device));
  }

  /** Deletes all that is known of a device, after `reconcile` has cancelled its alerts. Returns the keys that it had. */
  forget(device: string): { readonly states: readonly string[]; readonly monitors: readonly string[] } {
    this.#clocks.delete(device);
    this.geophones.forget(device);
    this.sensors.forget(device);
    return { states: this.states.forgetStates(device), monitors: this.motion.forget(device) };
  }

  #reconcileIfDue(target: RuleTargetDevice, rules: RuleIndex, nowUs: number): readonly TimerCausedTransition[] {
    return this.#reconciled.has(target, rules, nowUs) ? NOTHING : this.reconcile(target.device, target, rules, nowUs);
  }

  /**
   * Fires expired timers. Yields the id of each device with an expired timer; the caller
   * passes back its current record, or undefined if it is deleted or disabled.
   *
   * @param passedUs time up to which all messages have been evaluated
   */
  *advanceTime(
    rules: RuleIndex,
    passedUs: number,
  ): Generator<string, readonly TimerCausedTransition[], RuleTargetDevice | undefined> {
    const transitions: TimerCausedTransition[] = [];
    const nowUs = passedUs + ARRIVAL_GRACE_US;
    for (const due of this.states.takeExpiredTimers(rules, passedUs)) {
      const target = yield due.device;
      if (target === undefined) {
        transitions.push(...this.reconcile(due.device, undefined, rules, nowUs));
        continue;
      }
      transitions.push(...this.#reconcileIfDue(target, rules, nowUs));
      transitions.push(...this.states.fireTimers(due, target, rules, passedUs));
    }
    return transitions;
  }

  /** Returns the sender clocks that have changed since the last call, by device. */
  takeChangedClocks(): ReadonlyMap<string, SenderClock> {
    const changed = new Map<string, SenderClock>();
    for (const device of this.#changedClocks) {
      const clock = this.#clocks.get(device);
      if (clock !== undefined) changed.set(device, clock);
    }
    this.#changedClocks.clear();
    return changed;
  }

  /** Discards what was learned about the sensor if this is the first message of its replacement. Returns whether it is. */
  #resetForNewHardware(
    { device, hardwareSinceUs: sinceUs }: RuleTargetDevice,
    rules: RuleIndex,
    pack: IncomingPack,
  ): boolean {
    if (sinceUs === undefined || pack.receivedUs < sinceUs || this.sensors.of(device).atUs >= sinceUs) return false;
    this.sensors.reset(device);
    this.motion.reset(device, rules);
    this.states.forgetBaselines(device, rules);
    // The next message then gives limits on consumption the old meter's readings back.
    this.#reconciled.delete(device);
    return true;
  }

  #monitorHealth(
    sensor: SensorHealthMonitor,
    target: RuleTargetDevice,
    rules: RuleIndex,
    pack: IncomingPack & ObservedPack,
  ): void {
    for (const metric of pack.nonNumeric ?? []) {
      for (const { id } of rules.rulesFor(metric, target)) sensor.skips.skip(id, 'not_a_number', metric);
    }
    if (this.states.downtime.between(sensor.atUs, pack.receivedUs) > 0) sensor.interrupt();
    if (!sensor.observe(pack, (metric) => metric !== POSITION_METRIC && rules.rulesFor(metric, target).length > 0))
      return;
    const triggerRules = rules.triggerRulesFor(sensor.metricsWith(pack), target);
    const role = { isMobile: pack.isMobile === true, clockToleranceS: clockToleranceS(rules.quorums, triggerRules) };
    this.sensors.assess(target.device, role);
  }

  /**
   * `newestUs` is the device's latest clock reading. It is before this envelope's `created` if the envelope predates a
   * backward clock step.
   */
  #trackClock(device: string, { clock: given, createdUs }: IncomingPack) {
    if (given === undefined) return { newestUs: createdUs, wasSetBack: false };
    const before = this.#clocks.get(device);
    const { clock, wasSetBack } = trackSenderClock(before, given);
    if (clock !== before) {
      this.#clocks.set(device, clock);
      this.#changedClocks.add(device);
    }
    return { newestUs: clock.createdUs, wasSetBack };
  }
}

/**
 * Returns the device's updated presence record for each trigger rule that received its readings.
 *
 * @param device undefined if the device has no position
 * @param before returns a rule's previous record
 */
export function updatedPresence(
  device: LocatedDevice | undefined,
  activity: TriggerActivity | undefined,
  receivedUs: number,
  before: (rule: string) => DevicePresence | undefined,
): readonly (readonly [rule: string, presence: DevicePresence])[] {
  if (device === undefined || activity === undefined) return [];
  return activity.rules.map(({ id }) => [id, updatePresence(before(id), device, activity.untilUs, receivedUs)]);
}

/** Undefined if no trigger rule received a live reading. */
export function triggerActivityOf(
  target: RuleTargetDevice,
  rules: RuleIndex,
  pack: IncomingPack,
  usedGeophone = false,
  clockCorrectionUs = 0,
): TriggerActivity | undefined {
  if (!rules.hasTriggerRules) return undefined;
  const { readings, receivedUs } = pack;
  const direct = rules.triggerRulesFor(readings.presentMetrics(receivedUs - LATE_READING_THRESHOLD_US), target);
  const active = usedGeophone ? [...new Set([...direct, ...rules.geophoneRulesFor(target)])] : direct;
  return active.length === 0 ? undefined : { rules: active, untilUs: readings.newestUs + clockCorrectionUs };
}
