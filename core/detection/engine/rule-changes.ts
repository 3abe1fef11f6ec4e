import type { RuleIndex } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import { kindOf } from '../kinds/condition-kinds.ts';
import { isCondition } from '../kinds/rule-state.ts';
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
  readonly #byMetric = new Map<string, RuleWithTimers[]>();
  #hasAbsenceRule = false;

  add(before: RuleIndex, after: RuleIndex): void {
    for (const { id } of before.deviceRules) if (after.find(id) === undefined) this.#ids.add(id);
    for (const rule of after.deviceRules) {
      if (before.find(rule.id)?.version === rule.version) continue;
      this.#ids.add(rule.id);
      this.#hasAbsenceRule ||= rule.kind === 'absence';
      if (!rule.enabled || !hasTimers(rule)) continue;
      for (const metric of kindOf(rule).inputsOf(rule))
        this.#byMetric.set(metric, [...(this.#byMetric.get(metric) ?? []), rule]);
    }
  }

  mayAffect(records: readonly RuleStateRecord[], values: readonly HeldValue[]): boolean {
    if (this.#hasAbsenceRule) return true;
    if (records.some((record) => this.#ids.has(record.rule) && isBusy(record))) return true;
    return values.some((held) => this.#byMetric.get(held.metric)?.some((rule) => mayBreach(rule, held)));
  }
}

function isBusy({ state, timerUs }: RuleStateRecord): boolean {
  if (timerUs !== Infinity || state?.raised === true) return true;
  return isCondition(state) && metricsOf(state).some(hasBreachedThreshold);
}
