import { POSITION } from '../detection/reading-evaluation.ts';
import { isInScope, RuleIndex } from '../detection/rule-index.ts';
import { inUnitOf, unitOf } from '../detection/rule-unit.ts';
import type { DeviceRule, Rule } from '../detection/rule.ts';
import { positionPartOf } from '../telemetry/position-record.ts';
import type { FleetDevice } from './finding.ts';

/** The devices whose readings reach a rule. */
export interface RuleDevices {
  readonly usable: readonly FleetDevice[];
  /** They send its metrics only in units that cannot be converted to the rule's. */
  readonly wrongUnit: readonly FleetDevice[];
}

const NO_DEVICES: RuleDevices = { usable: [], wrongUnit: [] };

/** Rules with the same key see the same readings. */
const inputKeyOf = (rule: DeviceRule): string => JSON.stringify([rule.scope, unitOf(rule), rule.status]);

/** Which devices each enabled rule evaluates, by the worker's own index and unit conversion. Valid for one registry version. */
export class Coverage {
  readonly devices: readonly FleetDevice[];
  /** Including disabled ones. */
  readonly rules: ReadonlyMap<string, Rule>;
  readonly #byRule = new Map<string, RuleDevices>();

  constructor(rules: readonly Rule[], devices: readonly FleetDevice[]) {
    this.devices = devices;
    this.rules = new Map(rules.map((rule) => [rule.id, rule]));
    const byKey = new Map<string, { usable: FleetDevice[]; wrongUnit: FleetDevice[] }>();
    const distinct = new Map<DeviceRule, { usable: FleetDevice[]; wrongUnit: FleetDevice[] }>();
    for (const rule of rules) {
      if (rule.kind === 'quorum' || !rule.enabled) continue;
      const key = inputKeyOf(rule);
      const found = byKey.get(key) ?? { usable: [], wrongUnit: [] };
      if (!byKey.has(key)) distinct.set(rule, found);
      byKey.set(key, found);
      this.#byRule.set(rule.id, found);
    }
    const index = new RuleIndex([...distinct.keys()]);
    for (const device of devices) {
      for (const [rule, fits] of matchRules(index, device)) {
        distinct.get(rule)?.[fits ? 'usable' : 'wrongUnit'].push(device);
      }
    }
  }

  /** Rules with the same input share one object. */
  of(rule: string): RuleDevices {
    return this.#byRule.get(rule) ?? NO_DEVICES;
  }

  /** Registered devices in a rule's scope that have not sent anything yet. */
  awaitedBy(rule: DeviceRule): readonly FleetDevice[] {
    return this.devices.filter((device) => device.metrics.size === 0 && isInScope(rule, targetOf(device)));
  }
}

const targetOf = ({ id, zones, tags }: FleetDevice) => ({ device: id, zones, tags });

/** Each rule that gets readings of the device, and whether it can convert any of them. */
function matchRules(index: RuleIndex, device: FleetDevice): ReadonlyMap<DeviceRule, boolean> {
  const target = targetOf(device);
  const matched = new Map<DeviceRule, boolean>();
  for (const [name, unit] of device.metrics) {
    const reading = { device: device.id, metric: name, timeUs: 0, value: 0, unit: unit ?? undefined };
    for (const rule of index.rulesFor(name, target)) {
      if (matched.get(rule) !== true) matched.set(rule, inUnitOf(rule, reading) !== undefined);
    }
    if (positionPartOf(name, unit) !== 'lat') continue;
    for (const rule of index.rulesFor(POSITION, target)) matched.set(rule, true);
  }
  return matched;
}
