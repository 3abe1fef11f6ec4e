import { sideOf } from '../../alerts/limit-side.ts';
import { addOffset, offsetAt } from '../../records/calibration.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { classifyAgainstLimits } from '../state/hysteresis.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import type { RuleTargetDevice } from './rule-index.ts';

/** A recovery is the calibration's doing if its reading would not have ended the alert with the offset of the peak. */
export function withCalibrationAsReason(
  rule: DeviceRule,
  { calibrations = [], metrics }: RuleTargetDevice,
  transition: RuleTransition,
): RuleTransition {
  const { peak, readings } = transition.evidence;
  const reading = readings.at(-1);
  if (rule.kind !== 'threshold' || transition.endReason !== 'recovered' || !peak || !reading) return transition;
  const own = calibrations.filter(({ metric }) => metric === reading.metric);
  const change = offsetAt(own, reading.time_us / 1000) - offsetAt(own, peak.time_us / 1000);
  const converter = converterBetween(metrics?.get(reading.metric) ?? '', rule.unit ?? '');
  const uncorrected = addOffset(reading.value, -(converter?.scale(change) ?? change));
  const isStillBreached =
    classifyAgainstLimits(rule, uncorrected) !== 'within' &&
    sideOf(rule, uncorrected).side === sideOf(rule, peak.value).side;
  return change !== 0 && isStillBreached ? { ...transition, endReason: 'calibrated' } : transition;
}
