/** A sensor that sends only changes does not repeat its value when its limits change, so a rule starts from the last one. */
import { DAY_US } from '../../time/units.ts';
import { advanceHysteresis, ownProperty } from '../kinds/hysteresis.ts';
import { convertToRuleUnit, ruleUnitOf } from '../rules/rule-unit.ts';
import type { DeviceRule, ThresholdRule } from '../rules/rule.ts';
import type { NumericReading } from './reading-evaluation.ts';
import type { RuleState } from './state.ts';
import { hasTimers } from './timers.ts';

export const startsFromHeldValue = (rule: DeviceRule): rule is ThresholdRule =>
  rule.kind === 'threshold' && rule.enabled && rule.lateness_s === 0 && hasTimers(rule);

/**
 * Starts the rule's duration at `nowUs` if the metric's last reading is beyond a limit, and at most a day old. Undefined
 * if nothing changes.
 *
 * @param arrivedUs when the reading arrived, by the log's clock like `nowUs`
 */
export function stateFromHeldValue(
  rule: ThresholdRule,
  state: RuleState,
  last: NumericReading,
  arrivedUs: number,
  nowUs: number,
): RuleState | undefined {
  const { metric, timeUs } = last;
  const value = convertToRuleUnit(rule, last)?.value;
  if (state.kind !== 'threshold' || state.raised || value === undefined || nowUs - arrivedUs > DAY_US) return undefined;
  const unit = ruleUnitOf(rule);
  const metrics = state.unit === unit ? state.metrics : {};
  const { newestUs = timeUs, beyondSinceUs } = ownProperty(metrics, metric) ?? {};
  if (beyondSinceUs !== undefined) return undefined;
  const measure = { metric, value, timeUs: timeUs + Math.max(0, Math.round(nowUs - arrivedUs)) };
  // The timer raises the alert, also for a rule without a duration.
  const pending = advanceHysteresis({ ...rule, duration_s: Infinity }, { raised: false, metrics }, measure, [metric]);
  const started = ownProperty(pending.metrics, metric);
  if (started?.beyondSinceUs === undefined) return undefined;
  const lasting = { timeUs, countsUs: arrivedUs, value };
  return { ...state, unit, metrics: { ...metrics, [metric]: { ...started, newestUs, lasting } } };
}
