import { SEARCH_RADIUS_KM, type DataCentre } from '../../../contracts/api/data-centres.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { Result } from '../../../core/result.ts';
import type { EventListing, ListedEarthquake } from '../../../core/seismic-formats/read-event-text.ts';
import { describeUnusableEntries } from '../../../core/seismic-formats/unusable-entry.ts';
import { intensityProfileOf } from '../../../core/seismology/intensity.ts';
import { boxesAround } from '../../../platform/fdsn/find-stations.ts';
import { mergeListings, typeFilterOf, type EventQuery } from '../track-record/catalogue-service.ts';
import { describeProblem } from './describe-problem.ts';

const CATALOGUE_QUERY = { minmagnitude: 4, starttime: '2010-01-01T00:00:00' };

interface ListedAround {
  /** Strongest expected shaking first. Undefined if no catalogue could be read. */
  readonly earthquakes: readonly ListedEarthquake[] | undefined;
  readonly problems: string[];
}

/** Queries the catalogues in order, and returns the first non-empty list of earthquakes around the place. */
export async function listEarthquakesAround(
  place: Position,
  centres: readonly DataCentre[],
  send: (url: string, query: EventQuery) => Promise<Result<EventListing, string>>,
): Promise<ListedAround> {
  const isNear = (position: Position): boolean => distanceM(place, position) <= SEARCH_RADIUS_KM * 1000;
  const problems: string[] = [];
  let found: ListedEarthquake[] | undefined;
  for (const { name, url } of centres.filter(({ catalogue }) => catalogue)) {
    const listings: EventListing[] = [];
    for (const box of boxesAround(place, SEARCH_RADIUS_KM)) {
      const reply = await send(url, { ...CATALOGUE_QUERY, ...box, ...typeFilterOf(url) });
      if (reply.ok) listings.push(reply.value);
      else problems.push(describeProblem(name, reply.error));
    }
    if (listings.length === 0) continue;
    const { earthquakes, unusable } = mergeListings(listings);
    const leftOut = unusable.filter(({ position }) => position === undefined || isNear(position));
    if (leftOut.length > 0) problems.push(`${name}: ${describeUnusableEntries(leftOut)}.`);
    found = earthquakes.filter(({ origin }) => isNear(origin));
    if (found.length > 0) break;
  }
  return { earthquakes: found && byShakingAt(place, found), problems };
}

function byShakingAt(place: Position, earthquakes: readonly ListedEarthquake[]): ListedEarthquake[] {
  const intensityOf = ({ magnitude, origin }: ListedEarthquake): number =>
    intensityProfileOf(magnitude, origin.depth_m)(distanceM(place, origin));
  return earthquakes
    .map((earthquake) => ({ earthquake, intensity: intensityOf(earthquake) }))
    .sort((a, b) => b.intensity - a.intensity)
    .map(({ earthquake }) => earthquake);
}
