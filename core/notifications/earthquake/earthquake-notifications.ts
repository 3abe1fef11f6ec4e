/** Decides what to send while an earthquake is active and its estimate changes about once a second. */
import { peakWarnedIntensity, warnedIntensityInZones } from '../../alerts/warned-area.ts';
import { isStrongerThanTold, levelOf, TOLD_LEVEL } from '../../place-warning/decide.ts';
import { MAX_PLACES_IN_MESSAGE, selectPlacesToMention } from '../../places/choose-places.ts';
import type { Place } from '../../places/place.ts';
import { intensityClass } from '../../seismology/intensity.ts';
import type { ShakingEstimate, ShakingEvidence } from '../../seismology/shaking.ts';
import type { RequiredNotification } from '../delivery-plan.ts';
import { isStateUpdate, isDeliverySettled, type Delivery } from '../delivery.ts';
import { alertStateNotification, deliveriesSinceLastAllClear } from '../next-notification.ts';
import { isMoreSevere, alertVersionOrLatest, type TrackedAlertVersion, type TrackedAlert } from '../tracked-alert.ts';

/** Minimum interval between routine estimate updates to a machine receiver. */
const COALESCE_MS = 5000;
/** A magnitude increase of this size extends the warned radius by about a third, so it is sent without coalescing. */
const MAGNITUDE_STEP = 0.3;
/** Minimum interval between a person's updates about named places, which cross classes one after the other. */
const PLACE_UPDATE_INTERVAL_MS = 10_000;
/** A named place that reaches this class (V, moderate) is announced without that delay. */
const URGENT_PLACE_CLASS = 5;

export interface ShakingExposure {
  /** Modified Mercalli intensity class, or `TOLD_LEVEL.unknown` below III. */
  readonly intensity: number;
  /** False if the recipient has no location, or the intensity there is unknown. */
  readonly hasPlace: boolean;
  readonly placeIntensities?: Delivery['placeIntensities'];
}

export const toShakingExposure = (intensity: number, hasPlace: boolean): ShakingExposure => ({
  intensity: levelOf(intensity) ?? TOLD_LEVEL.unknown,
  hasPlace,
});

/** @param zones the recipient's zones; null for none, in which case the peak intensity anywhere applies */
export function shakingExposureOfZones(shaking: ShakingEstimate, zones: readonly string[] | null): ShakingExposure {
  if (zones === null) return toShakingExposure(peakWarnedIntensity(shaking), false);
  return toShakingExposure(warnedIntensityInZones(shaking, zones), shaking.warned_zones !== undefined);
}

const NO_PLACES: readonly Place[] = [];

/** Cache: every route asks for the same estimate in every reconciliation. */
const listedPlaces = new WeakMap<ShakingEvidence, readonly [readonly Place[], Delivery['placeIntensities']]>();

/** The intensity classes of the named places that a message lists; undefined if it lists none. */
export function listedPlaceIntensities(
  evidence: ShakingEvidence,
  named: readonly Place[] = NO_PLACES,
): Delivery['placeIntensities'] {
  const known = listedPlaces.get(evidence);
  if (known?.[0] === named) return known[1];
  const listed = selectPlacesToMention(evidence, { named, towns: [] }, MAX_PLACES_IN_MESSAGE).map(
    ({ id, warnedIntensity }) => [id, intensityClass(warnedIntensity)] as const,
  );
  const intensities = listed.length === 0 ? undefined : Object.fromEntries(listed);
  listedPlaces.set(evidence, [named, intensities]);
  return intensities;
}

/** Each delivery carries the maxima of the earlier ones, so that those can be pruned. */
function mergePlaceIntensities(all: readonly Delivery['placeIntensities'][]): Delivery['placeIntensities'] {
  const ascending = all.flatMap((each) => Object.entries(each ?? {})).sort(([, a], [, b]) => a - b);
  return ascending.length === 0 ? undefined : Object.fromEntries(ascending);
}

/**
 * A person gets the first warning, then one for each higher intensity class. Without a location, a higher severity and a
 * higher class at a listed named place also count.
 *
 * @param firstVersion the version that identifies the first warning
 */
