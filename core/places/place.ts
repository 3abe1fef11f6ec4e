import { distanceM, type Position } from '../geo/position.ts';

export interface Place {
  readonly id: string;
  readonly name: string;
  readonly position: Position;
}

export interface NamedPlace extends Place {
  /** Ids of the zones that contain the place. */
  readonly zones: readonly string[];
}

/** @param zones the reader's zones; null for global users and the public */
export function filterPlacesByZones(
  places: readonly NamedPlace[],
  zones: readonly string[] | null,
): readonly NamedPlace[] {
  return zones === null ? places : places.filter((place) => place.zones.some((zone) => zones.includes(zone)));
}

/** How far from a town's centre a place that is named after it may lie. */
const SAME_TOWN_M = 30_000;

/** A name's words without accents, case or punctuation, between spaces. */
export const normalisePlaceName = (name: string): string =>
  ` ${name
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()} `;

/** Whether a place is the town under its full or a shorter name, such as Acapulco for Acapulco de Juárez. */
export const isSameTown = (place: Place, town: Place): boolean =>
  distanceM(place.position, town.position) < SAME_TOWN_M &&
  normalisePlaceName(town.name).startsWith(normalisePlaceName(place.name));

/** The operator's name for a town, if a named place stands for it. */
export const localNameOfTown = (town: Place, named: readonly Place[]): string =>
  (named.find((place) => isSameTown(place, town)) ?? town).name;
