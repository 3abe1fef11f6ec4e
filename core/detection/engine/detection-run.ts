import type { CapStatus } from '../../alerts/alert.ts';
import type { Position } from '../../geo/position.ts';
import type { ZoneArea } from '../../geo/zone-area.ts';
import { Detector, hearingOf, noteHeard, type ArrivedPack } from '../kinds/detector.ts';
import { ARRIVAL_GRACE_US } from './evaluate.ts';
import type { Heard, PlacedDevice } from '../quorum/heard.ts';
import type { QuorumTransition } from '../quorum/quorum-event.ts';
import { Quorums, type QuorumDecision } from '../quorum/quorums.ts';
import type { TriggerNews } from '../quorum/trigger.ts';
import { motionNewsOf, triggerNewsOf, type VotingDevice } from '../quorum/trigger-of.ts';
import type { NumericReading, RuleTransition } from './reading-evaluation.ts';
import type { DeviceRule, QuorumRule, Rule } from '../rules/rule.ts';
import type { SenderClock } from './sender-clock.ts';
import { RuleIndex, type RuleTarget } from './rule-index.ts';
import { inTimeOrder, RuleStates, type FoundPastAlert } from './rule-states.ts';

export interface RunDevice extends RuleTarget {
  readonly site: string | null;
  readonly owner: string | null;
  /** Without one it has no vote. */
  readonly position: Position | undefined;
  readonly status: CapStatus;
  readonly isMobile?: boolean | undefined;
}

/** What one device sent, and when it came. */
export interface RunPack {
  readonly device: string;
  /** Unix microseconds. */
  readonly arrivedUs: number;
  /** When it was signed, by the device's clock; when it came, unless told. */
  readonly createdUs?: number | undefined;
  readonly clock?: SenderClock | undefined;
  readonly readings: readonly NumericReading[];
}

interface RunMoment {
  /** Unix microseconds of virtual time. */
  readonly nowUs: number;
}

/** Of a rule over readings, also when it emits triggers. */
interface DeviceRunTransition extends RunMoment {
  readonly of: 'device';
  readonly rule: DeviceRule;
  readonly device: string;
  readonly transition: RuleTransition;
}

interface QuorumRunTransition extends RunMoment {
  readonly of: 'quorum';
  readonly rule: QuorumRule;
  readonly transition: QuorumTransition;
}

export type RunTransition = DeviceRunTransition | QuorumRunTransition;

/** What only time changes is looked at once in this time. */
const ADVANCE_EVERY_US = 1_000_000;
/** Who was heard reaches association as late as it may when it is live. */
const LISTEN_EVERY_US = 500_000;

/** Rules over packs in the order of their arrival, in one process and on virtual time, which is that of the arrivals. */
export class DetectionRun {
  readonly #rules: RuleIndex;
  readonly #devices: ReadonlyMap<string, RunDevice>;
  readonly #detector = new Detector(new RuleStates());
  readonly #quorums = new Quorums();
  readonly #heard = new Map<string, Map<string, Heard>>();
  #triggers = 0;
  #passedUs = -Infinity;
  #advancedUs = -Infinity;
  #listenedUs = -Infinity;

  /** @param areas of zones, for geofences */
  constructor(rules: readonly Rule[], devices: readonly RunDevice[], areas?: ReadonlyMap<string, ZoneArea>) {
    this.#rules = new RuleIndex(rules, areas);
    this.#devices = new Map(devices.map((device) => [device.device, device]));
  }

