import type { SkipReason } from '../../sensor-health/skipped-readings.ts';
import { DEVIATION_MEASURE } from '../kinds/deviation.ts';
import { ownProperty } from '../kinds/hysteresis.ts';
import { inRuleUnit } from '../rules/rule-unit.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { NumericReading } from './reading-evaluation.ts';
import type { RuleState } from './state.ts';

/** Whether a deviation rule discarded an incomplete sample in favour of a newer one. */
export function hasDroppedSample(before: RuleState, after: RuleState): boolean {
  if (before.kind !== 'deviation' || after.kind !== 'deviation' || before.gathered === undefined) return false;
  return (
    after.gathered !== undefined && after.gathered.timeUs > before.gathered.timeUs && after.baseline === before.baseline
  );
}

/** Why a reading left a rule's state unchanged. Undefined if the rule did not need the reading. */
export function skipReasonOf(rule: DeviceRule, state: RuleState, reading: NumericReading): SkipReason | undefined {
  if (state.kind === 'absence') return undefined;
  if (inRuleUnit(rule, reading) === undefined) return 'wrong_unit';
  const { metric, timeUs } = reading;
  const newestUs =
    ownProperty(state.metrics, state.kind === 'deviation' ? DEVIATION_MEASURE : metric)?.newestUs ?? -Infinity;
  const isWaiting = state.waiting?.some((each) => each.metric === metric && each.timeUs === timeUs) === true;
  if (timeUs === newestUs || isWaiting) return 'same_time';
  return timeUs < Math.max(newestUs, (state.watermarkUs ?? -Infinity) + 1) ? 'out_of_order' : undefined;
}
