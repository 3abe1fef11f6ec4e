import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import {
  deviceCheckpointFields,
  serialiseDetectionCheckpoint,
  type DetectionCheckpoint,
} from '../../../contracts/redis/detect-checkpoint.ts';
import { serialisePresence, presenceHashField } from '../../../contracts/redis/presence.ts';
import { fillReadingColumns, nonNumericMetricsOf, booleanMetricsOf } from '../../../contracts/redis/pack-readings.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { leastSeriousStatus } from '../../../core/alerts/alert.ts';
import type { ReadingLogPosition } from '../../../core/alerts/alert-state.ts';
import {
  Detector,
  triggerActivityOf,
  updatedPresence,
  type IncomingPack,
} from '../../../core/detection/engine/detector.ts';
import type { RuleMotionReport } from '../../../core/detection/signal/ground-motion.ts';
import { lateMinutesOf, type LateMinute } from '../../../core/detection/engine/late-minutes.ts';
import type { LocatedDevice, DevicePresence } from '../../../core/detection/quorum/presence.ts';
import {
  toMotionTriggerMessage,
  triggerMessageOf,
  type VotingDevice,
} from '../../../core/detection/quorum/trigger-messages.ts';
import type { RuleTransition } from '../../../core/detection/state/reading-evaluation.ts';
import type { DeviceRule } from '../../../core/detection/rules/rule.ts';
import { SeriesStore } from '../../../core/detection/series/series-store.ts';
import { ARRIVAL_GRACE_US } from '../../../core/detection/evaluation/timers.ts';
import type { RuleIndex, RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../core/detection/engine/device-rule-engine.ts';
import type { TimerCausedTransition } from '../../../core/detection/engine/timer-caused-transition.ts';
import type { TransitionWithReadingIndex } from '../../../core/detection/engine/rule-evaluator.ts';
import type { SenderClock } from '../../../core/detection/engine/sender-clock.ts';
import type { SensorHealthState } from '../../../core/sensor-health/sensor-monitor.ts';
import { SensorHealthMonitors } from '../../../core/sensor-health/sensor-monitors.ts';
import { isAheadUs } from '../../../core/time/clock-step.ts';
import type { TransitionRequest } from '../../../platform/redis/alert-log/alert-log.ts';
import { transitionCauseOf } from '../alerts/transition-cause.ts';
import { AdoptedAlerts, type LoggedAlerts } from './adopted-alerts.ts';
import { answerLookups, type DeviceLookup, type DeviceLookups } from './device-lookups.ts';
import type { TriggerAppendRequest } from '../triggers/trigger-log.ts';
import { ReadingColumns } from '../../../core/detection/state/reading-columns.ts';
import { newestReadingTimeUs } from '../../../core/telemetry/chunk/pack-columns.ts';

/** Cause indexes reserved for the transitions of one rule and device at one reading. */
const CAUSES_PER_READING = 4096;
/** Offset of the cause index of timer-driven transitions, so that they sort after all readings of an entry. */
const TIMER_CAUSE_OFFSET = 1e12;
/** Bounds how far a timer's due time may precede the entry, so that its cause index stays above those of readings. */
const MAX_TIMER_LEAD_MS = 200_000_000;

/** The transitions and triggers to publish, each in order. */
export interface DetectionOutput {
  readonly transitions: readonly TransitionRequest[];
  readonly triggers: readonly TriggerAppendRequest[];
}

/** State read from Redis on takeover, in addition to the checkpoint. */
export interface ShardTakeoverState extends LoggedAlerts {
  /** Presence records, keyed as in contracts/redis/presence.ts. */
  readonly presence: ReadonlyMap<string, DevicePresence>;
  /** Sensor health states, by device. */
  readonly sensors?: ReadonlyMap<string, SensorHealthState> | undefined;
}

export const EMPTY_DETECTION_OUTPUT: DetectionOutput = { transitions: [], triggers: [] };

/** Rules run only for devices that exist and are enabled. Alerts of other devices are cancelled. */
export function isEnabledDevice(device: DeviceRecord | undefined): device is DeviceRecord {
  return device?.disabled === false;
}

/** Evaluates the readings of one shard in log order. Holds the state of every rule and device of the shard. */
export class ShardDetector {
  readonly #detector: Detector;
  readonly #readings = new ReadingColumns();
  readonly #presence: Map<string, DevicePresence>;
  readonly #changedPresence = new Set<string>();
  readonly #lateMinutes: LateMinute[] = [];
  /** Checkpoint fields to delete. */
  readonly #forgottenFields: string[] = [];
  readonly #adopted: AdoptedAlerts;
  #position: string;
  /** Log time (Unix microseconds) up to which every entry has been evaluated. */
  #evaluatedUpToUs = -Infinity;
  #clockSteps = 0;
  #hasCaughtUp = false;

  constructor(checkpoint: DetectionCheckpoint, takeover: ShardTakeoverState) {
    const { active, presence, sensors } = takeover;
    this.#presence = new Map(presence);
    this.#position = checkpoint.position;
    this.#adopted = new AdoptedAlerts(active);
    const states = new DeviceRuleEngine(
      [...checkpoint.states].map(([key, state]) => [key, this.#adopted.restore(key, state, this.#position, takeover)]),
      new SeriesStore(checkpoint.series),
    );
    const { clocks, monitors, geophones } = checkpoint;
    this.#detector = new Detector(states, clocks, new SensorHealthMonitors(sensors), monitors, geophones);
    this.#detector.isBehind = true;
  }

  get states(): DeviceRuleEngine {
    return this.#detector.states;
  }

  get sensors(): SensorHealthMonitors {
    return this.#detector.sensors;
  }

  /** Id of the last evaluated entry. */
  get position(): string {
    return this.#position;
  }

  /** How often the log's clock was found to have been set back. */
  get clockSteps(): number {
    return this.#clockSteps;
  }

  /** Evaluates one log entry. The result does not depend on when that happens. */
  evaluate(
    entryId: string,
    pack: AdmittedPack,
    device: DeviceRecord,
    rules: RuleIndex,
    arrivedUs = transitionCauseOf(entryId, 0).entryMs * 1000,
  ): DetectionOutput {
    const target = targetOf(device);
    const nonNumeric = nonNumericMetricsOf(pack);
    const arrived: IncomingPack = {
      arrivedUs,
      receivedUs: pack.received_us,
      createdUs: pack.created_us,
      clock: clockOf(pack),
      readings: fillReadingColumns(pack, this.#readings),
      nonNumeric,
      newestUs: nonNumeric && newestReadingTimeUs(pack),
      switches: booleanMetricsOf(pack),
      isMobile: device.class === 'mobile',
      isRestated: pack.restated,
    };
    const { timed, caused, reports, usedGeophone } = this.#detector.receive(target, rules, arrived);
    this.#recordPresence(device, arrived, rules, usedGeophone);
    const late = lateMinutesOf(target, rules, arrived);
    // Stations that share a slow clock would report each earthquake again, at an earlier time.
    if (late !== undefined && !this.sensors.of(device.id).clock.isOverAMinuteBehind) {
      for (const minute of late)
        this.#lateMinutes.push({ device: device.id, minute, arrivedMs: arrived.arrivedUs / 1000 });
    }
    if (timed.length + caused.length + reports.length === 0) return EMPTY_DETECTION_OUTPUT;
    const withCauses = caused.map(({ rule, transition, index, place }) => ({
      rule,
      transition,
      device,
      cause: transitionCauseOf(entryId, index * CAUSES_PER_READING + place),
    }));
    const { transitions, triggers } = this.#output(
      [...timed.map((each) => ({ ...each, device, cause: this.#timerCause(each) })), ...withCauses],
      pack.received_us,
    );
    const moving = motionRequests(entryId, votingDeviceOf(device, this.sensors), reports, pack.received_us);
    return { transitions, triggers: [...triggers, ...moving] };
  }

  /** Call once the log has been read to its end. The replay has by then reproduced the previous owner's transitions. */
  catchUp(rules: RuleIndex): void {
    this.#adopted.settle(this.#detector.states, rules);
    this.#hasCaughtUp = true;
    this.#detector.isBehind = false;
  }

  /** Call before evaluating entries, with whether the log has more. */
  setBacklog(hasMore: boolean): void {
    this.#detector.isBehind = hasMore || !this.#hasCaughtUp;
  }

  get isBehind(): boolean {
    return this.#detector.isBehind;
  }

  get hasPendingTimers(): boolean {
    return this.#detector.states.hasPendingTimers;
  }

  /**
   * Fires the timers that are due. Returns synchronously if their devices are cached.
   *
   * @param logUs log time up to which every entry has been evaluated
   */
  advanceTime(logUs: number, rules: RuleIndex, deviceOf: DeviceLookup): DetectionOutput | Promise<DetectionOutput> {
    return answerLookups(this.#fireTimers(logUs, rules), deviceOf);
  }

  *#fireTimers(logUs: number, rules: RuleIndex): DeviceLookups<DetectionOutput> {
    this.#followClock(logUs, rules);
    this.#evaluatedUpToUs = Math.max(this.#evaluatedUpToUs, logUs - ARRIVAL_GRACE_US);
    const passing = this.#detector.advanceTime(rules, this.#evaluatedUpToUs);
    let step = passing.next();
    while (step.done !== true) {
      const device = yield step.value;
      step = passing.next(isEnabledDevice(device) ? targetOf(device) : undefined);
    }
    const withCauses: TransitionWithCause[] = [];
    for (const each of step.value) {
      const device = (yield each.device) ?? unknownDevice(each.device);
      withCauses.push({ ...each, device, cause: this.#timerCause(each) });
    }
    return this.#output(withCauses, undefined);
  }

  /**
   * Applies the registry and the held values to these devices.
   *
   * @param logUs log time up to which every entry has been evaluated
   */
  reconcile(
    devices: readonly { readonly id: string; readonly record: DeviceRecord | undefined }[],
    rules: RuleIndex,
    logUs: number,
  ): DetectionOutput {
    const withCauses = devices.flatMap(({ id, record }) =>
      this.#detector
        .reconcile(id, isEnabledDevice(record) ? targetOf(record) : undefined, rules, logUs)
        .map((each) => ({ ...each, device: record ?? unknownDevice(id), cause: this.#timerCause(each) })),
    );
    return this.#output(withCauses, undefined);
  }

  /** Deletes all that is known of a device, here and with the next checkpoint. Call after `reconcile`. */
  forget(device: string): void {
    this.#forgottenFields.push(...deviceCheckpointFields(device, this.#detector.forget(device)));
    for (const [field, presence] of this.#presence) {
      if (presence.device !== device) continue;
      this.#presence.delete(field);
      this.#changedPresence.add(field);
    }
  }

  #followClock(logUs: number, rules: RuleIndex): void {
    const previousUs = this.#evaluatedUpToUs + ARRIVAL_GRACE_US;
    const isSetBack = isAheadUs(previousUs, logUs);
    // A checkpoint may predate a step too.
    if (!isSetBack && previousUs !== -Infinity) return;
    this.#detector.states.rewind(rules, logUs, isSetBack ? previousUs - logUs : 0);
    this.#evaluatedUpToUs = -Infinity;
    if (isSetBack) this.#clockSteps += 1;
  }

  #output(caused: readonly TransitionWithCause[], receivedUs: number | undefined): DetectionOutput {
    for (const { rule, device, transition } of caused)
      this.#adopted.noteTransition(rule.id, device.id, transition.kind);
    return toOutput(caused, this.sensors, receivedUs);
  }

  /** The cause of a timer-driven transition, which sorts after everything that the last evaluated entry caused. */
  #timerCause({ place, dueUs }: TimerCausedTransition): ReadingLogPosition {
    const { entryMs, entrySeq } = transitionCauseOf(this.#position, 0);
    // The entry may be up to a second newer than the due time, or more after a rule change. Each due time still gets
    // its own index.
    const sinceMs = Math.max(-MAX_TIMER_LEAD_MS, dueUs / 1000 - entryMs);
    return { entryMs, entrySeq, index: TIMER_CAUSE_OFFSET + Math.floor(sinceMs * CAUSES_PER_READING) + place };
  }

  /** Call after an entry has been evaluated. Its transitions must be published before the next checkpoint. */
  advance(entryId: string): void {
    this.#position = entryId;
  }

  /** Returns the checkpoint fields that have changed since the last call. */
  takeCheckpoint(): Record<string, string> {
    const fields = serialiseDetectionCheckpoint({
      position: this.#position,
      states: this.#detector.states.takeChanged(),
      series: this.#detector.states.series.takeChanged(),
      clocks: this.#detector.takeChangedClocks(),
      monitors: this.#detector.motion.takeChanged(),
      geophones: this.#detector.geophones.takeChanged(),
    });
    for (const field of this.#forgottenFields.splice(0)) fields[field] ??= '';
    return fields;
  }

  /** Returns the minutes with late readings since the last call. They must be queued before the next checkpoint. */
  takeLateMinutes(): readonly LateMinute[] {
    return this.#lateMinutes.splice(0);
  }

  get hasChangedPresence(): boolean {
    return this.#changedPresence.size > 0;
  }

  /** Returns the presence fields that have changed since the last call: see contracts/redis/presence.ts. */
  takeChangedPresence(): Record<string, string> {
    const fields: Record<string, string> = {};
    for (const field of this.#changedPresence) {
      const presence = this.#presence.get(field);
      fields[field] = presence === undefined ? '' : serialisePresence(presence);
    }
    this.#changedPresence.clear();
    return fields;
  }

  #recordPresence(device: DeviceRecord, pack: IncomingPack, rules: RuleIndex, usedGeophone: boolean): void {
    // A sensor that is stuck or in maintenance would count as an online station that did not trigger.
    const { isStuck, clock } = this.sensors.of(device.id);
    if (isStuck || rules.maintenanceOf(device.id, pack.arrivedUs) !== undefined) return;
    const activity = triggerActivityOf(targetOf(device), rules, pack, usedGeophone, clock.correctionUs);
    const before = (rule: string): DevicePresence | undefined => this.#presence.get(presenceHashField(rule, device.id));
    for (const [rule, presence] of updatedPresence(locatedDeviceOf(device), activity, pack.receivedUs, before)) {
      const field = presenceHashField(rule, device.id);
      this.#presence.set(field, presence);
      this.#changedPresence.add(field);
    }
  }
}

/** Placeholder for a device that has been deleted from the registry. */
function unknownDevice(id: string): DeviceRecord {
  const unassigned = { site: null, owner: null, position: null, zones: [], tags: [] };
  return { id, class: '', disabled: true, ...unassigned, status: 'Actual', keys: new Map(), metrics: new Map() };
}

/** A device without a position cannot take part in a quorum. */
function locatedDeviceOf({ id, site, owner, position }: DeviceRecord): LocatedDevice | undefined {
  return position === null
    ? undefined
    : { device: id, site, owner, position: { lat: position.lat, lon: position.lon } };
}

function votingDeviceOf(device: DeviceRecord, sensors: SensorHealthMonitors): VotingDevice | undefined {
  const { id, zones, status } = device;
  const located = locatedDeviceOf(device);
  const clockCorrectionUs = sensors.find(id)?.clock.correctionUs;
  return located && { ...located, zones, status, isMobile: device.class === 'mobile', clockCorrectionUs };
}

/** A rule with a standalone motion report has no transition in the entry, so cause index 0 is free. */
function motionRequests(
  entryId: string,
  voter: VotingDevice | undefined,
  reports: readonly RuleMotionReport[],
  receivedUs: number,
): readonly TriggerAppendRequest[] {
  if (voter === undefined) return [];
  return reports.map(({ rule, motion }) => ({
    cause: transitionCauseOf(entryId, 0),
    logged: { news: toMotionTriggerMessage('', rule, voter, motion), receivedUs },
  }));
}

/** A prefix of the thumbprint is enough to tell a device's keys apart. */
function clockOf({ key, nonce, created_us: createdUs }: AdmittedPack): SenderClock {
  return { key: key.slice(0, 8), nonce, createdUs };
}

export function targetOf(record: DeviceRecord): RuleTargetDevice {
  const { id, zones, tags, status, metrics, calibrations, voided, restarts, recent } = record;
  const { hardware_since_ms: sinceMs, replaced_ms: replacedMs, relayed: isRelayed } = record;
  const hardwareSinceUs = sinceMs === undefined ? undefined : sinceMs * 1000;
  const replacedUs = replacedMs === undefined ? undefined : replacedMs * 1000;
  return {
    device: id,
    zones,
    tags,
    status,
    metrics,
    calibrations,
    voided,
    restarts,
    recent,
    hardwareSinceUs,
    replacedUs,
    isRelayed,
  };
}

interface TransitionWithCause extends Pick<TransitionWithReadingIndex, 'rule' | 'transition'> {
  readonly device: DeviceRecord;
  readonly cause: ReadingLogPosition;
}

/** @param receivedUs when the causing message was received, Unix microseconds */
function toOutput(
  caused: readonly TransitionWithCause[],
  sensors: SensorHealthMonitors,
  receivedUs: number | undefined,
): DetectionOutput {
  if (caused.length === 0) return EMPTY_DETECTION_OUTPUT;
  return {
    transitions: caused
      .filter(({ rule }) => rule.emits === 'alert')
      .map(({ rule, transition, device, cause }) => ({
        cause,
        transition: toAlertTransition(rule, device, transition),
        ...(transition.pausedUs !== undefined && { isByMaintenance: true }),
        ...(transition.wasHeld && { wasHeld: true }),
        ...(device.replaced_ms !== undefined && { replacedUs: device.replaced_ms * 1000 }),
      })),
    triggers: caused
      .filter(({ rule }) => rule.emits === 'trigger')
      .flatMap(({ rule, transition, device, cause }) => {
        const voter = votingDeviceOf(device, sensors);
        if (voter === undefined) return [];
        const news = triggerMessageOf('', rule.id, voter, transition);
        const logged = { news, receivedUs: receivedUs ?? transition.atUs };
        return [{ cause, logged }];
      }),
  };
}

export function toAlertTransition(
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
    ...(transition.endReason !== undefined && { end_reason: transition.endReason }),
  };
}

function positionOf(position: { readonly lat: number; readonly lon: number } | null): Transition['position'] {
  return position === null ? null : { lat: position.lat, lon: position.lon };
}
