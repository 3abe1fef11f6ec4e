import type { DeviationState } from './deviation.ts';
import type { GeofenceState } from './geofence.ts';
import type { RateState } from './rate.ts';
import type { Meant } from '../rules/rule-unit.ts';
import type { ThresholdState } from './threshold.ts';

/** What a rule remembers of one device whose condition comes and goes with readings. */
export type HoldingState = (ThresholdState | RateState | DeviationState | GeofenceState) & Meant;
