import type { CapStatus } from '../../alerts/alert.ts';
import { zoneAreaSchema, type ZoneArea } from '../../geo/zone-area.ts';
import { appliesToDevice, isExemption, withExceptions, type Resolved, type ScopedDevice } from '../rules/exceptions.ts';
import { namedMetricsOf } from '../rules/rule-metrics.ts';
import { ANY_METRIC } from '../rules/rule-parts.ts';
import { kindOf } from '../kinds/condition-kinds.ts';
import { isCondition } from '../kinds/rule-state.ts';
import { NO_MAINTENANCE, type MaintenanceByDevice, type MaintenanceWindow } from '../rules/maintenance.ts';
import type { AbsenceRule, DeviceRule, QuorumRule, Rule } from '../rules/rule.ts';
import { readsGeophones } from '../signal/geophone.ts';
import type { ProbeOffset } from '../../records/calibration.ts';
import type { RecentReadings, Restart } from '../../records/meter-total.ts';
import type { VoidedRange } from '../../records/voids.ts';

export type ScopedRule = Resolved<DeviceRule>;

export interface RuleTargetDevice extends ScopedDevice {
  /** Defaults to `Actual`. */
  readonly status?: CapStatus | undefined;
  /** When the device's current hardware got its key, if it has replaced other hardware. Unix microseconds. */
  readonly hardwareSinceUs?: number | undefined;
  /** When its previous hardware was taken out of service. Unix microseconds. */
  readonly replacedUs?: number | undefined;
  /** A gateway signs for it, so its new key may also sign the replaced sensor's queued readings. */
  readonly isRelayed?: boolean | undefined;
  /** The metrics that the registry knows it to have sent, with their units. */
  readonly metrics?: ReadonlyMap<string, string | null> | undefined;
  readonly calibrations?: readonly ProbeOffset[] | undefined;
  readonly restarts?: readonly Restart[] | undefined;
  readonly recent?: readonly RecentReadings[] | undefined;
  readonly voided?: readonly VoidedRange[] | undefined;
}

/** The rules of one metric, indexed by the most selective part of their scope. */
interface RulesByScope {
  readonly everywhere: ScopedRule[];
  readonly byDevice: Map<string, ScopedRule[]>;
  readonly byZone: Map<string, ScopedRule[]>;
  readonly byTag: Map<string, ScopedRule[]>;
}

/** Cached lookup results of one device. Valid while its `zones` and `tags` arrays are the same objects. */
interface CachedLookup {
  readonly zones: readonly string[];
  readonly tags: readonly string[];
  readonly byMetric: Map<string, readonly ScopedRule[]>;
}

const NO_RULES: readonly never[] = [];

/** Finds the rules that apply to a metric and device. Lookup cost depends on the matching rules, not on the total. */
export class RuleIndex {
  /** All quorum rules, including disabled ones. */
  readonly quorums: readonly QuorumRule[];
  /** All per-device rules, including disabled ones. */
  readonly deviceRules: readonly ScopedRule[];
  /** The metrics that enabled formulas read. */
  readonly formulaInputs: ReadonlySet<string>;
  readonly #geophoneRules: readonly ScopedRule[];
  readonly #byId: ReadonlyMap<string, ScopedRule>;
  readonly #triggerRules: ReadonlySet<string>;
  readonly #byMetric = new Map<string, RulesByScope>();
  readonly #areas: ReadonlyMap<string, ZoneArea>;
  readonly #maintenance: MaintenanceByDevice;
  readonly #reportIntervalsUs: ReadonlyMap<string, number>;
  readonly #cache = new Map<string, CachedLookup>();

  /**
   * @param areas zone geometries for geofence rules, by zone id
   * @param maintenance attached to each per-device rule, which treats it like a mute: the condition is still evaluated,
   * and raised at the end if it holds then
   * @param reportIntervalsUs the intervals that operators have set, by device. Only offline switches need them.
   */
  constructor(
    rules: readonly Rule[],
    areas: ReadonlyMap<string, ZoneArea> = new Map(),
    maintenance = NO_MAINTENANCE,
    reportIntervalsUs: ReadonlyMap<string, number> = new Map(),
  ) {
    this.#reportIntervalsUs = reportIntervalsUs;
    this.#maintenance = maintenance;
    this.#areas = areas;
    this.quorums = rules.filter((rule): rule is QuorumRule => rule.kind === 'quorum');
    const deviceRules = withExceptions(rules.filter((rule) => rule.kind !== 'quorum')).map((rule) =>
      maintenance.size === 0 ? rule : { ...rule, maintenance },
    );
    this.deviceRules = deviceRules;
    const formulas = deviceRules.filter(({ kind, enabled }) => kind === 'formula' && enabled);
    this.formulaInputs = new Set(formulas.flatMap(namedMetricsOf));
    this.#geophoneRules = deviceRules.filter((rule) => rule.enabled && readsGeophones(rule));
    this.#byId = new Map(deviceRules.map((rule) => [rule.id, rule]));
    this.#triggerRules = new Set(deviceRules.filter(({ emits }) => emits === 'trigger').map(({ id }) => id));
    for (const rule of deviceRules) {
      if (!rule.enabled || isExemption(rule)) continue;
      const inputs = isCondition(rule) ? kindOf(rule).inputsOf(rule) : rule.scope.metrics;
      for (const metric of new Set(inputs)) this.#add(metric, rule);
    }
  }

