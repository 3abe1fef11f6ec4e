import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { isDeviceInRuleScope, type RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import type { AbsenceRule } from '../../../core/detection/rules/rule.ts';
import type { LastSeen } from '../../../core/telemetry/last-seen.ts';
import type { DetectionRegistryCache } from './registry-cache.ts';
import { isEnabledDevice, type DetectionOutput, type ShardDetector } from './shard-detector.ts';

type SweptRegistry = Pick<DetectionRegistryCache, 'changes' | 'deviceChange' | 'device' | 'rules'>;

/**
 * Reconciles the devices of a shard that a takeover or a registry change may affect, and starts the absence timers of
 * those that are already silent. It takes a few devices per pass, so that a large fleet cannot delay alerts.
 */
export class ReconcileSweep {
  readonly #registry: SweptRegistry;
  readonly #detector: ShardDetector;
  readonly #lastSeen: ReadonlyMap<string, LastSeen>;
  /** Devices that have changed themselves or have an alert. They go before the rest of the fleet. */
  readonly #urgent = new Set<string>();
  readonly #others = new Set<string>();
  /** The registry as it was when devices were last queued. */
  #queuedFor: { readonly changes: number; readonly rules: RuleIndex; readonly sequence: number } | undefined;

  constructor(registry: SweptRegistry, detector: ShardDetector, lastSeen: ReadonlyMap<string, LastSeen>) {
    this.#registry = registry;
    this.#detector = detector;
    this.#lastSeen = lastSeen;
  }

  get isPending(): boolean {
    return this.#urgent.size + this.#others.size > 0 || this.#queuedFor?.changes !== this.#registry.changes;
  }

  add(device: string): void {
    this.#others.add(device);
  }

  /** @param nowUs log time up to which every entry has been evaluated */
  async step(nowUs: number, maxDevices: number): Promise<DetectionOutput> {
    const { changes } = this.#registry;
    const rules = await this.#registry.rules();
    if (changes !== this.#queuedFor?.changes) this.#queueAffected(changes, rules);
    const ids = this.#take(maxDevices);
    const devices = await Promise.all(ids.map(async (id) => ({ id, record: await this.#registry.device(id) })));
    const output = this.#detector.reconcile(devices, rules, nowUs);
    const absences = rules.deviceRules.filter((rule) => rule.kind === 'absence').filter(({ enabled }) => enabled);
    for (const { record } of devices) if (isEnabledDevice(record)) this.#startAbsenceTimers(record, absences, nowUs);
    return output;
  }

  #queueAffected(changes: number, rules: RuleIndex): void {
    const { sequence, devices } = this.#registry.deviceChange;
    const { states } = this.#detector;
    const before = this.#queuedFor;
    this.#queuedFor = { changes, rules, sequence };
    const isRepeated = sequence === before?.sequence;
    const isListed = devices !== undefined && sequence - 1 === before?.sequence;
    for (const id of isListed ? devices : []) if (this.#lastSeen.has(id) || states.knows(id)) this.#urgent.add(id);
    if (rules === before?.rules && (isRepeated || isListed)) return;
    for (const id of states.raisedDevices) this.#urgent.add(id);
    for (const ids of [this.#lastSeen.keys(), ...states.knownDevices]) for (const id of ids) this.#others.add(id);
  }

  #take(count: number): readonly string[] {
    const ids: string[] = [];
    for (const queue of [this.#urgent, this.#others]) {
      for (const id of queue) {
        if (ids.length === count) return ids;
        ids.push(id);
        this.#urgent.delete(id);
        this.#others.delete(id);
      }
    }
    return ids;
  }

  #startAbsenceTimers({ id, zones, tags, metrics }: DeviceRecord, rules: readonly AbsenceRule[], nowUs: number): void {
    const seenUs = this.#lastSeen.get(id)?.atUs;
    if (seenUs === undefined) return;
    for (const rule of rules) {
      const sent = rule.scope.metrics.filter((metric) => metrics.has(metric));
      if (sent.length === 0 || !isDeviceInRuleScope(rule, { device: id, zones, tags })) continue;
      this.#detector.states.startAbsenceTimer(rule, id, rule.per_metric ? sent : [], nowUs, seenUs);
    }
  }
}
