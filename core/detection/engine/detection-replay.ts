import type { CapStatus } from '../../alerts/alert.ts';
import type { Position } from '../../geo/position.ts';
import type { ZoneArea } from '../../geo/zone-area.ts';
import type { LocatedDevice, DevicePresence } from '../quorum/presence.ts';
import type { QuorumTransition } from '../quorum/quorum-event.ts';
import { QuorumEngine, type QuorumDecision } from '../quorum/quorum-engine.ts';
import { toMotionTriggerMessage, triggerMessageOf, type VotingDevice } from '../quorum/trigger-messages.ts';
import type { TriggerMessage } from '../quorum/trigger.ts';
import type { DeviceRule, QuorumRule, Rule } from '../rules/rule.ts';
import type { HeldValue } from '../series/series-store.ts';
import { Detector, triggerActivityOf, updatedPresence, type IncomingPack } from './detector.ts';
import type { DevicePastAlert } from './rule-evaluator.ts';
import { ReadingColumns } from '../state/reading-columns.ts';
import type { NumericReading, RuleTransition } from '../state/reading-evaluation.ts';
import { RuleIndex, type RuleTargetDevice } from './rule-index.ts';
import { DeviceRuleEngine } from './device-rule-engine.ts';
import type { SenderClock } from './sender-clock.ts';
import { ARRIVAL_GRACE_US } from '../evaluation/timers.ts';

export interface ReplayDevice extends RuleTargetDevice {
  readonly site: string | null;
  readonly owner: string | null;
  /** A device without a position cannot take part in a quorum. */
  readonly position: Position | undefined;
  readonly status: CapStatus;
  readonly isMobile?: boolean | undefined;
}

/** One message of a device, with its arrival time. */
export interface ReplayPack extends Pick<IncomingPack, 'skips'> {
  readonly device: string;
  /** Unix microseconds. */
  readonly arrivedUs: number;
  /** Signing time by the device's clock. Defaults to `arrivedUs`. */
  readonly createdUs?: number | undefined;
  readonly clock?: SenderClock | undefined;
  readonly readings: readonly NumericReading[];
  /** The metrics that have a boolean value. */
  readonly switches?: readonly string[] | undefined;
}

interface SimulatedTime {
  /** Simulated time of the transition, Unix microseconds. */
  readonly nowUs: number;
}

/** A transition of a per-device rule, whether it emits alerts or triggers. */
interface DeviceRunTransition extends SimulatedTime {
  readonly of: 'device';
  readonly rule: DeviceRule;
  readonly device: string;
  readonly transition: RuleTransition;
}

interface QuorumRunTransition extends SimulatedTime {
  readonly of: 'quorum';
  readonly rule: QuorumRule;
  readonly transition: QuorumTransition;
}

export type ReplayTransition = DeviceRunTransition | QuorumRunTransition;

/** Interval at which timers and quorums are advanced. */
const ADVANCE_INTERVAL_US = 1_000_000;
/** Device presence reaches the quorums with the same maximum delay as in the live worker. */
const PRESENCE_INTERVAL_US = 500_000;

/**
 * Runs detection and association in one process over messages in arrival order, on a simulated clock that follows their
 * arrival times. Used by backtests and benchmarks.
 */
export class DetectionReplay {
  readonly #rules: RuleIndex;
  readonly #devices: ReadonlyMap<string, ReplayDevice>;
  readonly #detector = new Detector(new DeviceRuleEngine());
  readonly #quorums = new QuorumEngine();
  readonly #presence = new Map<string, Map<string, DevicePresence>>();
  readonly #readings = new ReadingColumns();
  #triggers = 0;
  #clockUs = -Infinity;
  #advancedUs = -Infinity;
  #presenceUpdatedUs = -Infinity;

  /** @param areas zone geometries for geofence rules, by zone id */
  constructor(rules: readonly Rule[], devices: readonly ReplayDevice[], areas?: ReadonlyMap<string, ZoneArea>) {
    this.#rules = new RuleIndex(rules, areas);
    this.#devices = new Map(devices.map((device) => [device.device, device]));
  }

  get sensors(): Detector['sensors'] {
    return this.#detector.sensors;
  }

  heldValuesOf(device: string): readonly HeldValue[] {
    return this.#detector.states.series.valuesOf(device);
  }

  receive({
    device: id,
    arrivedUs,
    createdUs = arrivedUs,
    clock,
    readings,
    switches,
    skips,
  }: ReplayPack): readonly ReplayTransition[] {
    const passed = this.advanceTo(arrivedUs);
    const device = this.#devices.get(id);
    if (device === undefined) return passed;
    const pack = {
      arrivedUs,
      receivedUs: arrivedUs,
      createdUs,
      clock,
      switches,
      skips,
      isMobile: device.isMobile,
      readings: this.#readings.load(readings),
    };
    const { timed, caused, reports, usedGeophone } = this.#detector.receive(device, this.#rules, pack);
    this.#recordPresence(device, pack, usedGeophone);
    return [
      ...passed,
      ...[...timed, ...caused].flatMap(({ rule, transition }) =>
        this.#withQuorumTransitions(device, rule, transition, arrivedUs),
      ),
      ...reports.flatMap(({ rule, motion }) =>
        this.#associate(device, arrivedUs, (entry, voter) => toMotionTriggerMessage(entry, rule, voter, motion)),
      ),
    ];
  }

