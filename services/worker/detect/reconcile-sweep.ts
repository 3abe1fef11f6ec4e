import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { isDeviceInRuleScope, type RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import type { Resolved } from '../../../core/detection/rules/exceptions.ts';
import type { AbsenceRule } from '../../../core/detection/rules/rule.ts';
import { isOfflineSwitch } from '../../../core/detection/rules/rule-metrics.ts';
import { RuleChanges } from '../../../core/detection/engine/rule-changes.ts';
import type { LastSeen } from '../../../core/telemetry/last-seen.ts';
import type { DetectionRegistryCache } from './registry-cache.ts';
import { isEnabledDevice, targetOf, type DetectionOutput, type ShardDetector } from './shard-detector.ts';
import type { ShardIngestStats } from './shard-ingest-stats.ts';

type SweptRegistry = Pick<DetectionRegistryCache, 'changes' | 'deviceChange' | 'device' | 'rules'>;
type SweptIntake = Pick<ShardIngestStats, 'lastSeen' | 'forget'>;

/** Ruling a device out costs a small fraction of reconciling it. */
const SCANNED_PER_RECONCILED = 8;

/** A pass over all devices of the shard. */
interface Scan {
  /** Undefined if their own records may have changed too. */
  readonly ruleChanges: RuleChanges | undefined;
  /** Yields undefined for a device that it has already had. */
  readonly devices: Iterator<string | undefined, void>;
}

/**
 * Reconciles the devices of a shard that a takeover or a registry change may affect, and starts the absence timers of
 * those that are already silent. It takes a few devices per pass, so that a large fleet cannot delay alerts.
 */
export class ReconcileSweep {
  readonly #registry: SweptRegistry;
  readonly #detector: ShardDetector;
  readonly #intake: SweptIntake;
  readonly #lastSeen: ReadonlyMap<string, LastSeen>;
  /** Devices that have changed themselves or have an alert. They go before the rest of the fleet. */
  readonly #urgent = new Set<string>();
  /** The zones of each device when it was last reconciled, which every change of its record causes. */
  readonly #zones = new Map<string, readonly string[] | undefined>();
  #scan: Scan | undefined;
  /** Collects the changes that arrive during a scan. */
  #nextScan: Pick<Scan, 'ruleChanges'> | undefined;
  /** The registry as it was when devices were last queued. */
  #queuedFor: { readonly changes: number; readonly rules: RuleIndex; readonly sequence: number } | undefined;

  constructor(registry: SweptRegistry, detector: ShardDetector, intake: SweptIntake) {
    this.#registry = registry;
    this.#detector = detector;
    this.#intake = intake;
    this.#lastSeen = intake.lastSeen;
  }

  get isPending(): boolean {
    const hasQueued = this.#urgent.size > 0 || (this.#scan ?? this.#nextScan) !== undefined;
    return hasQueued || this.#queuedFor?.changes !== this.#registry.changes;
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
    for (const { id, record } of devices) this.#zones.set(id, record?.zones);
    const output = this.#detector.reconcile(devices, rules, nowUs);
    for (const { id, record } of devices) if (record?.removed === true) this.#forget(id);
    const absences = rules.deviceRules
      .filter((rule) => rule.kind === 'absence')
      .filter((rule) => rule.enabled && !isOfflineSwitch(rule));
    for (const { record } of devices) {
      if (!isEnabledDevice(record)) continue;
      this.#startAbsenceTimers(record, absences, nowUs);
      this.#startOfflineTimers(record, rules, nowUs);
    }
    return output;
  }

  /** Its removal waits for the checkpoint that deletes its last-seen record: see removal/pipeline-drain.ts. */
  #forget(device: string): void {
    this.#detector.forget(device);
    this.#intake.forget(device);
    this.#zones.delete(device);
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
    const { ruleChanges } = this.#nextScan ?? { ruleChanges: new RuleChanges() };
    if (areDevicesKnown) ruleChanges?.add(before.rules, rules);
    this.#nextScan = { ruleChanges: areDevicesKnown ? ruleChanges : undefined };
    for (const id of states.raisedDevices) this.#urgent.add(id);
  }

  #take(count: number): readonly string[] {
    const ids = new Set<string>();
    for (const id of this.#urgent) {
      if (ids.size === count) break;
      this.#urgent.delete(id);
      ids.add(id);
    }
    if (this.#scan === undefined && this.#nextScan !== undefined) {
      this.#scan = { ...this.#nextScan, devices: this.#allDevices() };
      this.#nextScan = undefined;
    }
    for (let left = count * SCANNED_PER_RECONCILED; left > 0 && ids.size < count && this.#scan; left -= 1) {
      const { ruleChanges, devices } = this.#scan;
      const { done, value: id } = devices.next();
      if (done === true) this.#scan = undefined;
      else if (id !== undefined && this.#mayBeAffected(id, ruleChanges)) ids.add(id);
    }
    return [...ids];
  }

  #mayBeAffected(id: string, ruleChanges: RuleChanges | undefined): boolean {
    const known = { device: id, zones: this.#zones.get(id) };
    return ruleChanges === undefined || this.#detector.states.mayBeAffected(known, ruleChanges);
  }

  /** A device has a state without having been seen only if its record was lost, or its alert restored. */
  *#allDevices(): Scan['devices'] {
    yield* this.#lastSeen.keys();
    for (const ids of this.#detector.states.knownDevices) {
      for (const id of ids) yield this.#lastSeen.has(id) ? undefined : id;
    }
  }

  #startOfflineTimers(record: DeviceRecord, rules: RuleIndex, nowUs: number): void {
    const lastSeenUs = this.#lastSeen.get(record.id)?.atUs;
    if (lastSeenUs === undefined) return;
    const { states, sensors } = this.#detector;
    states.startOfflineTimers(targetOf(record), rules, sensors.find(record.id), { nowUs, lastSeenUs });
  }

  #startAbsenceTimers(
    { id, zones, tags, metrics }: DeviceRecord,
    rules: readonly Resolved<AbsenceRule>[],
    nowUs: number,
  ): void {
    const seenUs = this.#lastSeen.get(id)?.atUs;
    if (seenUs === undefined) return;
    for (const rule of rules) {
      const sent = rule.scope.metrics.filter((metric) => metrics.has(metric));
      if (sent.length === 0 || !isDeviceInRuleScope(rule, { device: id, zones, tags })) continue;
      this.#detector.states.startAbsenceTimer(rule, id, rule.per_metric ? sent : [], nowUs, seenUs);
    }
  }
}
