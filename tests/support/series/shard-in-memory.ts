import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { parseDetectionCheckpoint } from '../../../contracts/redis/detect-checkpoint.ts';
import type { DeviceRecord, DeviceRecordJson, MaintenanceRecord } from '../../../contracts/redis/registry.ts';
import { unregisteredDevice } from '../../../control/alerting/backtest/dry-run-rules.ts';
import { eventTimeUsOf, type AlertState } from '../../../core/alerts/alert-state.ts';
import { decideDetectedTransition } from '../../../core/alerts/decide-detected.ts';
import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import { RuleChanges } from '../../../core/detection/engine/rule-changes.ts';
import { RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { SensorHealthState } from '../../../core/sensor-health/sensor-monitor.ts';
import { IngestDowntime, type IngestOutage } from '../../../core/telemetry/downtime.ts';
import { afterMaintenance, followsMaintenance, toPastAlertEntry } from '../../../services/worker/detect/past-alerts.ts';
import { ShardDetector, targetOf, type DetectionOutput } from '../../../services/worker/detect/shard-detector.ts';
import { DEVICE, type ShardUnderTest } from './play-history.ts';

/** The worker's detector, with arrays and maps in place of Redis. */
export class ShardInMemory implements ShardUnderTest {
  readonly log: AdmittedPack[] = [];
  readonly #alerts = new Map<string, AlertState>();
  readonly told: Transition[] = [];
  readonly #latest = new Map<string, Transition>();
  readonly #pastAlerts = new Set<string>();
  readonly #saved: Record<string, string> = {};
  readonly #sensors = new Map<string, SensorHealthState>();
  #downtime = IngestDowntime.NONE;
  #rules = new RuleIndex([]);
  #device!: DeviceRecord;
  #record = '';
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

  project(rules: readonly Rule[], device: DeviceRecordJson, maintenance?: MaintenanceRecord): void {
    const window = maintenance && { fromUs: maintenance.from_ms * 1000, untilUs: maintenance.until_ms * 1000 };
    const before = { rules: this.#rules, record: this.#record };
    this.#record = JSON.stringify([device, maintenance]);
    this.#rules = new RuleIndex(rules, undefined, new Map(window && [[DEVICE, window]]));
    this.#device = { ...device, keys: new Map(), metrics: new Map() } as DeviceRecord;
    // As the worker's sweep does, skip the device if a change of rules cannot affect it.
    const changes = new RuleChanges();
    changes.add(before.rules, this.#rules);
    const states = this.#detector?.states;
    const isAffected =
      states === undefined ||
      [...states.raisedDevices].length > 0 ||
      states.mayBeAffected({ device: DEVICE, zones: device.zones }, changes);
    this.#needsSweep ||= isAffected || before.record !== this.#record;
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
    this.#notePastAlerts(detector);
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
      this.#notePastAlerts(detector);
      detector.advance(id);
    }
  }

  #advance(detector: ShardDetector, nowUs: number): void {
    detector.states.downtime = this.#downtime;
    this.#publish(detector.advanceTime(nowUs, this.#rules, () => this.#device) as DetectionOutput);
  }

  #publish({ transitions }: DetectionOutput): void {
    for (const request of transitions) {
      const { rule, evidence } = request.transition;
      const key = `${rule}|${DEVICE}`;
      const replaced = evidence.replaces === undefined ? undefined : this.#latest.get(`${evidence.replaces}|${DEVICE}`);
      const known = { state: this.#alerts.get(key), previous: this.#latest.get(key), replaced };
      const decided = decideDetectedTransition(request, known, this.nowUs);
      if (decided === undefined) continue;
      const { next, transition } = decided;
      const identity = { alert_id: next.alertId, version: next.version, decided_us: this.nowUs };
      const published = { ...transition, ...identity, at_us: eventTimeUsOf(next, transition.at_us) };
      this.#alerts.set(key, next.state);
      this.#latest.set(key, published);
      this.told.push(published);
    }
  }

  #notePastAlerts({ states }: ShardDetector): void {
    for (const found of states.takePastAlerts()) {
      const entry = toPastAlertEntry(found, this.#device, this.nowUs);
      const paused = this.#alerts.get(`${found.rule.id}|${DEVICE}`)?.paused;
      const linked = followsMaintenance(found) ? afterMaintenance(found, entry, paused) : entry;
      if (this.#pastAlerts.has(entry[0].alert_id) || linked === undefined) continue;
      this.#pastAlerts.add(entry[0].alert_id);
      this.told.push(...linked);
    }
  }
}
