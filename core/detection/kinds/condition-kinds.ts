import type { AbsenceRule, DeviceRule } from '../rules/rule.ts';
import type { RuleStateUnit } from '../rules/rule-unit.ts';
import type { ConditionKind } from './condition-kind.ts';
import { DEVIATION, type DeviationState } from './deviation.ts';
import { FORMULA, type FormulaState } from './formula.ts';
import { GEOFENCE, type GeofenceState } from './geofence.ts';
import { RATE, type RateState } from './rate.ts';
import { THRESHOLD, type ThresholdState } from './threshold.ts';

export type ConditionRule = Exclude<DeviceRule, AbsenceRule>;

/** Per-device state of the rule kinds whose condition is raised and cleared by readings. */
export type ConditionState = (ThresholdState | FormulaState | RateState | DeviationState | GeofenceState) &
  RuleStateUnit;

type AnyKind = ConditionKind<ConditionRule, ConditionState>;

const KINDS: Readonly<Record<ConditionRule['kind'], AnyKind>> = {
  threshold: THRESHOLD,
  rate: RATE,
  deviation: DEVIATION,
  geofence: GEOFENCE,
  formula: FORMULA,
};

/** The kind of a rule or of a state. Pass it only rules and states of that kind, which the compiler cannot check. */
export const kindOf = ({ kind }: Pick<ConditionRule, 'kind'>): AnyKind => KINDS[kind];

export const measureNamesOf = (rule: ConditionRule): readonly string[] => kindOf(rule).measureNamesOf(rule);
