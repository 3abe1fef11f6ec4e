import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { formatDetectCheckpoint, type DetectCheckpoint } from '../../../contracts/redis/detect-checkpoint.ts';
import { formatPresence, presenceField } from '../../../contracts/redis/presence.ts';
import {
  nonNumericMetricsOf,
  numericReadingsOf,
  positionReadingsOf,
  switchesOf,
} from '../../../contracts/redis/pack-readings.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { leastSeriousStatus } from '../../../core/alerts/alert.ts';
import type { TransitionCause } from '../../../core/alerts/alert-state.ts';
import {
  Detector,
  triggerActivityOf,
  updatedPresence,
  type ArrivedPack,
} from '../../../core/detection/engine/detector.ts';
import type { RuleReport } from '../../../core/detection/signal/ground-motion.ts';
import { withoutRetainedReadings } from '../../../core/detection/engine/clock-correction.ts';
import type { Heard, PlacedDevice } from '../../../core/detection/quorum/heard.ts';
import { motionNewsOf, triggerNewsOf, type VotingDevice } from '../../../core/detection/quorum/trigger-of.ts';
import type { RuleTransition } from '../../../core/detection/engine/reading-evaluation.ts';
import type { DeviceRule } from '../../../core/detection/rules/rule.ts';
import { ARRIVAL_GRACE_US } from '../../../core/detection/engine/evaluate.ts';
import type { SavedRuleState } from '../../../core/detection/engine/rule-state-store.ts';
import type { RuleIndex, RuleTarget } from '../../../core/detection/engine/rule-index.ts';
import {
  inTimeOrder,
  RuleStates,
  type CausedTransition,
  type TimedTransition,
} from '../../../core/detection/engine/rule-states.ts';
import type { SenderClock } from '../../../core/detection/engine/sender-clock.ts';
import type { SensorState } from '../../../core/sensor-health/sensor-monitor.ts';
import { SensorMonitors } from '../../../core/sensor-health/sensor-monitors.ts';
import type { TransitionRequest } from '../../../platform/redis/alert-log/alert-log.ts';
import { causeAt } from '../alerts/cause-at.ts';
import type { TriggerRequest } from '../triggers/trigger-log.ts';

/** Of one rule and device at one reading. */
const PLACES = 4096;
/** Causes that are none of readings, behind all that an entry can have. */
const BY_TIME = 1e12;
/** So that they stay behind those of readings. */
const LONGEST_BEFORE_MS = 200_000_000;

/** What one entry causes, each in order. */
export interface Caused {
  readonly transitions: readonly TransitionRequest[];
  readonly triggers: readonly TriggerRequest[];
}

/** What was known when this detector began. */
export interface KnownBefore {
  /** Alerts of the shard, as `<rule>|<device>`, also those that went out after the checkpoint. */
  readonly active: ReadonlySet<string>;
  /** Those that were taken back: what they were about may go on. */
  readonly cancelled: ReadonlySet<string>;
  /** Nobody but the checkpoint knows whether such a rule is raised. */
  readonly emitsTriggers: (rule: string) => boolean;
  /** By contracts/redis/presence.ts. */
  readonly heard: ReadonlyMap<string, Heard>;
  /** By device. */
  readonly sensors?: ReadonlyMap<string, SensorState> | undefined;
}

export const NOTHING_CAUSED: Caused = { transitions: [], triggers: [] };

type DeviceLookup = (id: string) => Promise<DeviceRecord | undefined> | DeviceRecord | undefined;

/** Nothing begins about a device that is disabled, and what is raised about it is taken back. */
export function isWatched(device: DeviceRecord | undefined): device is DeviceRecord {
  return device?.disabled === false;
}

/** Evaluates the readings of one shard in the order of its log. Holds the state of every rule and device of the shard. */
export class ShardDetector {
  readonly #detector: Detector;
  readonly #heard: Map<string, Heard>;
  readonly #heardAnew = new Set<string>();
  /** Active alerts of which nothing has been said since this detector began. */
  readonly #unexplained: Set<string>;
  #position: string;
  /** Up to here nothing has come that is not evaluated, Unix microseconds by the clock of the log. */
  #passedUs = -Infinity;

  constructor(checkpoint: DetectCheckpoint, { active, cancelled, emitsTriggers, heard, sensors }: KnownBefore) {
    this.#heard = new Map(heard);
    this.#position = checkpoint.position;
    const states = new RuleStates(
      [...checkpoint.states].map(([key, state]) => [
        key,
        emitsTriggers(key.slice(0, key.indexOf('|'))) || active.has(key) ? state : asOver(state, cancelled.has(key)),
      ]),
    );
    this.#unexplained = new Set(active);
    this.#detector = new Detector(states, checkpoint.clocks, new SensorMonitors(sensors), checkpoint.monitors);
  }

  get states(): RuleStates {
    return this.#detector.states;
  }

  get sensors(): SensorMonitors {
    return this.#detector.sensors;
  }

  /** The last entry evaluated. */
  get position(): string {
    return this.#position;
  }

