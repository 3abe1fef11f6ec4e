/**
 * Metrics are stored in primary SenML units, but a rule may have its own unit. Readings are converted before
 * evaluation, so that limits, state and evidence are all in the rule's unit.
 */
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { NumericReading, RuleTransition, TriggerStrength } from '../state/reading-evaluation.ts';
import type { DeviceRule } from './rule.ts';

/** The unit of the values in a rule's state; undefined if they are in the metric's unit. */
export interface RuleStateUnit {
  readonly unit?: string | undefined;
}

/** The unit that a rule converts its readings to. */
export function ruleUnitOf(rule: DeviceRule): string | undefined {
  switch (rule.kind) {
    case 'threshold':
    case 'rate':
    case 'deviation':
      return rule.unit;
    // A formula converts each input by itself, and its `unit` is a label.
    case 'formula':
    case 'absence':
    case 'geofence':
      return undefined;
  }
}

/** @param unit the unit in which a metric is stored, or null for none */
export function canConvertToRuleUnit(rule: DeviceRule, unit: string | null): boolean {
  const ruleUnit = ruleUnitOf(rule);
  return ruleUnit === undefined || unit === null || converterBetween(unit, ruleUnit) !== undefined;
}

/**
 * Converts a reading to the rule's unit. Undefined if the units are incompatible. A reading without a unit is assumed
 * to be in the rule's.
 */
export function convertToRuleUnit(rule: DeviceRule, reading: NumericReading): NumericReading | undefined {
  const unit = ruleUnitOf(rule);
  if (unit === undefined || reading.unit === undefined || reading.unit === unit) return reading;
  const converter = converterBetween(reading.unit, unit);
  return converter && { ...reading, value: converter.convert(reading.value) };
}

/**
 * A trigger's peak in the metric's unit, which is common to all trigger rules of a quorum.
 *
 * @param given the reading as the device sent it
 */
export function triggerStrengthOf(
  rule: DeviceRule,
  given: NumericReading,
  { burst, evidence }: RuleTransition,
): TriggerStrength | undefined {
  if (rule.emits !== 'trigger' || given.position !== undefined) return undefined;
  const { unit } = given;
  const unitField = { ...(unit !== undefined && { unit }) };
  if (rule.kind === 'threshold') return { peak: Math.abs(given.value), ...unitField };
  const peak = burst?.peak ?? Math.abs(evidence.measure ?? 0);
  const toMetricUnit = unit === undefined ? undefined : converterBetween(ruleUnitOf(rule) ?? unit, unit);
  return { peak: toMetricUnit?.scale(peak) ?? peak, ...unitField, isChange: true };
}