  /** Advances the simulated clock without new messages, and returns the timer-driven transitions. */
  advanceTo(nowUs: number): readonly ReplayTransition[] {
    const transitions: ReplayTransition[] = [];
    // Step through the gap, as a live worker would have done.
    while (this.#clockUs > -Infinity && this.#hasPendingTimers() && this.#clockUs + ADVANCE_INTERVAL_US < nowUs) {
      transitions.push(...this.#tick(this.#clockUs + ADVANCE_INTERVAL_US));
    }
    return [...transitions, ...this.#tick(nowUs)];
  }

  /** Like `advanceTo`, in one step, as a worker that resumes after an outage. */
  skipTo(nowUs: number): readonly ReplayTransition[] {
    return this.#tick(nowUs);
  }

  /** Returns the past alerts found in late readings since the last call. */
  takePastAlerts(): readonly DevicePastAlert[] {
    return this.#detector.states.takePastAlerts();
  }

  #hasPendingTimers(): boolean {
    return this.#detector.states.hasPendingTimers || this.#quorums.isBusy;
  }

  #tick(nowUs: number): readonly ReplayTransition[] {
    this.#clockUs = Math.max(this.#clockUs, nowUs);
    const passing = this.#detector.advanceTime(this.#rules, nowUs - ARRIVAL_GRACE_US);
    let step = passing.next();
    while (step.done !== true) step = passing.next(this.#devices.get(step.value));
    const timed = step.value.flatMap(({ rule, device, transition }) => {
      const sender = this.#devices.get(device);
      return sender === undefined ? [] : this.#withQuorumTransitions(sender, rule, transition, nowUs);
    });
    return [...timed, ...this.#advanceQuorums(nowUs)];
  }

  #recordPresence(device: ReplayDevice, pack: IncomingPack, usedGeophone: boolean): void {
    const { isStuck, clock } = this.#detector.sensors.of(device.device);
    if (isStuck) return;
    const activity = triggerActivityOf(device, this.#rules, pack, usedGeophone, clock.correctionUs);
    const before = (rule: string): DevicePresence | undefined => this.#presence.get(rule)?.get(device.device);
    for (const [rule, presence] of updatedPresence(locatedDeviceOf(device), activity, pack.receivedUs, before)) {
      const byDevice = this.#presence.get(rule) ?? new Map<string, DevicePresence>();
      this.#presence.set(rule, byDevice.set(device.device, presence));
    }
  }

  #withQuorumTransitions(
    device: ReplayDevice,
    rule: DeviceRule,
    transition: RuleTransition,
    nowUs: number,
  ): readonly ReplayTransition[] {
    const own: ReplayTransition = { of: 'device', nowUs, rule, device: device.device, transition };
    if (rule.emits === 'alert') return [own];
    return [own, ...this.#associate(device, nowUs, (id, voter) => triggerMessageOf(id, rule.id, voter, transition))];
  }

  #associate(device: ReplayDevice, nowUs: number, messageOf: (id: string, voter: VotingDevice) => TriggerMessage) {
    const { position } = device;
    if (position === undefined) return [];
    this.#triggers += 1;
    const clockCorrectionUs = this.#detector.sensors.find(device.device)?.clock.correctionUs;
    const message = messageOf(`${this.#triggers}-0`, { ...device, position, clockCorrectionUs });
    return this.#quorums.apply(this.#rules.quorums, message, nowUs).map((decision) => toRunTransition(decision, nowUs));
  }

  #advanceQuorums(nowUs: number): readonly ReplayTransition[] {
    if (nowUs - this.#presenceUpdatedUs >= PRESENCE_INTERVAL_US) {
      this.#presenceUpdatedUs = nowUs;
      this.#quorums.setPresence(new Map([...this.#presence].map(([rule, presence]) => [rule, new Map(presence)])));
    }
    if (nowUs - this.#advancedUs < ADVANCE_INTERVAL_US) return [];
    this.#advancedUs = nowUs;
    return this.#quorums.advance(this.#rules.quorums, nowUs).map((decision) => toRunTransition(decision, nowUs));
  }
}

function locatedDeviceOf({ device, site, owner, position }: ReplayDevice): LocatedDevice | undefined {
  return position && { device, site, owner, position };
}

function toRunTransition(decision: QuorumDecision, nowUs: number): ReplayTransition {
  return { of: 'quorum', nowUs, ...decision };
}
