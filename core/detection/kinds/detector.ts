import type { SensorMonitor } from '../../sensor-health/sensor-monitor.ts';
import { SensorMonitors } from '../../sensor-health/sensor-monitors.ts';
import type { MonitorState } from '../../seismology/motion-monitor.ts';
import { isStaleReading } from '../../telemetry/reading.ts';
import { clockToleranceS } from '../engine/clock-tolerance.ts';
import { GroundMotion, type RuleReport } from '../signal/ground-motion.ts';
import { hear, type Heard, type PlacedDevice } from '../quorum/heard.ts';
import { ageOf } from '../engine/reading-age.ts';
import { POSITION, type NumericReading } from '../engine/reading-evaluation.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { RuleIndex, RuleTarget } from '../engine/rule-index.ts';
import type { ArrivedReading } from '../engine/arrived-reading.ts';
import type { CausedTransition, RuleStates, TimedTransition } from '../engine/rule-states.ts';
import { followClock, type SenderClock } from '../engine/sender-clock.ts';

/** What one device sent, and when. Unix microseconds. */
export interface ArrivedPack {
  /** By the clock of the log, from which timers count. */
  readonly arrivedUs: number;
  readonly receivedUs: number;
  /** When it is evaluated, by the same clock. */
  readonly seenUs: number;
  /** By the device's clock. */
  readonly createdUs: number;
  /** Undefined when nobody knows who signed. */
  readonly clock?: SenderClock | undefined;
  /** Of one metric in the order of their times. */
  readonly readings: readonly NumericReading[];
  /** The metric of each reading that rules cannot compare: a text, or only a sum. */
  readonly nonNumeric?: readonly string[] | undefined;
  /** The metrics that have a boolean value. */
  readonly switches?: readonly string[] | undefined;
  readonly isMobile?: boolean | undefined;
}

interface Found {
  /** By the place of the device, its tags and its clock. */
  readonly timed: readonly TimedTransition[];
  /** By the readings: `index` is among those of the pack. */
  readonly caused: readonly CausedTransition[];
  readonly reports: readonly RuleReport[];
}

/** A device was heard by rules that emit triggers. */
interface Hearing {
  readonly rules: readonly DeviceRule[];
  /** Time of its newest reading. */
  readonly untilUs: number;
}

/** A reading may be this much ahead of its envelope, whose `created` has whole seconds. */
const AHEAD_US = 1_000_000;

/** What packs change, for detection as for back-tests: which of their readings count, and in which order. */
export class Detector {
  readonly states: RuleStates;
  readonly motion: GroundMotion;
  readonly sensors: SensorMonitors;
  readonly #clocks: Map<string, SenderClock>;
  readonly #changedClocks = new Set<string>();

  /** @param clocks by device */
  constructor(
    states: RuleStates,
    clocks: Iterable<readonly [string, SenderClock]> = [],
    sensors = new SensorMonitors(),
    motion: Iterable<readonly [string, MonitorState]> = [],
  ) {
    this.motion = new GroundMotion(motion);
    this.states = states;
    this.sensors = sensors;
    this.#clocks = new Map(clocks);
  }

  receive(target: RuleTarget, rules: RuleIndex, pack: ArrivedPack): Found {
    const { arrivedUs, createdUs, seenUs } = pack;
    const left = this.states.leave(target, rules, arrivedUs);
    const { newestUs, wasSetBack } = this.#followClock(target.device, pack);
    const begun = wasSetBack ? this.states.beginAnew(target.device, rules, createdUs, arrivedUs) : [];
    const readings = withAges(pack, seenUs);
    const sensor = this.sensors.of(target.device);
    const reachedUs = Math.min(createdUs, newestUs) + AHEAD_US;
    const evaluated = this.states.evaluate(target, rules, readings, arrivedUs, reachedUs, sensor.skips);
    const { caused, reports } = this.motion.follow(target, rules, { readings, reachedUs }, evaluated);
    this.#monitor(sensor, target, rules, pack);
    return { timed: begun.length === 0 ? left : [...left, ...begun], caused, reports };
  }

