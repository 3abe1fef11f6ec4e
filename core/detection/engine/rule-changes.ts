import type { RuleIndex } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import { kindOf } from '../kinds/condition-kinds.ts';
import { isCondition } from '../kinds/rule-state.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { hasTimers, type RuleWithTimers } from '../evaluation/timers.ts';
import { hasBreachedThreshold } from '../state/hysteresis.ts';
import { metricsOf } from '../late/excursions.ts';
import { mayBreach } from '../evaluation/compare-held-values.ts';
import type { HeldValue } from '../series/series-store.ts';

type Names = ReadonlySet<string> | undefined;

export interface KnownDevice {
  readonly device: string;
  /** Undefined if only its registry record would tell. */
  readonly zones: readonly string[] | undefined;
}

/**
 * Rules that have changed. Tells which devices they cannot affect before their next message, so that an edit does not
 * load the registry records of a whole fleet.
 */
export class RuleChanges {
  readonly #ids = new Set<string>();
  /** Devices that a changed rule names, or that have gained or lost a limit of their own. */
  readonly #devices = new Set<string>();
  readonly #byMetric = new Map<string, RuleWithTimers[]>();
  readonly #absenceRules: DeviceRule[] = [];

  add(before: RuleIndex, after: RuleIndex): void {
    const { removed, changed, excepted } = compareOnce(before, after);
    for (const id of removed) this.#ids.add(id);
    for (const device of excepted) this.#devices.add(device);
    for (const rule of changed) this.#addRule(rule);
  }

  #addRule(rule: DeviceRule): void {
    this.#ids.add(rule.id);
    if (!rule.enabled) return;
    if (rule.scope.devices !== undefined) for (const device of rule.scope.devices) this.#devices.add(device);
    else if (rule.kind === 'absence') this.#absenceRules.push(rule);
    else if (hasTimers(rule)) {
      for (const metric of kindOf(rule).inputsOf(rule))
        this.#byMetric.set(metric, [...(this.#byMetric.get(metric) ?? []), rule]);
    }
  }

  mayAffect(
    { device, zones }: KnownDevice,
    records: readonly RuleStateRecord[],
    values: readonly HeldValue[],
  ): boolean {
    const maySelect = ({ scope }: DeviceRule): boolean =>
      zones === undefined || (scope.zones?.some((zone) => zones.includes(zone)) ?? true);
    if (this.#devices.has(device) || this.#absenceRules.some(maySelect)) return true;
    if (records.some((record) => this.#ids.has(record.rule) && isBusy(record))) return true;
    return values.some((held) =>
      this.#byMetric.get(held.metric)?.some((rule) => maySelect(rule) && mayBreach(rule, held)),
    );
  }
}

interface Comparison {
  readonly removed: readonly string[];
  /** Includes the rules that have gained or lost the exception of a site. */
  readonly changed: readonly DeviceRule[];
  /** Devices that have become an exception to a rule, or have stopped being one. */
  readonly excepted: readonly string[];
}

/** Every shard asks for the same comparison. */
const comparisons = new WeakMap<RuleIndex, WeakMap<RuleIndex, Comparison>>();

function compareOnce(before: RuleIndex, after: RuleIndex): Comparison {
  const known = comparisons.get(after) ?? new WeakMap<RuleIndex, Comparison>();
  const comparison = known.get(before) ?? compare(before, after);
  comparisons.set(after, known.set(before, comparison));
  return comparison;
}

function compare(before: RuleIndex, after: RuleIndex): Comparison {
  const changed: DeviceRule[] = [];
  const excepted: (readonly string[])[] = [];
  // The limits of all sites for one metric share their excepted devices, which are compared once.
  const compared = new Map<Names, Names>();
  for (const rule of after.deviceRules) {
    const earlier = before.find(rule.id);
    const were = earlier?.exceptions?.devices;
    const are = rule.exceptions?.devices;
    if (earlier !== undefined && (!compared.has(are) || compared.get(are) !== were)) {
      compared.set(are, were);
      excepted.push(differenceOf(were, are));
    }
    const hasSameSites = differenceOf(earlier?.exceptions?.sites, rule.exceptions?.sites).length === 0;
    if (earlier?.version !== rule.version || !hasSameSites) changed.push(rule);
  }
  const removed = before.deviceRules.filter(({ id }) => after.find(id) === undefined).map(({ id }) => id);
  return { removed, changed, excepted: excepted.flat() };
}

/** The names that only one of the sets has. */
function differenceOf(a: Names, b: Names): readonly string[] {
  if (a === b) return [];
  return [...(a ?? []), ...(b ?? [])].filter((name) => a?.has(name) !== true || b?.has(name) !== true);
}

function isBusy({ state, timerUs }: RuleStateRecord): boolean {
  if (timerUs !== Infinity || state?.raised === true) return true;
  return isCondition(state) && metricsOf(state).some(hasBreachedThreshold);
}
