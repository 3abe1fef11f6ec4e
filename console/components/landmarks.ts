import type { Place } from '../../contracts/api/zones-and-rules.ts';
import { distanceM } from '../../core/geo/position.ts';
import { isSameTown } from '../../core/places/place.ts';
import { pointToPosition } from './arrivals.ts';

/** Minimum distance between labelled towns; a closer town is omitted in favour of the larger one. */
const MIN_SPACING_M = 80_000;
const MAX_TOWNS = 12;

/**
 * Selects the places to label on a map: all named places, then the largest towns that are far enough apart.
 * @param places in API order (largest first)
 */
export function selectLandmarks(places: readonly Place[], minSpacingM = MIN_SPACING_M): readonly Place[] {
  const own = places.filter(({ named }) => named === true);
  const towns: Place[] = [];
  for (const place of places.filter(({ named }) => named !== true)) {
    if (towns.length === MAX_TOWNS) break;
    const position = pointToPosition(place.position);
    if (own.some((each) => isSameTown({ ...each, position: pointToPosition(each.position) }, { ...place, position })))
      continue;
    if (towns.every((other) => distanceM(pointToPosition(other.position), position) >= minSpacingM)) towns.push(place);
  }
  return [...own, ...towns];
}
