/**
 * The precedence of limits: a rule watches the devices in its scope, except where a nearer limit has replaced it.
 * `withExceptions` decides that for all devices at once, and `nearestFirst` for one. A property test compares them.
 */
import type { AbsenceRule, ConsumptionRule, DeviceRule, Rule, ThresholdRule } from './rule.ts';

/** The devices and sites in a rule's scope that another rule watches instead. Rules may share these sets. */
export interface Exceptions {
  readonly devices: ReadonlySet<string>;
  readonly sites: ReadonlySet<string>;
}

declare const RESOLVED: unique symbol;

/** A rule that has passed through `withExceptions`. */
export type Resolved<R extends Rule = Rule> = R & { readonly [RESOLVED]: true; readonly exceptions?: Exceptions };

export type LimitLevel = NonNullable<ThresholdRule['limit_for']>;
export type LimitLike = ThresholdRule | ConsumptionRule | AbsenceRule;
export type LimitRule = LimitLike & { readonly limit_for: LimitLevel };

export interface ScopedDevice {
  readonly device: string;
  /** Includes its site. */
  readonly zones: readonly string[];
  readonly tags: readonly string[];
}

const NONE: ReadonlySet<string> = new Set();
const DISTANCE = { device: 0, rangeOfDevices: 1, site: 2, all: 3 };

export const isNearer = (level: LimitLevel, than: LimitLevel): boolean => DISTANCE[level] < DISTANCE[than];

export const isLimit = <R extends Rule>(rule: R): rule is R & LimitRule =>
  'limit_for' in rule && rule.limit_for !== undefined;

export const isExemption = (rule: Rule): boolean => 'exempt' in rule && rule.exempt === true;

/** An ordinary range rule that selects only by device ids. It counts as the limit of each of those devices. */
export function isRangeOfDevices<R extends Rule>(rule: R): rule is R & ThresholdRule & { or_below: object } {
  if (rule.kind !== 'threshold' || rule.limit_for !== undefined) return false;
  const { devices, zones, tags } = rule.scope;
  const isRange = rule.when === 'above' && rule.or_below !== undefined;
  const isAlwaysAlerting = rule.emits === 'alert' && rule.status === 'Actual' && rule.schedule === undefined;
  return isRange && isAlwaysAlerting && devices !== undefined && zones === undefined && tags === undefined;
}

/** A disabled limit replaces nothing. */
const countsAsLimit = (rule: Rule): rule is LimitLike => rule.enabled && (isLimit(rule) || isRangeOfDevices(rule));

/** The limits of a metric, starting with the one that applies. @param rules all that select one target */
export function nearestFirst(rules: readonly Rule[], metric: string): readonly LimitLike[] {
  const limits = rules.filter(countsAsLimit);
  const overridden = new Set(limits.flatMap(({ overrides = [] }) => overrides));
  const distanceOf = (rule: LimitLike): number => DISTANCE[rule.limit_for ?? 'rangeOfDevices'];
  return limits
    .filter((rule) => rule.scope.metrics.includes(metric) && (isLimit(rule) || !overridden.has(rule.id)))
    .sort((a, b) => distanceOf(a) - distanceOf(b));
}

/**
 * Attaches its exceptions to each rule that has any, and returns the others unchanged.
 * The result may be filtered and passed in again: attached exceptions stay.
 */
export function withExceptions<R extends Rule>(rules: readonly R[]): readonly Resolved<R>[] {
  const devicesByMetric = new Map<string, Set<string>>();
  const sitesByMetric = new Map<string, Set<string>>();
  const devicesByOverridden = new Map<string, Set<string>>();
  const limits = rules.flatMap((rule: Rule) => (countsAsLimit(rule) ? rule : []));
  for (const { overrides = [], scope } of limits) addAll(devicesByOverridden, overrides, scope.devices);
  for (const { id, limit_for: level, scope } of limits) {
    const devices = scope.devices?.filter((device) => level !== undefined || !devicesByOverridden.get(id)?.has(device));
    addAll(devicesByMetric, scope.metrics, devices);
    addAll(sitesByMetric, scope.metrics, scope.zones);
  }
  const exceptionsOf = (rule: Rule): Exceptions => {
    if (!isLimit(rule)) return { devices: devicesByOverridden.get(rule.id) ?? NONE, sites: NONE };
    const [metric = ''] = rule.scope.metrics;
    const devices = isNearer('device', rule.limit_for) ? devicesByMetric.get(metric) : undefined;
    const sites = isNearer('site', rule.limit_for) ? sitesByMetric.get(metric) : undefined;
    return { devices: devices ?? NONE, sites: sites ?? NONE };
  };
  const resolved = rules.map((rule) => {
    if ('exceptions' in rule) return rule;
    const exceptions = exceptionsOf(rule);
    return exceptions.devices.size + exceptions.sites.size === 0 ? rule : { ...rule, exceptions };
  });
  // The mark exists only in the type.
  return resolved as Resolved<R>[];
}

/** The drafts as they would apply if they were saved beside the rules in force. */
export function resolveDrafts(drafts: readonly Rule[], inForce: readonly Rule[]): readonly Resolved[] {
  const ids = new Set(drafts.map(({ id }) => id));
  return withExceptions([...drafts, ...inForce.filter(({ id }) => !ids.has(id))]).slice(0, drafts.length);
}

/** Of rules that all select one device and one metric, those that watch it. */
export const withoutReplaced = (rules: readonly Rule[]): readonly Rule[] =>
  withExceptions(rules).filter((rule) => rule.exceptions === undefined && !isExemption(rule));

function addAll(sets: Map<string, Set<string>>, keys: readonly string[], names: readonly string[] = []): void {
  for (const key of keys) {
    for (const name of names) sets.set(key, (sets.get(key) ?? new Set<string>()).add(name));
  }
}

/** Whether the scope selects the device and no nearer limit has replaced the rule for it. True for an exemption too. */
export function appliesToDevice({ scope, exceptions }: Resolved<DeviceRule>, target: ScopedDevice): boolean {
  if (scope.devices !== undefined && !scope.devices.includes(target.device)) return false;
  if (scope.zones !== undefined && !scope.zones.some((zone) => target.zones.includes(zone))) return false;
  if (scope.tags !== undefined && !scope.tags.some((tag) => target.tags.includes(tag))) return false;
  if (exceptions === undefined) return true;
  return !exceptions.devices.has(target.device) && !target.zones.some((zone) => exceptions.sites.has(zone));
}
