import type { ReadingSkipReason } from '../../sensor-health/skipped-readings.ts';
import { DEVIATION_METRIC_KEY } from '../kinds/deviation.ts';
import { ownProperty } from '../state/hysteresis.ts';
import { convertToRuleUnit } from '../rules/rule-unit.ts';
import type { ConditionRule } from '../kinds/condition-kinds.ts';
import type { NumericReading } from '../state/reading-evaluation.ts';
import type { ConditionRuleState } from '../kinds/rule-state.ts';

/** Whether a deviation rule discarded an incomplete sample in favour of a newer one. */
export function hasDroppedSample(before: ConditionRuleState, after: ConditionRuleState): boolean {
  if (before.kind !== 'deviation' || after.kind !== 'deviation' || before.gathered === undefined) return false;
  return (
    after.gathered !== undefined && after.gathered.timeUs > before.gathered.timeUs && after.baseline === before.baseline
  );
}

/** Why a reading left a rule's state unchanged. Undefined if the rule did not need the reading. */
export function skipReasonOf(
  rule: ConditionRule,
  state: ConditionRuleState,
  reading: NumericReading,
): ReadingSkipReason | undefined {
  if (convertToRuleUnit(rule, reading) === undefined) return 'wrong_unit';
  const { metric, timeUs } = reading;
  const newestUs =
    ownProperty(state.metrics, state.kind === 'deviation' ? DEVIATION_METRIC_KEY : metric)?.newestUs ?? -Infinity;
  const isWaiting = state.waiting?.some((each) => each.metric === metric && each.timeUs === timeUs) === true;
  if (timeUs === newestUs || isWaiting) return 'same_time';
  return timeUs < Math.max(newestUs, (state.watermarkUs ?? -Infinity) + 1) ? 'out_of_order' : undefined;
}
