import type { WarnedPlace } from '../../../contracts/api/alerts.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import { toWarnedPlace } from '../../../contracts/api/warned-places.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { selectPlacesToMention } from '../../../core/places/choose-places.ts';
import { MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { maxIntensityInArea } from '../../../core/seismology/shaking.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { toShakingEvidence } from '../../components/earthquake.ts';

/** The resident's selection: a town from the list, or a point on the map. */
export interface AreaSelection {
  readonly townId?: string;
  readonly spot?: Position;
  readonly radiusKm: number;
}

export interface SubscriptionArea {
  readonly position: Position;
  readonly name: string;
  /** Undefined if the centre is not in a town. */
  readonly townId: string | undefined;
  readonly radiusKm: number;
}

/** A point within this distance of a town's centre counts as being in that town. */
const IN_TOWN_KM = 6;

/**
 * Resolves a selection to a named area; undefined if there are no towns.
 * @param nameOf names a point by its distance from the nearest town
 */
export function toSubscriptionArea(
  { townId, spot, radiusKm }: AreaSelection,
  towns: readonly Place[],
  nameOf: (km: number, town: string) => string,
): SubscriptionArea | undefined {
  const chosen = towns.find(({ id }) => id === townId) ?? towns[0];
  if (chosen === undefined) return undefined;
  if (spot === undefined) {
    return { position: pointToPosition(chosen.position), name: chosen.name, townId: chosen.id, radiusKm };
  }
  const kmTo = ({ position }: Place): number => distanceM(pointToPosition(position), spot) / 1000;
  const nearest = towns.reduce((best, town) => (kmTo(town) < kmTo(best) ? town : best));
  const km = Math.round(kmTo(nearest));
  return km < IN_TOWN_KM
    ? { position: spot, name: nearest.name, townId: nearest.id, radiusKm }
    : { position: spot, name: nameOf(km, nearest.name), townId: undefined, radiusKm };
}

/** The alert's warned places, preceded by the resident's own place even if that is not warned. */
export function warnedPlacesForSubscriber(
  alert: PublicAlert,
  own: SubscriptionArea | undefined,
): readonly WarnedPlace[] {
  const places = alert.places ?? [];
  if (own === undefined) return places;
  const place = { id: own.townId ?? 'own', name: own.name, position: own.position };
  const first = selectPlacesToMention(toShakingEvidence(alert), { own: place, named: [], towns: [] }, 1).map(
    toWarnedPlace,
  );
  return [...first, ...places.filter(({ id }) => id !== place.id)];
}

/**
 * Counts the alerts that warned any part of the area or, given a minimum intensity, expected it at the centre. False
 * alarms and alerts without a shaking estimate are excluded.
 */
export function countAlertsForArea(
  alerts: readonly PublicAlert[],
  { position, radiusKm }: SubscriptionArea,
  minIntensity?: number,
): number {
  const radiusM = minIntensity === undefined ? radiusKm * 1000 : 0;
  const awayM = (centre: Position): number => Math.max(0, distanceM(centre, position) - radiusM);
  return alerts.filter(
    ({ state, shaking }) =>
      state !== 'cancelled' &&
      maxIntensityInArea(shaking?.warned ?? [], awayM) >= (minIntensity ?? MIN_WARNING_INTENSITY),
  ).length;
}

/** Sorts named places first, in the operator's order, then towns alphabetically. */
export function sortPlacesForMenu(places: readonly Place[], locale: string): readonly Place[] {
  const { compare } = new Intl.Collator(locale);
  const towns = places.filter(({ named }) => named !== true).sort((a, b) => compare(a.name, b.name));
  return [...places.filter(({ named }) => named === true), ...towns];
}
