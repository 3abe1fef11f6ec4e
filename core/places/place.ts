import type { Position } from '../geo/position.ts';

export interface Place {
  readonly id: string;
  readonly name: string;
  readonly position: Position;
}

/** A place that an operator has named. */
export interface NamedPlace extends Place {
  /** The zones that contain it. */
  readonly zones: readonly string[];
}

/** @param zones of the reader; null for all zones, and for the public */
export function visiblePlaces(places: readonly NamedPlace[], zones: readonly string[] | null): readonly NamedPlace[] {
  return zones === null ? places : places.filter((place) => place.zones.some((zone) => zones.includes(zone)));
}
