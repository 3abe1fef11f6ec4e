import type { RuleIndex } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import { kindOf } from '../kinds/condition-kinds.ts';
import { isCondition } from '../kinds/rule-state.ts';
import { isLimit } from '../rules/exceptions.ts';
import { hasTimers, type RuleWithTimers } from '../evaluation/timers.ts';
import { hasBreachedThreshold } from '../state/hysteresis.ts';
import { metricsOf } from '../late/excursions.ts';
import { mayBreach } from '../evaluation/compare-held-values.ts';
import type { HeldValue } from '../series/series-store.ts';

/**
 * Rules that have changed. Tells which devices they cannot affect before their next message, so that an edit does not
 * load the registry records of a whole fleet.
 */
export class RuleChanges {
  readonly #ids = new Set<string>();
  /** Devices that have gained or lost a limit of their own. */
  readonly #devices = new Set<string>();
  readonly #byMetric = new Map<string, RuleWithTimers[]>();
  #hasAbsenceRule = false;

  add(before: RuleIndex, after: RuleIndex): void {
    for (const { id } of before.deviceRules) if (after.find(id) === undefined) this.#ids.add(id);
    const compared = new Set<string>();
    for (const rule of after.deviceRules) {
      const earlier = before.find(rule.id);
      // The limits of all sites for one metric share their excepted devices.
      const key =
        isLimit(rule) && earlier?.version === rule.version
          ? `/${rule.scope.metrics.join()}/${rule.limit_for}`
          : rule.id;
      if (!compared.has(key)) {
        compared.add(key);
        for (const device of differenceOf(earlier?.exceptions?.devices, rule.exceptions?.devices))
          this.#devices.add(device);
      }
      const hasSameSites = differenceOf(earlier?.exceptions?.sites, rule.exceptions?.sites).length === 0;
      if (earlier?.version === rule.version && hasSameSites) continue;
      this.#ids.add(rule.id);
      this.#hasAbsenceRule ||= rule.kind === 'absence';
      if (!rule.enabled || !hasTimers(rule)) continue;
      for (const metric of kindOf(rule).inputsOf(rule))
        this.#byMetric.set(metric, [...(this.#byMetric.get(metric) ?? []), rule]);
    }
  }

  mayAffect(device: string, records: readonly RuleStateRecord[], values: readonly HeldValue[]): boolean {
    if (this.#hasAbsenceRule || this.#devices.has(device)) return true;
    if (records.some((record) => this.#ids.has(record.rule) && isBusy(record))) return true;
    return values.some((held) => this.#byMetric.get(held.metric)?.some((rule) => mayBreach(rule, held)));
  }
}

/** The names that only one of the sets has. */
function differenceOf(a: ReadonlySet<string> | undefined, b: ReadonlySet<string> | undefined): readonly string[] {
  if (a === b) return [];
  return [...(a ?? []), ...(b ?? [])].filter((name) => a?.has(name) !== true || b?.has(name) !== true);
}

function isBusy({ state, timerUs }: RuleStateRecord): boolean {
  if (timerUs !== Infinity || state?.raised === true) return true;
  return isCondition(state) && metricsOf(state).some(hasBreachedThreshold);
}