  receive({ device: id, arrivedUs, createdUs = arrivedUs, clock, readings }: RunPack): readonly RunTransition[] {
    const passed = this.advanceTo(arrivedUs);
    const device = this.#devices.get(id);
    if (device === undefined) return passed;
    const times = { arrivedUs, receivedUs: arrivedUs, seenUs: arrivedUs, createdUs };
    const pack = { ...times, clock, isMobile: device.isMobile, readings: inTimeOrder(readings) };
    const { timed, caused, reports } = this.#detector.receive(device, this.#rules, pack);
    this.#hear(device, pack);
    return [
      ...passed,
      ...[...timed, ...caused].flatMap(({ rule, transition }) => this.#follow(device, rule, transition, arrivedUs)),
      ...reports.flatMap(({ rule, motion }) =>
        this.#associate(device, arrivedUs, (entry, voter) => motionNewsOf(entry, rule, voter, motion)),
      ),
    ];
  }

  /** What time alone changes until then: nothing else has come. */
  advanceTo(nowUs: number): readonly RunTransition[] {
    const told: RunTransition[] = [];
    // Somebody would have been there all the time.
    while (this.#passedUs > -Infinity && this.#isWaiting() && this.#passedUs + ADVANCE_EVERY_US < nowUs) {
      told.push(...this.#pass(this.#passedUs + ADVANCE_EVERY_US));
    }
    return [...told, ...this.#pass(nowUs)];
  }

  /** Excursions inside backlogs, found since the last call. */
  takePastAlerts(): readonly FoundPastAlert[] {
    return this.#detector.states.takePastAlerts();
  }

  #isWaiting(): boolean {
    return this.#detector.states.mayChange(this.#rules) || this.#quorums.isBusy;
  }

  #pass(nowUs: number): readonly RunTransition[] {
    this.#passedUs = Math.max(this.#passedUs, nowUs);
    const passing = this.#detector.passTime(this.#rules, nowUs - ARRIVAL_GRACE_US);
    let step = passing.next();
    while (step.done !== true) step = passing.next(this.#devices.get(step.value));
    const timed = step.value.flatMap(({ rule, device, transition }) => {
      const sender = this.#devices.get(device);
      return sender === undefined ? [] : this.#follow(sender, rule, transition, nowUs);
    });
    return [...timed, ...this.#advanceQuorums(nowUs)];
  }

  #hear(device: RunDevice, pack: ArrivedPack): void {
    if (this.#detector.sensors.of(device.device).isStuck) return;
    const hearing = hearingOf(device, this.#rules, pack);
    const before = (rule: string): Heard | undefined => this.#heard.get(rule)?.get(device.device);
    for (const [rule, heard] of noteHeard(placedDeviceOf(device), hearing, pack.seenUs, before)) {
      const ofRule = this.#heard.get(rule) ?? new Map<string, Heard>();
      this.#heard.set(rule, ofRule.set(device.device, heard));
    }
  }

  #follow(device: RunDevice, rule: DeviceRule, transition: RuleTransition, nowUs: number): readonly RunTransition[] {
    const itself: RunTransition = { of: 'device', nowUs, rule, device: device.device, transition };
    if (rule.emits === 'alert') return [itself];
    return [itself, ...this.#associate(device, nowUs, (id, voter) => triggerNewsOf(id, rule.id, voter, transition))];
  }

  #associate(device: RunDevice, nowUs: number, newsOf: (id: string, voter: VotingDevice) => TriggerNews) {
    const { position } = device;
    if (position === undefined) return [];
    this.#triggers += 1;
    const news = newsOf(`${this.#triggers}-0`, { ...device, position });
    return this.#quorums.take(this.#rules.quorums, news, nowUs).map((decision) => told(decision, nowUs));
  }

  #advanceQuorums(nowUs: number): readonly RunTransition[] {
    if (nowUs - this.#listenedUs >= LISTEN_EVERY_US) {
      this.#listenedUs = nowUs;
      this.#quorums.listenTo(new Map([...this.#heard].map(([rule, heard]) => [rule, new Map(heard)])));
    }
    if (nowUs - this.#advancedUs < ADVANCE_EVERY_US) return [];
    this.#advancedUs = nowUs;
    return this.#quorums.advance(this.#rules.quorums, nowUs).map((decision) => told(decision, nowUs));
  }
}

function placedDeviceOf({ device, site, owner, position }: RunDevice): PlacedDevice | undefined {
  return position && { device, site, owner, position };
}

function told(decision: QuorumDecision, nowUs: number): RunTransition {
  return { of: 'quorum', nowUs, ...decision };
}
