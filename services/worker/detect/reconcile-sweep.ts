import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { isDeviceInRuleScope, type RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import type { AbsenceRule } from '../../../core/detection/rules/rule.ts';
import { RuleChanges } from '../../../core/detection/series/rule-changes.ts';
import type { LastSeen } from '../../../core/telemetry/last-seen.ts';
import type { DetectionRegistryCache } from './registry-cache.ts';
import { isEnabledDevice, type DetectionOutput, type ShardDetector } from './shard-detector.ts';

type SweptRegistry = Pick<DetectionRegistryCache, 'changes' | 'deviceChange' | 'device' | 'rules'>;

/** Ruling a device out costs a small fraction of reconciling it. */
const SKIPPED_PER_RECONCILED = 16;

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
  /** Why `#others` are queued; undefined if their own records may have changed too. */
  #ruleChanges: RuleChanges | undefined;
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
    this.#urgent.add(device);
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
    const areDevicesKnown = before !== undefined && (isRepeated || isListed);
    if (areDevicesKnown && rules === before.rules) return;
    if (this.#others.size === 0) this.#ruleChanges = new RuleChanges();
    if (areDevicesKnown) this.#ruleChanges?.add(before.rules, rules);
    else this.#ruleChanges = undefined;
    for (const id of states.raisedDevices) this.#urgent.add(id);
    for (const ids of [this.#lastSeen.keys(), ...states.knownDevices]) for (const id of ids) this.#others.add(id);
  }

  #take(count: number): readonly string[] {
    const ids: string[] = [];
    for (const id of this.#urgent) {
      if (ids.length === count) return ids;
      this.#urgent.delete(id);
      this.#others.delete(id);
      ids.push(id);
    }
    let skipped = 0;
    for (const id of this.#others) {
      if (ids.length === count || skipped === count * SKIPPED_PER_RECONCILED) break;
      this.#others.delete(id);
      if (this.#ruleChanges === undefined || this.#detector.states.mayBeAffected(id, this.#ruleChanges)) ids.push(id);
      else skipped += 1;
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
