import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { WarnedPlace } from '../../../contracts/api/alerts.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import { toPublicEarthquakeView, withoutZones } from '../../../core/alerts/public-view.ts';
import { assess, atPoint } from '../../../core/place-warning/assess.ts';
import { earthquakeOfTransition } from '../../../core/place-warning/earthquake.ts';
import type { Place } from '../../../core/places/place.ts';
import { isForResidents, isPublicDrill, type PublicPageMode } from '../../../core/residents/audience.ts';
import { intensityClassRadiusM } from '../../../core/seismology/shaking.ts';
import { toApiQuorumSummary, toApiSeismicWave } from '../../alerting/alerts/quorum-summary.ts';
import { toIsoTimestamp } from '../../alerting/alerts/wire.ts';
import { toApiNearbyPlace, toApiShaking } from '../../alerting/places/alert-places.ts';

const STRONG_INTENSITY = 6;

/**
 * The public view of an earthquake, plus what the public page and subscriber emails need: the nearest town, wave
 * speeds, station aggregates and the cancellation reason. Does no I/O.
 *
 * @param rule the rule's definition, possibly written by another release
 * @param raisedMs when the first version was published
 */
export function toPublicAlert(
  transition: Transition,
  rule: unknown,
  named: readonly Place[],
  raisedMs = transition.decided_us / 1000,
): PublicAlert {
  const view = toPublicEarthquakeView(transition);
  const state = view.kind === 'cleared' || view.kind === 'cancelled' ? view.kind : 'active';
  const { places, ...estimate } = toApiShaking(view.evidence, named);
  const earthquake = { ...earthquakeOfTransition(view), raisedMs };
  const markIfLate = (place: WarnedPlace): WarnedPlace => {
    const [lon, lat] = place.position.coordinates;
    return assess(earthquake, atPoint({ lat, lon })).isLate ? { ...place, warned_late: true } : place;
  };
  return {
    id: view.alert_id,
    version: view.version,
    state,
    severity: view.severity,
    status: view.status,
    headline: view.headline,
    began_at: toIsoTimestamp((view.evidence.origin?.time_us ?? view.at_us) / 1000),
    raised_at: toIsoTimestamp(raisedMs),
    updated_at: toIsoTimestamp(view.decided_us / 1000),
    ...(view.end_cause && { end_cause: view.end_cause }),
    ended_at: state === 'active' ? null : toIsoTimestamp(view.decided_us / 1000),
    near: view.position && toApiNearbyPlace(view.evidence, view.position, named),
    ...estimate,
    ...(places && { places: places.map(markIfLate) }),
    wave: toApiSeismicWave(view.rule, rule, view.evidence),
    // No device is visible, which rounds the time: an exact one would reveal a distance from the epicentre.
    agreement: toApiQuorumSummary(rule, transition.evidence, () => false),
    strong_within_km: strongWithinKm(transition),
    reason: state === 'cancelled' ? (transition.note ?? null) : null,
  };
}

export type ResidentAlert = PublicAlert & { readonly drill: boolean };

/** An earthquake for the public page; undefined if it is private in this mode. */
export function toResidentAlert(
  mode: PublicPageMode,
  ...[transition, ...rest]: Parameters<typeof toPublicAlert>
): ResidentAlert | undefined {
  if (!isForResidents(mode, transition)) return undefined;
  const alert = toPublicAlert(mode === 'on' ? transition : withoutZones(transition), ...rest);
  return { ...alert, drill: isPublicDrill(transition) };
}

function strongWithinKm({ evidence: { shaking } }: Transition): number {
  const radiusM = shaking?.source && intensityClassRadiusM(shaking.source, STRONG_INTENSITY);
  return Math.round((radiusM ?? 0) / 1000);
}
