import type { PublicStatusPage, SensorArea } from '../../../contracts/api/public.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { toPosition } from './earthquakes.ts';

/**
 * What the sensors can do for a place. `sparse`: too few work near it, but others can warn it of large earthquakes.
 * `distant`: likewise, and it has none of its own. `offlineHere`: those that could warn it are lost, and others work.
 * `partial`: the page has no place, and a named one is `offlineHere`.
 */
export type Coverage =
  | 'working'
  | 'partial'
  | 'sparse'
  | 'distant'
  | 'offlineHere'
  | 'offline'
  | 'undetected'
  | 'uncovered';

const NEAR_M = 150_000;
/** Sensors at this distance still warn of damaging earthquakes, as the coast warns Mexico City. */
const REGION_M = 350_000;
/** No earthquake is felt beyond this. */
const FELT_M = 1_500_000;
/** The listed towns lie around the sensors, and few earthquakes are detected further from them. */
const NEAR_TOWNS_M = 300_000;

/** A page without a place is near everything. */
const nearestM = (positions: readonly Position[], place: Position | undefined): number =>
  Math.min(...positions.map((position) => distanceM(place ?? position, position)));

const countStations = (areas: readonly SensorArea[]): number => areas.reduce((sum, { stations }) => sum + stations, 0);

export function decideCoverage(page: PublicStatusPage, place: Position | undefined): Coverage {
  const areas = page.sensor_areas ?? [];
  if (areas.length === 0) return guessFromTowns(page, place);
  const installedM = nearestM(areas, place);
  if (installedM > FELT_M) return 'uncovered';
  const live = areas.filter(({ state }) => state !== 'offline');
  if (live.length === 0) return countStations(areas) === 0 ? 'offline' : 'undetected';
  const working = live.filter(({ state }) => state === 'working');
  if (place === undefined) return hasLostNamedPlace(page) ? 'partial' : 'working';
  if (nearestM(working, place) <= NEAR_M) return 'working';
  if (nearestM(live, place) > Math.max(REGION_M, installedM + NEAR_M)) return 'offlineHere';
  return installedM <= NEAR_M ? 'sparse' : 'distant';
}

const hasLostNamedPlace = (page: PublicStatusPage): boolean =>
  page.places.some(
    ({ named, position }) => named === true && decideCoverage(page, toPosition(position)) === 'offlineHere',
  );

/** For a server that lists no areas. */
function guessFromTowns({ places }: PublicStatusPage, place: Position | undefined): Coverage {
  const towns = places.map(({ position }) => toPosition(position));
  const awayM = towns.length === 0 ? 0 : nearestM(towns, place);
  if (awayM > FELT_M) return 'uncovered';
  return awayM > NEAR_TOWNS_M ? 'distant' : 'working';
}

/** The live stations of the areas near the place, and those that can complete their quorums. */
export function countSensors(page: PublicStatusPage, place: Position | undefined): number | null {
  const areas = page.sensor_areas ?? [];
  if (areas.length === 0) return page.stations_online;
  return countStations(areas.filter((area) => nearestM([area], place) <= 2 * NEAR_M));
}
