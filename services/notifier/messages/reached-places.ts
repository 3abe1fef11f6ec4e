import type { Alert } from '../../../contracts/api/alerts.ts';
import { findTownsAround } from '../../../control/places/gazetteer.ts';
import { namePlace } from '../../../control/subscribers/name-place.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { strongShakingMs } from '../../../core/notifications/strong-shaking.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import type { Language } from './texts.ts';

export interface ReachedPlace {
  readonly name: string;
  /** Unix milliseconds. */
  readonly atMs: number;
}

/** Bounds the search if a faulty reading inflates the estimated area. */
const MAX_RADIUS_M = 400_000;
const MAX_TOWNS = 4;

/** A subscriber's own location, then the largest towns in the area of strong shaking in order of arrival. */
export function findReachedPlaces(
  wave: NonNullable<Alert['wave']>,
  strongWithinM: number,
  home: Position | undefined,
  language: Language,
): readonly ReachedPlace[] {
  const [lon, lat] = wave.origin.coordinates;
  const front = { origin: { lat, lon }, depthM: wave.depth_m, atMs: Date.parse(wave.at), slowMS: wave.slow_m_s };
  const homeName = home && namePlace(home, language);
  const towns = findTownsAround([front.origin], Math.min(strongWithinM, MAX_RADIUS_M))
    .filter(({ name }) => name !== homeName)
    .slice(0, MAX_TOWNS)
    .map(({ name, position }) => ({ name, atMs: strongShakingMs(front, position) }))
    .sort((a, b) => a.atMs - b.atMs);
  if (home === undefined || homeName === undefined) return towns;
  const { yourLocation, weaker } = ALERT_TEXTS[language];
  // A subscription matches by radius, so the subscriber's own location can be outside the area of strong shaking.
  const name = distanceM(front.origin, home) <= strongWithinM ? homeName : weaker(homeName);
  return [{ name: yourLocation(name), atMs: strongShakingMs(front, home) }, ...towns];
}
