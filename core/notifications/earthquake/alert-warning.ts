/** Adapts tracked alerts, zones and subscriptions to `core/place-warning`. */
import { warnedIntensityInZones } from '../../alerts/warned-area.ts';
import { distanceM, type Position } from '../../geo/position.ts';
import type { ZoneOutline } from '../../geo/zone-outline.ts';
import { assess, type WarnedArea } from '../../place-warning/assess.ts';
import { earthquakeOfTransition, type Earthquake } from '../../place-warning/earthquake.ts';
import { MIN_WARNING_INTENSITY } from '../../seismology/intensity.ts';
import { toAlertChange, type TrackedAlert, type TrackedAlertVersion } from '../tracked-alert.ts';

/** @param sWaveMS the rule's speed, for an alert without an estimate of shaking */
export const earthquakeOfTracked = (alert: TrackedAlert, snapshot = alert.latest, sWaveMS?: number): Earthquake => ({
  ...earthquakeOfTransition(toAlertChange(alert, snapshot)),
  raisedMs: alert.raisedMs,
  sWaveMS,
});

/** Whether the alert itself shows that it is an earthquake, without its rule. */
export const carriesWarning = ({ latest: { evidence } }: TrackedAlert): boolean =>
  (evidence.shaking ?? evidence.warning_history) !== undefined;

/** Those of a recipient's zones that the earthquake affects, from the highest intensity to the lowest. */
export function selectRecipientZones(
  { zones, evidence: { shaking } }: TrackedAlertVersion,
  own: readonly string[] | null,
): readonly string[] {
  if (own === null || shaking === undefined) return [];
  return own
    .map((id) => ({ id, intensity: warnedIntensityInZones(shaking, [id]) }))
    .filter(({ id, intensity }) => intensity >= MIN_WARNING_INTENSITY || zones.includes(id))
    .sort((a, b) => b.intensity - a.intensity)
    .map(({ id }) => id);
}

/** Undefined, which stands for the whole warned area, if there is no zone or a shape is unknown. */
export function inZones(outlines: readonly (ZoneOutline | undefined)[]): WarnedArea | undefined {
  if (outlines.length === 0 || !outlines.every((each) => each !== undefined)) return undefined;
  return {
    nearestM: (from) => Math.min(...outlines.map((each) => each.distanceM(from))),
    farthestM: (from) => Math.max(...outlines.map((each) => each.reachM(from))),
  };
}

export const inDisc = (centre: Position, radiusM: number): WarnedArea => ({
  nearestM: (from) => Math.max(0, distanceM(from, centre) - radiusM),
  farthestM: (from) => distanceM(from, centre) + radiusM,
});

/** Until when some zones, or any warned place, may be shaking, in Unix milliseconds. */
export const warningEndsMs = (alert: TrackedAlert, outlines: Parameters<typeof inZones>[0] = []): number =>
  assess(earthquakeOfTracked(alert), inZones(outlines)).endsMs;
