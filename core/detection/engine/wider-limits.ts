import { statusOf } from './cancel-alerts.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import type { RuleStateStore } from './rule-state-store.ts';
import { hasTimers } from '../evaluation/timers.ts';
import { classifyAgainstLimits, ownProperty } from '../state/hysteresis.ts';
import { convertToRuleUnit } from '../rules/rule-unit.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { EndedBreach } from './end-watches.ts';
import type { HeldValue } from '../series/series-store.ts';

/**
 * The rule whose wider limit the series has moved to, if it has. A single limit that already applied, such as one for fire,
 * does not count. Call before new watches have compared the value.
 */
export function findWiderRule(
  store: RuleStateStore,
  target: RuleTargetDevice,
  rules: RuleIndex,
  ended: { readonly rule: DeviceRule; readonly breach: EndedBreach; readonly held: HeldValue },
): DeviceRule | undefined {
  const { metric, side } = ended.breach;
  return rules.rulesFor(metric, target).find((rule) => {
    if (rule.kind !== 'threshold' || !hasTimers(rule) || statusOf(rule, target) !== statusOf(ended.rule, target))
      return false;
    const value = convertToRuleUnit(rule, { ...ended.held, device: target.device })?.value;
    if (value === undefined || classifyAgainstLimits(rule, value) === 'beyond') return false;
    const state = store.find(rule.id, target.device)?.state;
    const isNew = state?.kind !== rule.kind || ownProperty(state.metrics, metric) === undefined;
    return rule.or_below !== undefined || (isNew && (rule.when === side || rule.when === 'beyond'));
  });
}
