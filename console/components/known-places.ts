import type { Place } from '../../contracts/api/zones-and-rules.ts';
import { distanceM } from '../../core/geo/position.ts';
import { positionOf } from './arrivals.ts';

/** Nearer to a larger place a place is a part of it, for whoever looks at a whole region. */
const APART_M = 80_000;
const MOST = 12;

/** All named places, then the largest towns that are well apart. @param places in the order of the API */
export function knownPlaces(places: readonly Place[]): readonly Place[] {
  const towns: Place[] = [];
  for (const place of places.filter(({ named }) => named !== true)) {
    if (towns.length === MOST) break;
    const position = positionOf(place.position);
    if (towns.every((other) => distanceM(positionOf(other.position), position) >= APART_M)) towns.push(place);
  }
  return [...places.filter(({ named }) => named === true), ...towns];
}
