import { startsFromHeldValue } from '../../../core/detection/engine/held-value.ts';
import { isDeviceInRuleScope, type RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import type { ThresholdRule } from '../../../core/detection/rules/rule.ts';
import type { LastSeen } from '../../../core/telemetry/last-seen.ts';
import type { DetectionRegistryCache } from './registry-cache.ts';
import { isEnabledDevice, type ShardDetector } from './shard-detector.ts';

/** Bounds the work of one pass, so that a large fleet cannot delay alerts. */
const MAX_PER_STEP = { scanned: 2000, lookups: 64 };

/**
 * Starts the timers of a shard's devices that have sent a rule's metric before, but not since the rule began to apply to
 * them: of their silence, and of a last value that is beyond new limits. It scans the devices after each registry change,
 * a few per pass.
 */
export class TimerSweep {
  readonly #registry: DetectionRegistryCache;
  readonly #detector: ShardDetector;
  readonly #lastSeen: ReadonlyMap<string, LastSeen>;
  #cursor: Iterator<string, undefined> | undefined;
  /** Value of `DetectionRegistryCache.changes` when the latest scan began. */
  #scannedChanges: number | undefined;
  /** The rules when the latest scan began, and whether they differed from those of the scan before. */
  #scannedRules: RuleIndex | undefined;
  #hasNewRules = false;

  constructor(registry: DetectionRegistryCache, detector: ShardDetector, lastSeen: ReadonlyMap<string, LastSeen>) {
    this.#registry = registry;
    this.#detector = detector;
    this.#lastSeen = lastSeen;
  }

  get isPending(): boolean {
    return this.#cursor !== undefined || this.#scannedChanges !== this.#registry.changes;
  }

  /** @param nowUs log time up to which every entry has been evaluated */
  async step(nowUs: number): Promise<void> {
    const isStart = this.#cursor === undefined;
    if (isStart) this.#scannedChanges = this.#registry.changes;
    const index = await this.#registry.rules();
    if (isStart) [this.#hasNewRules, this.#scannedRules] = [index !== this.#scannedRules, index];
    const { states } = this.#detector;
    const absences = index.deviceRules.filter((rule) => rule.kind === 'absence').filter(({ enabled }) => enabled);
    const thresholds = this.#hasNewRules ? index.deviceRules.filter(startsFromHeldValue) : [];
    this.#cursor = absences.length + thresholds.length === 0 ? undefined : (this.#cursor ?? this.#lastSeen.keys());
    const ids: string[] = [];
    for (let scanned = 0; scanned < MAX_PER_STEP.scanned && ids.length < MAX_PER_STEP.lookups; scanned += 1) {
      const id = this.#cursor?.next().value;
      if (id === undefined) {
        this.#cursor = undefined;
        break;
      }
      const mayBeSilent = absences.some((rule) => rule.per_metric === true || !states.hasAbsenceTimer(rule, id));
      if (mayBeSilent || (thresholds.length > 0 && this.#heldValuesOf(id).length > 0)) ids.push(id);
    }
    for (const device of await Promise.all(ids.map(async (id) => await this.#registry.device(id)))) {
      if (!isEnabledDevice(device)) continue;
      const { id, zones, tags, metrics } = device;
      const target = { device: id, zones, tags };
      const seenUs = this.#lastSeen.get(id)?.atUs;
      for (const rule of absences) {
        const sent = rule.scope.metrics.filter((metric) => metrics.has(metric));
        if (sent.length === 0 || !isDeviceInRuleScope(rule, target)) continue;
        states.startAbsenceTimer(rule, id, rule.per_metric ? sent : [], nowUs, seenUs);
      }
      for (const { metric, lastUs, value, agoUs } of thresholds.length > 0 ? this.#heldValuesOf(id) : []) {
        const last = { device: id, metric, timeUs: lastUs, value, unit: metrics.get(metric) ?? undefined };
        for (const rule of index.rulesFor(metric, target).filter<ThresholdRule>(startsFromHeldValue))
          states.startFromHeldValue(rule, last, (seenUs ?? nowUs) - agoUs, nowUs);
      }
    }
  }

  /** None if the sensor's state was restored from before its last message. */
  #heldValuesOf(id: string) {
    const sensor = this.#detector.sensors.find(id);
    return sensor !== undefined && sensor.atUs === this.#lastSeen.get(id)?.atUs ? sensor.lastValues : [];
  }
}