export function nextEarthquakeWarningForPerson(
  alert: TrackedAlert,
  history: readonly Delivery[],
  firstVersion: number,
  { intensity, hasPlace, placeIntensities }: ShakingExposure,
): RequiredNotification | undefined {
  const { latest } = alert;
  const places = Object.entries(placeIntensities ?? {});
  const risesSince = (delivery: Delivery) => {
    const announced = new Map(Object.entries(delivery.placeIntensities ?? {}));
    return places
      .map(([id, to]) => ({ from: announced.get(id) ?? TOLD_LEVEL.unknown, to }))
      .filter(({ from, to }) => isStrongerThanTold(to, from));
  };
  const isHigherLevel = (delivery: Delivery): boolean =>
    isMoreSevere(hasPlace ? { ...latest, severity: delivery.severity } : latest, delivery);
  const isWorseThan = (delivery: Delivery): boolean =>
    isStrongerThanTold(intensity, delivery.intensity) || isHigherLevel(delivery) || risesSince(delivery).length > 0;
  const isUrgentAfter = (delivery: Delivery): boolean =>
    places.length === 0 ||
    isHigherLevel(delivery) ||
    risesSince(delivery).some(({ from, to }) => from < URGENT_PLACE_CLASS && to >= URGENT_PLACE_CLASS);
  const informed = deliveriesSinceLastAllClear(alert, history).filter(isDeliverySettled);
  if (!informed.every(isWorseThan)) return undefined;
  // Receivers may deduplicate by id, so a higher intensity must not reuse a delivery that may have arrived.
  const pending = findPending(
    history,
    (each) => (each.arrived === undefined && each.state === 'waiting') || !isWorseThan(each),
  );
  const version = pending?.version ?? (history.some(isStateUpdate) ? latest.version : firstVersion);
  const snapshot = { ...latest, version };
  const need =
    informed.length === 0
      ? alertStateNotification(snapshot, 'raised', 'raised')
      : alertStateNotification(snapshot, 'updated', 'worsened');
  const lastMs = Math.max(0, ...informed.map(({ doneMs = 0 }) => doneMs));
  return {
    ...need,
    intensity,
    placeIntensities: mergePlaceIntensities([...informed.map((each) => each.placeIntensities), placeIntensities]),
    dueMs: informed.every(isUrgentAfter) ? 0 : lastMs + PLACE_UPDATE_INTERVAL_MS,
  };
}

/** A machine receiver always gets the latest version: immediately for a significant change, otherwise coalesced. */
export function nextEarthquakeUpdateForIntegration(
  alert: TrackedAlert,
  history: readonly Delivery[],
  { intensity }: ShakingExposure,
): RequiredNotification | undefined {
  const { latest } = alert;
  const versionOf = ({ version, sentVersion = version }: Delivery): number => sentVersion;
  const current = deliveriesSinceLastAllClear(alert, history);
  const [last] = current.filter(isDeliverySettled).sort((a, b) => versionOf(b) - versionOf(a));
  if (last !== undefined && versionOf(last) >= latest.version) return undefined;
  // A delivery id must never be sent with two different versions as its body.
  const pending = findPending(history, ({ sentVersion = latest.version }) => sentVersion === latest.version);
  const snapshot = { ...latest, version: pending?.version ?? latest.version };
  if (last === undefined || !current.some(({ arrived }) => arrived === 'yes')) {
    return { ...alertStateNotification(snapshot, 'raised', 'raised'), intensity };
  }
  const isHigher = isMoreSevere(latest, last);
  const isUrgent =
    isHigher ||
    isStrongerThanTold(intensity, last.intensity) ||
    hasSignificantChange(alert, alertVersionOrLatest(alert, versionOf(last)));
  const dueMs = isUrgent ? 0 : (last.doneMs ?? 0) + COALESCE_MS;
  return { ...alertStateNotification(snapshot, 'updated', isHigher ? 'worsened' : 'updated'), intensity, dueMs };
}

/** Whether, since `sent`, an operator acted, the earthquake was located or its magnitude rose significantly. */
function hasSignificantChange({ recent, latest }: TrackedAlert, sent: TrackedAlertVersion): boolean {
  const magnitudeOf = ({ evidence }: TrackedAlertVersion): number => evidence.shaking?.magnitude ?? 0;
  return (
    [...recent, latest].some(({ version, actor }) => version > sent.version && actor !== 'detection') ||
    (sent.evidence.origin === undefined && latest.evidence.origin !== undefined) ||
    Math.round((magnitudeOf(latest) - magnitudeOf(sent)) * 10) / 10 >= MAGNITUDE_STEP
  );
}

/**
 * The pending delivery that will carry the latest version. Replacing it on every version would move it to the back of
 * its queue and restart the fallback timer.
 */
function findPending(history: readonly Delivery[], isReusable: (delivery: Delivery) => boolean): Delivery | undefined {
  const updates = history.filter(isStateUpdate);
  const settledUpTo = Math.max(0, ...updates.filter(isDeliverySettled).map(({ version }) => version));
  return updates.findLast(
    (each) =>
      each.version > settledUpTo &&
      each.state !== 'skipped' &&
      (each.inFlightSinceMs !== undefined || isReusable(each)),
  );
}
