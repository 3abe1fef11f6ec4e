/**
 * Rules are meant in a unit of their own, and metrics are stored in primary SenML units: a reading is converted where it meets a
 * rule, so that limits, states and evidence are all in the rule's unit.
 */
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { NumericReading, RuleTransition, TriggerStrength } from '../engine/reading-evaluation.ts';
import type { DeviceRule } from './rule.ts';

/** In which unit values are that a rule remembers; undefined for those of the metrics. */
export interface Meant {
  readonly unit?: string | undefined;
}

export function unitOf(rule: DeviceRule): string | undefined {
  return 'unit' in rule ? rule.unit : undefined;
}

/** Undefined when the metric measures something else. One without a unit is taken for what the rule says. */
export function inUnitOf(rule: DeviceRule, reading: NumericReading): NumericReading | undefined {
  const unit = unitOf(rule);
  if (unit === undefined || reading.unit === undefined || reading.unit === unit) return reading;
  const converter = converterBetween(reading.unit, unit);
  return converter && { ...reading, value: converter.convert(reading.value) };
}

/**
 * How strong it is in the unit of the metric, which the rules that emit triggers for one quorum have in common.
 *
 * @param given as the device sent it
 */
export function strengthOf(
  rule: DeviceRule,
  given: NumericReading,
  { burst, evidence }: RuleTransition,
): TriggerStrength | undefined {
  if (rule.emits !== 'trigger' || given.position !== undefined) return undefined;
  const { unit } = given;
  const told = { ...(unit !== undefined && { unit }) };
  if (rule.kind === 'threshold') return { peak: Math.abs(given.value), ...told };
  const peak = burst?.peak ?? Math.abs(evidence.measure ?? 0);
  const back = unit === undefined ? undefined : converterBetween(unitOf(rule) ?? unit, unit);
  return { peak: back?.scale(peak) ?? peak, ...told, isChange: true };
}
