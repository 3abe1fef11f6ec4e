/**
 * A geofence rule tests whether the positions that a device reports are inside or outside a zone. See hysteresis.ts for
 * the state machine. A position that is not newer than the previous one is ignored.
 */
import type { Position } from '../../geo/position.ts';
import { areaContainsPoint, type ZoneArea } from '../../geo/zone-area.ts';
import { isNewerReading, advanceHysteresis, type HysteresisState, type HysteresisLimits } from '../state/hysteresis.ts';
import { POSITION_METRIC, type ConditionEvaluation, type NumericReading } from '../state/reading-evaluation.ts';
import type { GeofenceRule } from '../rules/rule.ts';
import type { ConditionKind } from './condition-kind.ts';

export interface GeofenceState extends HysteresisState {
  readonly kind: 'geofence';
}

const NAMES = [POSITION_METRIC];

export const GEOFENCE: ConditionKind<GeofenceRule, GeofenceState> = {
  initialState: (raised) => ({ kind: 'geofence', raised, metrics: {} }),
  inputsOf: () => NAMES,
  measureNamesOf: () => NAMES,
  limitsOf: geofenceLimits,
  evaluate: (rule, before, reading, { areaOf }) => evaluateGeofence(rule, before, reading, areaOf(rule.zone)),
  measureHeld: (rule, { position }, areaOf) => geofenceMeasureOf(rule, position, areaOf(rule.zone)),
  evidenceOf: ({ zone }) => ({ zone }),
};

/** @param area geometry of the rule's zone; positions are ignored while it is unknown */
export function evaluateGeofence(
  rule: GeofenceRule,
  before: GeofenceState,
  reading: NumericReading,
  area: ZoneArea | undefined,
): ConditionEvaluation<GeofenceState> {
  const { device, timeUs, position } = reading;
  const value = geofenceMeasureOf(rule, position, area);
  if (value === undefined || position === undefined || !isNewerReading(before, reading)) return { state: before };
  const measure = { metric: POSITION_METRIC, timeUs, value };
  const state: GeofenceState = { kind: 'geofence', ...advanceHysteresis(geofenceLimits(rule), before, measure, NAMES) };
  const readings = (): readonly NumericReading[] => [
    { device, metric: 'lat', timeUs, value: position.lat },
    { device, metric: 'lon', timeUs, value: position.lon },
  ];
  return { state, measured: { measure, names: NAMES, readings } };
}

/** A matching position measures 1, and any other 0. */
function geofenceMeasureOf(
  { when }: GeofenceRule,
  position: Position | undefined,
  area: ZoneArea | undefined,
): number | undefined {
  if (area === undefined || position === undefined) return undefined;
  return Number(areaContainsPoint(area, position) === (when === 'inside'));
}

/** Maps a geofence onto the hysteresis limits. */
export function geofenceLimits({ duration_s, clear_after_s }: GeofenceRule): HysteresisLimits {
  return { when: 'above', limit: 0.5, clear_limit: 0.5, duration_s, clear_after_s };
}
