import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { parseDetectionCheckpoint } from '../../../contracts/redis/detect-checkpoint.ts';
import type { DeviceRecord, DeviceRecordJson } from '../../../contracts/redis/registry.ts';
import { unregisteredDevice } from '../../../control/alerting/backtest/dry-run-rules.ts';
import { decideTransition, eventTimeUsOf, type AlertState } from '../../../core/alerts/alert-state.ts';
import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import type { RuleTransition } from '../../../core/detection/state/reading-evaluation.ts';
import { RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { SensorHealthState } from '../../../core/sensor-health/sensor-monitor.ts';
import { IngestDowntime, type IngestOutage } from '../../../core/telemetry/downtime.ts';
import { ShardDetector, targetOf, type DetectionOutput } from '../../../services/worker/detect/shard-detector.ts';
import { DEVICE, type ShardUnderTest, type ToldTransition } from './play-history.ts';

/** The worker's detector, with arrays and maps in place of Redis. */
export class ShardInMemory implements ShardUnderTest {
  readonly log: AdmittedPack[] = [];
  readonly #alerts = new Map<string, AlertState>();
  readonly told: ToldTransition[] = [];
  readonly #pastAlerts = new Set<string>();
  readonly #saved: Record<string, string> = {};
  readonly #sensors = new Map<string, SensorHealthState>();
  #downtime = IngestDowntime.NONE;
  #rules = new RuleIndex([]);
  #device!: DeviceRecord;
  #detector: ShardDetector | undefined;
  #needsSweep = true;

  /** The time of the last `work`. */
  nowUs = 0;

  get rules(): readonly Rule[] {
    return this.#rules.deviceRules;
  }

  get replayDevice(): ReplayDevice {
    return { ...unregisteredDevice(DEVICE), ...targetOf(this.#device), status: 'Actual' };
  }

  project(rules: readonly Rule[], device: DeviceRecordJson): void {
    this.#rules = new RuleIndex(rules);
    this.#device = { ...device, keys: new Map(), metrics: new Map() } as DeviceRecord;
    this.#needsSweep = true;
  }

  setOutages(outages: readonly IngestOutage[]): void {
    this.#downtime = new IngestDowntime(outages);
  }

  append(pack: AdmittedPack): void {
    this.log.push(pack);
    if (this.#detector !== undefined) this.#evaluateLog(this.#detector);
  }

  work(nowUs: number): void {
    this.nowUs = nowUs;
    const detector = (this.#detector ??= this.#takeOver());
    this.#evaluateLog(detector);
    this.#advance(detector, nowUs);
    detector.catchUp(this.#rules);
    if (this.#needsSweep) this.#publish(detector.reconcile([{ id: DEVICE, record: this.#device }], this.#rules, nowUs));
    this.#needsSweep = false;
    for (const { rule, raised, cleared } of detector.states.takePastAlerts()) this.#notePast(rule.id, raised, cleared);
  }

  checkpoint(): void {
    Object.assign(this.#saved, this.#detector?.takeCheckpoint());
    for (const [id, state] of this.#detector?.sensors.takeChanged() ?? []) this.#sensors.set(id, state);
  }

  kill(): void {
    this.#detector = undefined;
  }

  #takeOver(): ShardDetector {
    this.#needsSweep = true;
    const active = new Set([...this.#alerts].filter(([, state]) => state.active).map(([key]) => key));
    const ends = new Map([...this.#alerts].filter(([key]) => !active.has(key)).map(([key, { cause }]) => [key, cause]));
    const takeover = { active, ends, cancelled: new Set<string>(), emitsTriggers: () => false, presence: new Map() };
    return new ShardDetector(parseDetectionCheckpoint(this.#saved), { ...takeover, sensors: this.#sensors });
  }

  #evaluateLog(detector: ShardDetector): void {
    for (let next = Number(detector.position.split('-')[1] ?? 0); next < this.log.length; next += 1) {
      const pack = this.log[next]!;
      const id = `${pack.received_us / 1000}-${next + 1}`;
      this.#advance(detector, pack.received_us);
      this.#publish(detector.evaluate(id, pack, this.#device, this.#rules));
      detector.advance(id);
    }
  }

  #advance(detector: ShardDetector, nowUs: number): void {
    detector.states.downtime = this.#downtime;
    this.#publish(detector.advanceTime(nowUs, this.#rules, () => this.#device) as DetectionOutput);
  }

  #publish({ transitions }: DetectionOutput): void {
    for (const { cause, transition } of transitions) {
      const key = `${transition.rule}|${DEVICE}`;
      const next = decideTransition(transition, this.#alerts.get(key), transition.kind, cause);
      if (next === undefined) continue;
      this.#alerts.set(key, next.state);
      this.told.push({ ...transition, at_us: eventTimeUsOf(next, transition.at_us) });
    }
  }

  #notePast(rule: string, ...transitions: [RuleTransition, RuleTransition]): void {
    const id = `${rule}@${transitions[0].atUs}`;
    if (this.#pastAlerts.has(id)) return;
    this.#pastAlerts.add(id);
    this.told.push(...transitions.map(({ kind, atUs }) => ({ rule, kind, at_us: atUs, evidence: {} })));
  }
}