  /**
   * What time alone changes, and rules that have changed. Asks for each device that time may change something about, and is told what
   * rules look at: undefined where nobody knows it any more, or watches it.
   *
   * @param passedUs up to which all that has come is evaluated
   */
  *passTime(rules: RuleIndex, passedUs: number): Generator<string, readonly TimedTransition[], RuleTarget | undefined> {
    const told = [...this.states.follow(rules, passedUs)];
    for (const due of this.states.due(rules, passedUs)) {
      const target = yield due.device;
      told.push(...this.states.passTime(due, target, rules, passedUs));
    }
    return told;
  }

  /** Those that have changed since the last call, by device. */
  takeChangedClocks(): ReadonlyMap<string, SenderClock> {
    const changed = new Map<string, SenderClock>();
    for (const device of this.#changedClocks) {
      const clock = this.#clocks.get(device);
      if (clock !== undefined) changed.set(device, clock);
    }
    this.#changedClocks.clear();
    return changed;
  }

  #monitor(sensor: SensorMonitor, target: RuleTarget, rules: RuleIndex, pack: ArrivedPack): void {
    for (const metric of pack.nonNumeric ?? []) {
      for (const { id } of rules.rulesFor(metric, target)) sensor.skips.skip(id, 'not_a_number', metric);
    }
    if (this.states.downtime.between(sensor.atUs, pack.receivedUs) > 0) sensor.interrupt();
    if (!sensor.observe(pack, (metric) => metric !== POSITION && rules.rulesFor(metric, target).length > 0)) return;
    const triggerRules = rules.triggerRulesFor(sensor.metricsWith(pack), target);
    const role = { isMobile: pack.isMobile === true, clockToleranceS: clockToleranceS(rules.quorums, triggerRules) };
    this.sensors.assess(target.device, role);
  }

  /** `newestUs`: what the clock said last, which is less than this envelope says when it is from before the clock was set back. */
  #followClock(device: string, { clock: given, createdUs }: ArrivedPack) {
    if (given === undefined) return { newestUs: createdUs, wasSetBack: false };
    const before = this.#clocks.get(device);
    const { clock, wasSetBack } = followClock(before, given);
    if (clock !== before) {
      this.#clocks.set(device, clock);
      this.#changedClocks.add(device);
    }
    return { newestUs: clock.createdUs, wasSetBack };
  }
}

function withAges(pack: ArrivedPack, seenUs: number): readonly ArrivedReading[] {
  const { readings } = pack;
  // Of most packs all readings are live.
  if (readings.every(({ timeUs }) => ageOf(timeUs, pack, seenUs) === undefined)) return readings;
  return readings.map((reading) => {
    const age = ageOf(reading.timeUs, pack, seenUs);
    return age === undefined ? reading : { ...reading, age };
  });
}

/**
 * Notes for each rule that emits triggers that it has heard a device.
 *
 * @param device undefined for one without a vote
 * @param before what the rule knew of it
 */
export function noteHeard(
  device: PlacedDevice | undefined,
  hearing: Hearing | undefined,
  seenUs: number,
  before: (rule: string) => Heard | undefined,
): readonly (readonly [rule: string, heard: Heard])[] {
  if (device === undefined || hearing === undefined) return [];
  return hearing.rules.map(({ id }) => [id, hear(before(id), device, hearing.untilUs, seenUs)]);
}

/** Undefined when no such rule has heard anything that is live. */
export function hearingOf(target: RuleTarget, rules: RuleIndex, pack: ArrivedPack): Hearing | undefined {
  if (!rules.hasTriggerRules) return undefined;
  const metrics: string[] = [];
  let untilUs = -Infinity;
  for (const { metric, timeUs } of pack.readings) {
    if (isStaleReading(timeUs, pack.seenUs)) continue;
    if (!metrics.includes(metric)) metrics.push(metric);
    if (timeUs > untilUs) untilUs = timeUs;
  }
  const hearing = rules.triggerRulesFor(metrics, target);
  return hearing.length === 0 ? undefined : { rules: hearing, untilUs };
}
