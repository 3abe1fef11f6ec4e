/** Decides which devices a rule watches: those in its scope, except where a nearer limit has replaced it. */
import type { AbsenceRule, DeviceRule, Rule, ThresholdRule } from './rule.ts';

/** The devices and sites in a rule's scope that another rule watches instead. Rules may share these sets. */
export interface Exceptions {
  readonly devices: ReadonlySet<string>;
  readonly sites: ReadonlySet<string>;
}

declare const RESOLVED: unique symbol;

/** A rule that has passed through `withExceptions`. */
export type Resolved<R extends Rule = Rule> = R & { readonly [RESOLVED]: true; readonly exceptions?: Exceptions };

export type LimitLevel = NonNullable<ThresholdRule['limit_for']>;
export type LimitRule = (ThresholdRule | AbsenceRule) & { readonly limit_for: LimitLevel };

export interface ScopedDevice {
  readonly device: string;
  /** Includes its site. */
  readonly zones: readonly string[];
  readonly tags: readonly string[];
}

const NONE: ReadonlySet<string> = new Set();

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

/**
 * Attaches its exceptions to each rule that has any, and returns the others unchanged. A disabled limit replaces nothing.
 * The result may be filtered and passed in again: attached exceptions stay.
 */
export function withExceptions<R extends Rule>(rules: readonly R[]): readonly Resolved<R>[] {
  const devicesByMetric = new Map<string, Set<string>>();
  const sitesByMetric = new Map<string, Set<string>>();
  const devicesByOverridden = new Map<string, Set<string>>();
  for (const rule of rules) {
    if (!rule.enabled || !(isLimit(rule) || isRangeOfDevices(rule))) continue;
    const { metrics, devices, zones } = rule.scope;
    addAll(devicesByMetric, metrics, devices);
    addAll(sitesByMetric, metrics, zones);
    addAll(devicesByOverridden, rule.overrides ?? [], devices);
  }
  const exceptionsOf = (rule: Rule): Exceptions => {
    if (!isLimit(rule)) return { devices: devicesByOverridden.get(rule.id) ?? NONE, sites: NONE };
    const [metric = ''] = rule.scope.metrics;
    const devices = rule.limit_for === 'device' ? undefined : devicesByMetric.get(metric);
    const sites = rule.limit_for === 'all' ? sitesByMetric.get(metric) : undefined;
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
