import type { PublicAlert, PublicStatusPage } from '../../../contracts/api/public.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { OfficialEarthquake } from '../../../core/track-record/entry.ts';
import { toPosition } from './earthquakes.ts';

export const isFeltAt = (official: OfficialEarthquake, at: Position): boolean =>
  distanceM(official, at) <= official.felt_km * 1000;

/** Whether an earlier alert was for the same earthquake, as during a long rupture. */
export const isSecondAlert = (
  { official, raised_at: raisedAt = '' }: PublicAlert,
  all: readonly PublicAlert[],
): boolean =>
  official !== undefined && all.some((each) => each.official?.id === official.id && (each.raised_at ?? '') < raisedAt);

/** The earthquakes without an alert that were probably felt at the place, or else in a listed town. Newest first. */
export function selectUnwarned(page: PublicStatusPage | undefined, place: Position | undefined): OfficialEarthquake[] {
  const places = place ? [place] : (page?.places.map(({ position }) => toPosition(position)) ?? []);
  return (page?.unwarned ?? [])
    .filter((official) => places.some((at) => isFeltAt(official, at)))
    .sort((a, b) => b.time.localeCompare(a.time));
}
