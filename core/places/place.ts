import type { Position } from '../geo/position.ts';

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
