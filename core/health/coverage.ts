import { POSITION_METRIC } from '../detection/state/reading-evaluation.ts';
import { isDeviceInRuleScope, RuleIndex, type ScopedRule } from '../detection/engine/rule-index.ts';
import { isExemption, withExceptions, type Resolved } from '../detection/rules/exceptions.ts';
import { hasEveryInput, needsEveryInput } from '../detection/rules/formula-inputs.ts';
import { isOfflineSwitch } from '../detection/rules/rule-metrics.ts';
import { convertToRuleUnit, ruleUnitOf } from '../detection/rules/rule-unit.ts';
import type { FormulaRule, Rule } from '../detection/rules/rule.ts';
import { readsGeophones, VELOCITY_UNIT, VERTICAL_VELOCITY } from '../detection/signal/geophone.ts';
import { ACCELERATION_UNIT } from '../detection/signal/ground-motion.ts';
import { coordinateKindOf } from '../telemetry/position-record.ts';
import type { FleetDevice } from './finding.ts';
import { memoise } from './memoise.ts';
import { metricsOfRule } from './unmonitored-devices.ts';

export interface RuleDevicesByEligibility {
  readonly usable: readonly FleetDevice[];
  /** Devices that send the rule's metrics only in units that cannot be converted to the rule's unit. */
  readonly wrongUnit: readonly FleetDevice[];
  /** Devices that would be usable if they were enabled. */
  readonly disabled: readonly FleetDevice[];
  /** Devices that the rule selects by id or tag, but that have never sent any of its metrics. */
  readonly lacking: readonly FleetDevice[];
  /** Devices that have sent some of a formula's inputs, but not all. They are `usable` only if it can do without one. */
  readonly incomplete: readonly FleetDevice[];
  /** Devices that the rule would watch if tags matched regardless of case. */
  readonly mistagged: readonly FleetDevice[];
}

type Collected = Record<keyof RuleDevicesByEligibility, FleetDevice[]>;

const noDevices = (): Collected => ({
  usable: [],
  wrongUnit: [],
  disabled: [],
  lacking: [],
  incomplete: [],
  mistagged: [],
});
const NO_DEVICES: RuleDevicesByEligibility = noDevices();

/** Rules with the same key see the same readings. Each formula has its own, as has each rule with exceptions. */
function inputKeyOf(rule: ScopedRule): string {
  const isUnique = rule.kind === 'formula' || rule.exceptions !== undefined;
  return JSON.stringify([rule.scope, ruleUnitOf(rule), rule.status, readsGeophones(rule), isUnique && rule.id]);
}

/** Which devices each enabled rule evaluates, by the worker's own index and unit conversion. Valid for one registry version. */
export class RuleDeviceCoverage {
  readonly devices: readonly FleetDevice[];
  /** All rules by id, including disabled ones. */
  readonly rules: ReadonlyMap<string, Resolved>;
  /** The work of matching, a step for each device. `devicesOf` does whatever the owner has not done in portions. */
  readonly steps: Generator<void, void>;
  readonly #byRule = new Map<string, RuleDevicesByEligibility>();

  constructor(rules: readonly Rule[], devices: readonly FleetDevice[], disabled: readonly FleetDevice[] = []) {
    this.devices = devices;
    this.rules = new Map(withExceptions(rules).map((rule) => [rule.id, rule]));
    const byKey = new Map<string, Collected>();
    const distinct = new Map<ScopedRule, Collected>();
    for (const rule of this.rules.values()) {
      if (rule.kind === 'quorum' || !rule.enabled || isExemption(rule)) continue;
      const found = memoise(byKey, inputKeyOf(rule), () => memoise(distinct, rule, noDevices));
      this.#byRule.set(rule.id, found);
    }
    this.steps = this.#collect(distinct, disabled);
  }

  *#collect(distinct: ReadonlyMap<ScopedRule, Collected>, disabled: readonly FleetDevice[]): Generator<void, void> {
    const index = new RuleIndex([...distinct.keys()]);
    const selecting = indexSelections([...distinct.keys()].filter((rule) => !isOfflineSwitch(rule)));
    const nearMisses = indexTagNearMisses([...distinct.keys()]);
    for (const device of this.devices) {
      yield;
      for (const rule of nearMisses(device)) distinct.get(rule)?.mistagged.push(device);
      const matched = matchRules(index, device);
      for (const [rule, fits] of matched) distinct.get(rule)?.[fits ? 'usable' : 'wrongUnit'].push(device);
      for (const rule of selecting(device)) if (!matched.has(rule)) distinct.get(rule)?.lacking.push(device);
    }
    for (const [rule, found] of distinct) {
      if (found.lacking.length === 0 || rule.scope.devices !== undefined) continue;
      // A tag may also be on another kind of device, such as the door sensor of a fridge, which has a rule of its own.
      const usual = new Set(found.usable.flatMap(({ metrics }) => [...metrics.keys()]));
      const isOtherKind = (device: FleetDevice): boolean =>
        [...device.metrics.keys()].some(
          (name) => !usual.has(name) && index.rulesFor(name, targetOf(device)).length > 0,
        );
      found.lacking = found.lacking.filter((device) => !isOtherKind(device));
    }
    for (const device of disabled) {
      for (const [rule, fits] of matchRules(index, device)) if (fits) distinct.get(rule)?.disabled.push(device);
    }
    for (const [rule, found] of distinct) if (rule.kind === 'formula') separateIncomplete(rule, found);
  }

  /** The devices of a rule. Rules with the same input share one result object. */
  devicesOf(rule: string): RuleDevicesByEligibility {
    while (this.steps.next().done !== true);
    return this.#byRule.get(rule) ?? NO_DEVICES;
  }

  /** Registered devices in a rule's scope that have not sent anything yet. */
  pendingDevicesOf(rule: ScopedRule): readonly FleetDevice[] {
    return this.devices.filter((device) => device.metrics.size === 0 && isDeviceInRuleScope(rule, targetOf(device)));
  }
}