  /** Finds a per-device rule by id, including disabled ones. */
  find(id: string): ScopedRule | undefined {
    return this.#byId.get(id);
  }

  /** The device's maintenance period, unless it has ended by this time of the server's clock. */
  maintenanceOf(device: string, nowUs: number): MaintenanceWindow | undefined {
    const window = this.#maintenance.get(device);
    return window !== undefined && nowUs < window.untilUs ? window : undefined;
  }

  reportIntervalUsOf(device: string): number | undefined {
    return this.#reportIntervalsUs.get(device);
  }

  areaOf(zone: string): ZoneArea | undefined {
    return this.#areas.get(zone);
  }

  /** Whether the rule emits triggers, even if it is disabled. */
  emitsTriggers(id: string): boolean {
    return this.#triggerRules.has(id);
  }

  get hasTriggerRules(): boolean {
    return this.#triggerRules.size > 0;
  }

  /** The enabled trigger rules that read any of these metrics of the device. */
  triggerRulesFor(metrics: Iterable<string>, target: RuleTargetDevice): readonly ScopedRule[] {
    if (!this.hasTriggerRules) return NO_RULES;
    const found: ScopedRule[] = [];
    for (const metric of metrics) {
      for (const rule of this.rulesFor(metric, target)) {
        if (rule.emits === 'trigger' && !found.includes(rule)) found.push(rule);
      }
    }
    return found;
  }

  /** The enabled trigger rules that read the acceleration derived from the device's geophone, if it has one. */
  geophoneRulesFor(target: RuleTargetDevice): readonly ScopedRule[] {
    return this.#geophoneRules.filter((rule) => isDeviceInRuleScope(rule, target));
  }

  /** The enabled offline switches that watch the device. No metric has their key, so no reading finds them. */
  offlineSwitchesFor(target: RuleTargetDevice): readonly Resolved<AbsenceRule>[] {
    const rules = this.rulesFor(ANY_METRIC, target);
    return rules.length === 0 ? NO_RULES : rules.filter((rule) => rule.kind === 'absence');
  }

  rulesFor(metric: string, target: RuleTargetDevice): readonly ScopedRule[] {
    // Checked first so that metrics without rules do not grow the cache.
    if (!this.#byMetric.has(metric)) return NO_RULES;
    const { device, zones, tags } = target;
    let found = this.#cache.get(device);
    if (found === undefined || found.zones !== zones || found.tags !== tags) {
      this.#cache.set(device, (found = { zones, tags, byMetric: new Map() }));
    }
    let rules = found.byMetric.get(metric);
    if (rules === undefined) found.byMetric.set(metric, (rules = this.#findRules(metric, target)));
    return rules;
  }

  #findRules(metric: string, target: RuleTargetDevice): readonly ScopedRule[] {
    const scoped = this.#byMetric.get(metric);
    if (scoped === undefined) return [];
    const { everywhere, byDevice, byZone, byTag } = scoped;
    const candidates = [
      everywhere,
      byDevice.get(target.device) ?? [],
      ...target.zones.map((zone) => byZone.get(zone) ?? []),
      ...target.tags.map((tag) => byTag.get(tag) ?? []),
    ].filter((rules) => rules.length > 0);
    // Deduplicate: a device may be in two zones of one rule.
    const found = candidates.length === 1 ? (candidates[0] ?? []) : [...new Set(candidates.flat())];
    return found.every((rule) => isDeviceInRuleScope(rule, target))
      ? found
      : found.filter((rule) => isDeviceInRuleScope(rule, target));
  }

  #add(metric: string, rule: ScopedRule): void {
    let scoped = this.#byMetric.get(metric);
    if (scoped === undefined) {
      scoped = { everywhere: [], byDevice: new Map(), byZone: new Map(), byTag: new Map() };
      this.#byMetric.set(metric, scoped);
    }
    const { devices, zones, tags } = rule.scope;
    if (devices !== undefined) addToIndex(scoped.byDevice, devices, rule);
    else if (zones !== undefined) addToIndex(scoped.byZone, zones, rule);
    else if (tags !== undefined) addToIndex(scoped.byTag, tags, rule);
    else scoped.everywhere.push(rule);
  }
}

/** Parses zone geometries from the registry, skipping invalid ones. */
export function parseZoneAreas(areas: Iterable<readonly [string, unknown]>): ReadonlyMap<string, ZoneArea> {
  const read = new Map<string, ZoneArea>();
  for (const [zone, area] of areas) {
    const parsed = zoneAreaSchema.safeParse(area);
    if (parsed.success) read.set(zone, parsed.data);
  }
  return read;
}

function addToIndex(rules: Map<string, ScopedRule[]>, names: readonly string[], rule: ScopedRule): void {
  for (const name of new Set(names)) {
    const known = rules.get(name);
    if (known === undefined) rules.set(name, [rule]);
    else known.push(rule);
  }
}

/** Whether the rule, if it is enabled, watches the device. */
export function isDeviceInRuleScope(rule: ScopedRule, target: RuleTargetDevice): boolean {
  return appliesToDevice(rule, target) && !isExemption(rule);
}
