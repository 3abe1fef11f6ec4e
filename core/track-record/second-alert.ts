/** Tells a second alert for one earthquake from the alert of a smaller shock in its waves. */
import { distanceM } from '../geo/position.ts';
import type { ListedEarthquake } from '../seismic-formats/read-event-text.ts';
import { ruptureLengthM } from '../seismology/source.ts';
import { shakingExcess, USUAL_EXCESS } from './explain-shaking.ts';
import type { RaisedAlert } from './raised-alert.ts';

/** Ruptures that jump between faults advance at about half the usual speed. */
const SLOW_RUPTURE_M_S = 1500;
/** The largest aftershock is typically this much smaller than its main shock (Båth's law). */
const AFTERSHOCK_DEFICIT = 1.2;
/** Aftershocks lie along the rupture. This allows for the error of an epicentre that was found in a coda. */
const AFTERSHOCK_MARGIN_M = 50_000;

/** 8 s at M6, 33 s at M7, and two minutes at M8. */
export const longestRuptureS = (magnitude: number): number => ruptureLengthM(magnitude) / SLOW_RUPTURE_M_S;

export const isMuchSmaller = (estimate: number | null | undefined, magnitude: number): boolean =>
  (estimate ?? Infinity) <= magnitude - AFTERSHOCK_DEFICIT;

/** Whether shaking alone raised the alert, without onsets that point to a source of its own. */
export function wasRaisedUnlocated({
  earthquake: { origin, warning_history: history, raisedMs },
}: RaisedAlert): boolean {
  const first = history?.origins[0];
  return first === undefined ? origin === undefined : Math.floor(first.at_us / 1000) > raisedMs;
}

export function isSmallerShock(alert: RaisedAlert, event: ListedEarthquake): boolean {
  const { origin, shaking } = alert.earthquake;
  if (wasRaisedUnlocated(alert) || !isMuchSmaller(shaking?.magnitude, event.magnitude)) return false;
  const zoneM = ruptureLengthM(event.magnitude) + AFTERSHOCK_MARGIN_M;
  const isAftershock = [origin, alert.votes[0]?.position].some((at) => at && distanceM(at, event.origin) <= zoneM);
  // Farther away, the earthquake's own S wave can pass for a small local shock.
  return isAftershock || shakingExcess(alert, event, 'highest') > USUAL_EXCESS;
}
