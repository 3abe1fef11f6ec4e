import type { Alert } from '../../../contracts/api/alerts.ts';
import { MAX_WARNED_PLACES, toWarnedPlace } from '../../../contracts/api/warned-places.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import {
  CITY_PEOPLE,
  selectPlacesToMention,
  earthquakeTitleAnchor,
  type PlaceWithShaking,
} from '../../../core/places/choose-places.ts';
import { isSameTown, type Place } from '../../../core/places/place.ts';
import { MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { intensityClassRadiusM, type ShakingEvidence } from '../../../core/seismology/shaking.ts';
import { findNearestTown, findTownsAround } from './gazetteer.ts';

/** Within this distance an earthquake is titled after a named place, even if a town is closer. */
const NAMED_TITLE_M = 30_000;
/** Cities this close to an earthquake take precedence over larger ones farther away. */
const NEARBY_CITY_M = 60_000;

/** Runs `selectPlacesToMention` with the gazetteer's towns: the one nearest to the earthquake, nearby cities, then the largest. */
export function findWarnedPlaces(
  evidence: ShakingEvidence,
  places: { readonly own?: Place | undefined; readonly named: readonly Place[] },
  limit: number,
): readonly PlaceWithShaking[] {
  const { shaking } = evidence;
  const centre = shaking && earthquakeTitleAnchor(shaking);
  if (shaking === undefined) return [];
  if (centre === undefined) return selectPlacesToMention(evidence, { ...places, towns: [] }, limit);
  const reachM = shaking.warned.map(
    (area) => distanceM(centre, area) + (intensityClassRadiusM(area, MIN_WARNING_INTENSITY) ?? 0),
  );
  const nearest = findNearestTown(centre);
  const cities = findTownsAround([centre], NEARBY_CITY_M).filter(({ people }) => people >= CITY_PEOPLE);
  const towns = [...(nearest ? [nearest] : []), ...cities, ...findTownsAround([centre], Math.max(0, ...reachM))];
  return selectPlacesToMention(evidence, { ...places, towns }, limit);
}

/** An alert's `warning_history` in the API and, with an estimate of shaking, its `shaking` and `places`. */
export function toApiShaking(
  evidence: ShakingEvidence,
  named: readonly Place[],
): Pick<Alert, 'shaking' | 'warning_history' | 'places'> {
  const history = evidence.warning_history && { warning_history: evidence.warning_history };
  if (evidence.shaking === undefined) return history ?? {};
  const { warned_zones: _otherZones, ...shaking } = evidence.shaking;
  return { shaking, ...history, places: findWarnedPlaces(evidence, { named }, MAX_WARNED_PLACES).map(toWarnedPlace) };
}

/**
 * The place in an alert's title, and its distance from the alert's current position. An earthquake keeps its place while
 * the epicentre is revised.
 */
export function toApiNearbyPlace(
  { origin, shaking }: ShakingEvidence,
  position: Position,
  named: readonly Place[],
): Alert['near'] {
  const isLocatedEvent = origin !== undefined || shaking !== undefined;
  const place = findPlaceForAlertTitle(
    (shaking && earthquakeTitleAnchor(shaking)) ?? position,
    isLocatedEvent ? named : [],
  );
  return place === undefined ? null : { name: place.name, distance_m: Math.round(distanceM(position, place.position)) };
}

export function findPlaceForAlertTitle(position: Position, named: readonly Place[]): Place | undefined {
  const awayM = (place: Place): number => distanceM(position, place.position);
  const town = findNearestTown(position);
  const [nearest] = named.toSorted((a, b) => awayM(a) - awayM(b));
  if (nearest !== undefined && awayM(nearest) <= Math.max(NAMED_TITLE_M, town ? awayM(town) : 0)) return nearest;
  return town && (named.find((place) => isSameTown(place, town)) ?? town);
}
