import type { DeviationState } from './deviation.ts';
import type { FormulaState } from './formula.ts';
import type { GeofenceState } from './geofence.ts';
import type { RateState } from './rate.ts';
import type { RuleStateUnit } from '../rules/rule-unit.ts';
import type { ThresholdState } from './threshold.ts';

/** Per-device state of the rule kinds whose condition is raised and cleared by readings. */
export type ConditionState = (ThresholdState | FormulaState | RateState | DeviationState | GeofenceState) &
  RuleStateUnit;
