import type { NewSubscription } from '../../../contracts/operations/subscriptions.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { Place } from '../../../core/places/place.ts';
import { findNearestTown } from '../../alerting/places/gazetteer.ts';

const IN_TOWN_KM = 6;

/**
 * Names a subscription's area after the nearest named place or town. Anyone can subscribe any address, so emails must
 * not contain user-supplied text.
 */
export function nameSubscriptionArea(
  position: Position,
  named: readonly Place[],
  language: NewSubscription['language'],
): string {
  const awayM = (place: Place): number => distanceM(position, place.position);
  const town = findNearestTown(position);
  const [nearest] = [
    ...named.filter((place) => town !== undefined || awayM(place) < IN_TOWN_KM * 1000),
    ...(town ? [town] : []),
  ].sort((a, b) => awayM(a) - awayM(b));
  if (nearest === undefined) return `${position.lat.toFixed(2)}, ${position.lon.toFixed(2)}`;
  const km = Math.round(awayM(nearest) / 1000);
  if (km < IN_TOWN_KM) return nearest.name;
  return { en: `a place ${km} km from ${nearest.name}`, es: `un lugar a ${km} km de ${nearest.name}` }[language];
}