  /**
   * What the entry causes.
   *
   * @param nowUs when it is evaluated: only rules that emit triggers pass over what has become old since it came
   */
  evaluate(entryId: string, pack: AdmittedPack, device: DeviceRecord, rules: RuleIndex, nowUs: number): Caused {
    const target = targetOf(device);
    const readings = inTimeOrder(numericReadingsOf(pack));
    const positions = inTimeOrder(positionReadingsOf(pack));
    const arrived: ArrivedPack = {
      arrivedUs: causeAt(entryId, 0).entryMs * 1000,
      receivedUs: pack.received_us,
      seenUs: Math.max(pack.received_us, nowUs),
      createdUs: pack.created_us,
      clock: clockOf(pack),
      readings: positions.length === 0 ? readings : [...readings, ...positions],
      nonNumeric: readings.length === pack.value.length ? undefined : nonNumericMetricsOf(pack),
      switches: switchesOf(pack),
      isMobile: device.class === 'mobile',
    };
    const { timed, caused, reports } = this.#detector.receive(target, rules, arrived);
    this.#hear(device, arrived, rules);
    if (timed.length + caused.length + reports.length === 0) return NOTHING_CAUSED;
    const told = caused.map(({ rule, transition, index, place }) => {
      // Positions are behind all readings, because the places of those in the pack are causes already.
      const rank = index < readings.length ? index : pack.metric.length + index - readings.length;
      return { rule, transition, device, cause: causeAt(entryId, rank * PLACES + place) };
    });
    const { transitions, triggers } = this.#tell(
      [...timed.map((each) => ({ ...each, device, cause: this.#causeByTime(each) })), ...told],
      pack.received_us,
    );
    return { transitions, triggers: [...triggers, ...motionRequests(entryId, device, reports, pack.received_us)] };
  }

  /**
   * The log has been read to its end, and time has passed: all that the worker before this one had evaluated was evaluated again,
   * and has explained its alerts. Of those that are left all that is known is that they are active.
   */
  catchUp(rules: RuleIndex): void {
    for (const key of this.#unexplained) this.#detector.states.assumeRaised(key, rules);
    this.#unexplained.clear();
  }

  /** Whether time or these rules can change anything. */
  mayChange(rules: RuleIndex): boolean {
    return this.#detector.states.hasPendingWork(rules);
  }

  /**
   * What time alone causes at the devices that have not been heard of since; nobody knows more of them before the next entry.
   *
   * @param logUs by the clock of the log: all that was appended by then has been evaluated
   */
  async advanceTime(logUs: number, rules: RuleIndex, deviceOf: DeviceLookup): Promise<Caused> {
    this.#passedUs = Math.max(this.#passedUs, logUs - ARRIVAL_GRACE_US);
    const passing = this.#detector.advanceTime(rules, this.#passedUs);
    let step = passing.next();
    while (step.done !== true) {
      const device = await deviceOf(step.value);
      step = passing.next(isWatched(device) ? targetOf(device) : undefined);
    }
    const told: ToldCause[] = [];
    for (const each of step.value) {
      const device = (await deviceOf(each.device)) ?? unknownDevice(each.device);
      told.push({ ...each, device, cause: this.#causeByTime(each) });
    }
    return this.#tell(told, undefined);
  }

  /** The registry has changed: what is raised about devices that nobody watches any more is taken back. */
  async dismissUnwatched(logUs: number, rules: RuleIndex, deviceOf: DeviceLookup): Promise<Caused> {
    const { states } = this.#detector;
    const found = await Promise.all(
      states.raisedDevices.map(async (id) => ({ id, device: (await deviceOf(id)) ?? unknownDevice(id) })),
    );
    const told = found.flatMap(({ id, device }) =>
      isWatched(device)
        ? []
        : states.removeDevice(id, rules, logUs).map((each) => ({ ...each, device, cause: this.#causeByTime(each) })),
    );
    return this.#tell(told, undefined);
  }

  #tell(caused: readonly ToldCause[], receivedUs: number | undefined): Caused {
    if (this.#unexplained.size > 0) {
      for (const { rule, device } of caused) this.#unexplained.delete(`${rule.id}|${device.id}`);
    }
    return tell(caused, receivedUs);
  }

  /** Behind all that the entry at the position can have caused. */
  #causeByTime({ place, dueUs }: TimedTransition): TransitionCause {
    const { entryMs, entrySeq } = causeAt(this.#position, 0);
    // The entry may be up to a second newer, and more where a rule has changed: each has a place of its own all the same.
    const sinceMs = Math.max(-LONGEST_BEFORE_MS, dueUs / 1000 - entryMs);
    return { entryMs, entrySeq, index: BY_TIME + Math.floor(sinceMs * PLACES) + place };
  }

  /** Called when the entry is evaluated. What it caused has gone out before a checkpoint is kept. */
  advance(entryId: string): void {
    this.#position = entryId;
  }

  /** What has changed since the last call, to be written. */
  takeCheckpoint(): Record<string, string> {
    return formatDetectCheckpoint({
      position: this.#position,
      states: this.#detector.states.takeChanged(),
      clocks: this.#detector.takeChangedClocks(),
      monitors: this.#detector.motion.takeChanged(),
    });
  }

  /** Fields of who has been heard since the last call, by contracts/redis/presence.ts. */
  takeHeard(): Record<string, string> {
    const fields: Record<string, string> = {};
    for (const field of this.#heardAnew) {
      const heard = this.#heard.get(field);
      if (heard !== undefined) fields[field] = formatPresence(heard);
    }
    this.#heardAnew.clear();
    return fields;
  }

  #hear(device: DeviceRecord, pack: ArrivedPack, rules: RuleIndex): void {
    // A stuck sensor would count as a witness that felt nothing.
    if (this.sensors.of(device.id).isStuck) return;
    const hearing = triggerActivityOf(targetOf(device), rules, pack);
    const before = (rule: string): Heard | undefined => this.#heard.get(presenceField(rule, device.id));
    for (const [rule, heard] of updatedPresence(placedDeviceOf(device), hearing, pack.seenUs, before)) {
      const field = presenceField(rule, device.id);
      this.#heard.set(field, heard);
      this.#heardAnew.add(field);
    }
  }
}

/** One that is not in the registry any more. */
function unknownDevice(id: string): DeviceRecord {
  const nowhere = { site: null, owner: null, position: null, zones: [], tags: [] };
  return { id, class: '', disabled: true, ...nowhere, status: 'Actual', keys: new Map(), metrics: new Map() };
}

/** A device without a position has no vote. */
function placedDeviceOf({ id, site, owner, position }: DeviceRecord): PlacedDevice | undefined {
  return position === null
    ? undefined
    : { device: id, site, owner, position: { lat: position.lat, lon: position.lon } };
}

function votingDeviceOf(device: DeviceRecord): VotingDevice | undefined {
  const placed = placedDeviceOf(device);
  return placed && { ...placed, zones: device.zones, status: device.status, isMobile: device.class === 'mobile' };
}

/** A rule that reports this way has no transition in the entry, so the entry's first cause is free. */
function motionRequests(
  entryId: string,
  device: DeviceRecord,
  reports: readonly RuleReport[],
  receivedUs: number,
): readonly TriggerRequest[] {
  const voter = votingDeviceOf(device);
  if (voter === undefined) return [];
  return reports.map(({ rule, motion }) => ({
    cause: causeAt(entryId, 0),
    logged: { news: motionNewsOf('', rule, voter, motion), receivedUs },
  }));
}

/** A part of the thumbprint tells one key of a device from another. */
function clockOf({ key, nonce, created_us: createdUs }: AdmittedPack): SenderClock {
  return { key: key.slice(0, 8), nonce, createdUs };
}

function targetOf({ id, zones, tags, status }: DeviceRecord): RuleTarget {
  return { device: id, zones, tags, status };
}

interface ToldCause extends Pick<CausedTransition, 'rule' | 'transition'> {
  readonly device: DeviceRecord;
  readonly cause: TransitionCause;
}

/** @param receivedUs of the pack that caused them, Unix microseconds */
function tell(caused: readonly ToldCause[], receivedUs: number | undefined): Caused {
  if (caused.length === 0) return NOTHING_CAUSED;
  return {
    transitions: caused
      .filter(({ rule }) => rule.emits === 'alert')
      .map(({ rule, transition, device, cause }) => ({ cause, transition: describe(rule, device, transition) })),
    triggers: caused
      .filter(({ rule }) => rule.emits === 'trigger')
      .flatMap(({ rule, transition, device, cause }) => {
        const voter = votingDeviceOf(device);
        if (voter === undefined) return [];
        const news = triggerNewsOf('', rule.id, voter, transition);
        const logged = { news, receivedUs: receivedUs ?? transition.atUs };
        return [{ cause, logged }];
      }),
  };
}

/** Its alert is not active: it may be raised by the next reading, unless nobody was to be told, or somebody took it back. */
function asOver(state: SavedRuleState, isCancelled: boolean): SavedRuleState {
  const isWithheld = state.late?.catchUp?.excursion !== undefined;
  if (!state.raised || state.held === true || isWithheld || isCancelled) return state;
  return { ...(state.kind === 'absence' ? state : withoutRetainedReadings(state)), raised: false };
}

export function describe(
  rule: DeviceRule,
  device: DeviceRecord,
  transition: RuleTransition,
): TransitionRequest['transition'] {
  return {
    rule: rule.id,
    rule_kind: rule.kind,
    subject: device.id,
    kind: transition.kind,
    severity: transition.severity,
    status: transition.status ?? leastSeriousStatus(rule.status, device.status),
    headline: rule.headline,
    at_us: transition.atUs,
    actor: 'detection',
    position: positionOf(transition.position ?? device.position),
    zones: device.zones,
    evidence: transition.evidence,
  };
}

function positionOf(position: { readonly lat: number; readonly lon: number } | null): Transition['position'] {
  return position === null ? null : { lat: position.lat, lon: position.lon };
}