function separateIncomplete(rule: FormulaRule, found: Collected): void {
  const isComplete = ({ metrics }: FleetDevice): boolean => hasEveryInput(rule, metrics);
  found.incomplete = found.usable.filter((device) => !isComplete(device));
  if (!needsEveryInput(rule)) return;
  found.usable = found.usable.filter(isComplete);
  found.disabled = found.disabled.filter(isComplete);
}

const targetOf = ({ id, zones, tags }: FleetDevice) => ({ device: id, zones, tags });

/** Finds the rules that select a device by id or tag. Zones are ignored: they contain devices of every kind. */
function indexSelections(rules: readonly ScopedRule[]): (device: FleetDevice) => Iterable<ScopedRule> {
  const [byId, byTag] = [new Map<string, ScopedRule[]>(), new Map<string, ScopedRule[]>()];
  for (const rule of rules) {
    const { devices, tags = [] } = rule.scope;
    const byName = devices === undefined ? byTag : byId;
    for (const name of devices ?? tags) memoise(byName, name, () => []).push(rule);
  }
  return (device) => {
    const target = targetOf(device);
    const named = [...(byId.get(device.id) ?? []), ...device.tags.flatMap((tag) => byTag.get(tag) ?? [])];
    return new Set(named.filter((rule) => isDeviceInRuleScope(rule, target)));
  };
}

/** Finds the rules that miss a device only because of the case of a tag. */
function indexTagNearMisses(rules: readonly ScopedRule[]): (device: FleetDevice) => Iterable<ScopedRule> {
  const byFoldedTag = new Map<string, { readonly rule: ScopedRule; readonly tag: string }[]>();
  for (const rule of rules) {
    for (const tag of rule.scope.tags ?? []) memoise(byFoldedTag, tag.toLowerCase(), () => []).push({ rule, tag });
  }
  return (device) => {
    const target = targetOf(device);
    const sendsInput = (rule: ScopedRule): boolean =>
      device.metrics.size === 0 ||
      isOfflineSwitch(rule) ||
      metricsOfRule(rule).some((name) => device.metrics.has(name));
    return new Set(
      device.tags
        .flatMap((own) => byFoldedTag.get(own.toLowerCase())?.filter(({ tag }) => tag !== own) ?? [])
        .filter(
          ({ rule, tag }) =>
            !isDeviceInRuleScope(rule, target) && isDeviceInRuleScope(rule, { ...target, tags: [tag] }),
        )
        .map(({ rule }) => rule)
        .filter(sendsInput),
    );
  };
}

/** Maps each rule that receives the device's readings to whether it can convert any of them to its unit. */
function matchRules(index: RuleIndex, device: FleetDevice): ReadonlyMap<ScopedRule, boolean> {
  const target = targetOf(device);
  const matched = new Map<ScopedRule, boolean>();
  if (device.metrics.size > 0) for (const rule of index.offlineSwitchesFor(target)) matched.set(rule, true);
  for (const [name, unit] of device.metrics) {
    const reading = { device: device.id, metric: name, timeUs: 0, value: 0, unit: unit ?? undefined };
    for (const rule of index.rulesFor(name, target)) {
      if (matched.get(rule) !== true) matched.set(rule, convertToRuleUnit(rule, reading) !== undefined);
    }
    if (coordinateKindOf(name, unit) !== 'lat') continue;
    for (const rule of index.rulesFor(POSITION_METRIC, target)) matched.set(rule, true);
  }
  if (device.metrics.get(VERTICAL_VELOCITY) !== VELOCITY_UNIT) return matched;
  const derived = { device: device.id, metric: 'acc_z', timeUs: 0, value: 0, unit: ACCELERATION_UNIT };
  for (const rule of index.geophoneRulesFor(target)) {
    if (!matched.has(rule)) matched.set(rule, convertToRuleUnit(rule, derived) !== undefined);
  }
  return matched;
}
