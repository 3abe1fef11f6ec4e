/** A limit on consumption needs the meter's past readings. They outlast a change of the limit, and follow a deletion. */
import { withoutVoided } from '../../records/meter-total.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { inRuleUnit } from '../evaluation/change-unit.ts';
import type { RateSample } from '../kinds/rate-samples.ts';
import { initialRuleState, isSameRuleState, stateOfKind, type RuleState } from '../kinds/rule-state.ts';
import { isConsumptionRule } from '../rules/rule-kinds.ts';
import type { HeldValue } from '../series/series-store.ts';
import { ownProperty } from '../state/hysteresis.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';

/** Call before the states of replaced limits are reset, and before deleted values are forgotten. */
export function continueMeters(
  tracker: RuleStateTracker,
  values: readonly HeldValue[],
  target: RuleTargetDevice,
  rules: RuleIndex,
): void {
  const { device, voided = [] } = target;
  for (const held of values) {
    const { metric } = held;
    for (const rule of rules.rulesFor(metric, target).filter(isConsumptionRule)) {
      const record = tracker.store.getOrCreate(rule.id, device);
      const before = stateOfKind(rule, record.state ?? initialRuleState(rule, record.isRaisedWithoutState));
      if (before.kind !== 'rate') continue;
      const states = [before, ...tracker.store.recordsOf(device).map(({ state }) => state)];
      const known = samplesIn(rule.unit, states, held);
      const ranges = voided.filter((range) => range.metric === metric);
      const samples = withoutVoided(known, ranges);
      if (samples === ownProperty(before.samples, metric) && before.unit === rule.unit) continue;
      const last = samples.at(-1);
      const converted = inRuleUnit(rule, before, held.unit);
      const state = {
        ...converted,
        metrics: { [metric]: { newestUs: held.timeUs }, ...converted.metrics },
        samples: { [metric]: samples },
        newest: last && { [metric]: last },
      };
      if (!isSameRuleState(state, before)) tracker.save(record, rule, state);
    }
  }
}

/** The counter's samples in the first state that has some, or else its held value. */
function samplesIn(unit: string | undefined, states: readonly (RuleState | undefined)[], held: HeldValue) {
  const inUnit = (samples: readonly RateSample[], from = held.unit, to = unit ?? held.unit): readonly RateSample[] => {
    if (from === undefined || from === to) return samples;
    const scale = converterBetween(from, to ?? from)?.scale;
    return scale ? samples.map(([atUs, value, us = 0, fallen = 0]) => [atUs, scale(value), us, scale(fallen)]) : [];
  };
  for (const state of states) {
    if (state?.kind !== 'rate') continue;
    const samples = ownProperty(state.samples, held.metric) ?? [];
    // Only a counter's samples have totals.
    if (samples[0]?.[3] !== undefined) return inUnit(samples, state.unit);
  }
  return inUnit([[held.timeUs, held.value, 0, 0]]);
}
