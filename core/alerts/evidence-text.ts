import { isRuleKind, type RuleKind } from '../detection/rules/rule-kinds.ts';
import type { Evidence } from './alert.ts';

/** Unit suffix by rule kind. Undefined if the measure is not in the unit of the readings. */
const UNIT_SUFFIXES: Readonly<Record<RuleKind, string | undefined>> = {
  threshold: '',
  rate: ' per s',
  deviation: undefined,
  absence: undefined,
  geofence: undefined,
  formula: undefined,
  quorum: undefined,
};

export function appendMeasureUnit(value: string, ruleKind: string, { unit }: Pick<Evidence, 'unit'>): string {
  const suffix = isRuleKind(ruleKind) ? UNIT_SUFFIXES[ruleKind] : undefined;
  return unit === undefined || suffix === undefined ? value : `${value} ${unit}${suffix}`;
}

export function appendReadingUnit(value: string, { unit }: Pick<Evidence, 'unit'>): string {
  return unit === undefined ? value : `${value} ${unit}`;
}
