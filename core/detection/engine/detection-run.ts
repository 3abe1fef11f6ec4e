import type { CapStatus } from '../../alerts/alert.ts';
import type { Position } from '../../geo/position.ts';
import type { ZoneArea } from '../../geo/zone-area.ts';
import type { LocatedDevice, Presence } from '../quorum/presence.ts';
import type { QuorumTransition } from '../quorum/quorum-event.ts';
import { Quorums, type QuorumDecision } from '../quorum/quorums.ts';
import { motionMessageOf, triggerMessageOf, type VotingDevice } from '../quorum/trigger-messages.ts';
import type { TriggerMessage } from '../quorum/trigger.ts';
import type { DeviceRule, QuorumRule, Rule } from '../rules/rule.ts';
import { Detector, triggerActivityOf, updatedPresence, type ArrivedPack } from './detector.ts';
import type { FoundPastAlert } from './evaluate-record.ts';
import { ReadingColumns } from './reading-columns.ts';
import type { NumericReading, RuleTransition } from './reading-evaluation.ts';
import { RuleIndex, type RuleTarget } from './rule-index.ts';
import { RuleStates } from './rule-states.ts';
import type { SenderClock } from './sender-clock.ts';
import { ARRIVAL_GRACE_US } from './timers.ts';

export interface RunDevice extends RuleTarget {
  readonly site: string | null;
  readonly owner: string | null;
  /** A device without a position cannot take part in a quorum. */
  readonly position: Position | undefined;
  readonly status: CapStatus;
  readonly isMobile?: boolean | undefined;
}

/** One message of a device, with its arrival time. */
export interface RunPack {
  readonly device: string;
  /** Unix microseconds. */
  readonly arrivedUs: number;
  /** Signing time by the device's clock. Defaults to `arrivedUs`. */
  readonly createdUs?: number | undefined;
  readonly clock?: SenderClock | undefined;
  readonly readings: readonly NumericReading[];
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

export type RunTransition = DeviceRunTransition | QuorumRunTransition;

/** Interval at which timers and quorums are advanced. */
const ADVANCE_INTERVAL_US = 1_000_000;
/** Device presence reaches the quorums with the same maximum delay as in the live worker. */
const PRESENCE_INTERVAL_US = 500_000;

/**
 * Runs detection and association in one process over messages in arrival order, on a simulated clock that follows their
 * arrival times. Used by backtests and benchmarks.
 */
export class DetectionRun {
  readonly #rules: RuleIndex;
  readonly #devices: ReadonlyMap<string, RunDevice>;
  readonly #detector = new Detector(new RuleStates());
  readonly #quorums = new Quorums();
  readonly #presence = new Map<string, Map<string, Presence>>();
  readonly #readings = new ReadingColumns();
  #triggers = 0;
  #clockUs = -Infinity;
  #advancedUs = -Infinity;
  #presenceUpdatedUs = -Infinity;

  /** @param areas zone geometries for geofence rules, by zone id */
  constructor(rules: readonly Rule[], devices: readonly RunDevice[], areas?: ReadonlyMap<string, ZoneArea>) {
    this.#rules = new RuleIndex(rules, areas);
    this.#devices = new Map(devices.map((device) => [device.device, device]));
  }

  receive({ device: id, arrivedUs, createdUs = arrivedUs, clock, readings }: RunPack): readonly RunTransition[] {
    const passed = this.advanceTo(arrivedUs);
    const device = this.#devices.get(id);
    if (device === undefined) return passed;
    const times = { arrivedUs, receivedUs: arrivedUs, seenUs: arrivedUs, createdUs };
    const pack = { ...times, clock, isMobile: device.isMobile, readings: this.#readings.load(readings) };
    const { timed, caused, reports } = this.#detector.receive(device, this.#rules, pack);
    this.#recordPresence(device, pack);
    return [
      ...passed,
      ...[...timed, ...caused].flatMap(({ rule, transition }) =>
        this.#withQuorumTransitions(device, rule, transition, arrivedUs),
      ),
      ...reports.flatMap(({ rule, motion }) =>
        this.#associate(device, arrivedUs, (entry, voter) => motionMessageOf(entry, rule, voter, motion)),
      ),
    ];
  }

  /** Advances the simulated clock without new messages, and returns the timer-driven transitions. */
  advanceTo(nowUs: number): readonly RunTransition[] {
    const transitions: RunTransition[] = [];
    // Step through the gap, as a live worker would have done.
    while (this.#clockUs > -Infinity && this.#hasPendingTimers() && this.#clockUs + ADVANCE_INTERVAL_US < nowUs) {
      transitions.push(...this.#tick(this.#clockUs + ADVANCE_INTERVAL_US));
    }
    return [...transitions, ...this.#tick(nowUs)];
  }

  /** Returns the past alerts found in late readings since the last call. */
  takePastAlerts(): readonly FoundPastAlert[] {
    return this.#detector.states.takePastAlerts();
  }

  #hasPendingTimers(): boolean {
    return this.#detector.states.hasPendingWork(this.#rules) || this.#quorums.isBusy;
  }

  #tick(nowUs: number): readonly RunTransition[] {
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

  #recordPresence(device: RunDevice, pack: ArrivedPack): void {
    if (this.#detector.sensors.of(device.device).isStuck) return;
    const activity = triggerActivityOf(device, this.#rules, pack);
    const before = (rule: string): Presence | undefined => this.#presence.get(rule)?.get(device.device);
    for (const [rule, presence] of updatedPresence(locatedDeviceOf(device), activity, pack.seenUs, before)) {
      const byDevice = this.#presence.get(rule) ?? new Map<string, Presence>();
      this.#presence.set(rule, byDevice.set(device.device, presence));
    }
  }

  #withQuorumTransitions(
    device: RunDevice,
    rule: DeviceRule,
    transition: RuleTransition,
    nowUs: number,
  ): readonly RunTransition[] {
    const own: RunTransition = { of: 'device', nowUs, rule, device: device.device, transition };
    if (rule.emits === 'alert') return [own];
    return [own, ...this.#associate(device, nowUs, (id, voter) => triggerMessageOf(id, rule.id, voter, transition))];
  }

  #associate(device: RunDevice, nowUs: number, messageOf: (id: string, voter: VotingDevice) => TriggerMessage) {
    const { position } = device;
    if (position === undefined) return [];
    this.#triggers += 1;
    const message = messageOf(`${this.#triggers}-0`, { ...device, position });
    return this.#quorums.apply(this.#rules.quorums, message, nowUs).map((decision) => toRunTransition(decision, nowUs));
  }

  #advanceQuorums(nowUs: number): readonly RunTransition[] {
    if (nowUs - this.#presenceUpdatedUs >= PRESENCE_INTERVAL_US) {
      this.#presenceUpdatedUs = nowUs;
      this.#quorums.setPresence(new Map([...this.#presence].map(([rule, presence]) => [rule, new Map(presence)])));
    }
    if (nowUs - this.#advancedUs < ADVANCE_INTERVAL_US) return [];
    this.#advancedUs = nowUs;
    return this.#quorums.advance(this.#rules.quorums, nowUs).map((decision) => toRunTransition(decision, nowUs));
  }
}

function locatedDeviceOf({ device, site, owner, position }: RunDevice): LocatedDevice | undefined {
  return position && { device, site, owner, position };
}

function toRunTransition(decision: QuorumDecision, nowUs: number): RunTransition {
  return { of: 'quorum', nowUs, ...decision };
}
