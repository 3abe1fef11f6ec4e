import { SEARCH_RADIUS_KM, type DataCentre, type PastEpicentres } from '../../../contracts/api/data-centres.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { EventListing, ListedEarthquake } from '../../../core/seismic-formats/read-event-text.ts';
import { describeUnusableEntries } from '../../../core/seismic-formats/unusable-entry.ts';
import { intensityProfileOf } from '../../../core/seismology/intensity.ts';
import { boxesAround } from '../../../platform/fdsn/find-stations.ts';
import { toPoint } from '../../alerting/alerts/wire.ts';
import { mergeListings, queryEvents, typeFilterOf } from '../track-record/catalogue-service.ts';
import type { DataCentreClients } from './data-centre-clients.ts';
import { interactiveQueryOptions, timeoutAsFailure } from './interactive-query.ts';

const CATALOGUE_QUERY = { minmagnitude: 4, starttime: '2010-01-01T00:00:00' };
const MAX_EPICENTRES = 10;
/** Keeps the aftershocks of one earthquake from filling the list. */
const MIN_SPACING_M = 10_000;

/** The epicentres of the earthquakes that should have shaken a place most, from the first catalogue that lists any. */
export async function searchEpicentres(
  clients: DataCentreClients,
  centres: readonly DataCentre[],
  place: Position,
): Promise<PastEpicentres> {
  const options = interactiveQueryOptions();
  const isNear = (position: Position): boolean => distanceM(place, position) <= SEARCH_RADIUS_KM * 1000;
  const problems: string[] = [];
  for (const { name, url } of centres.filter(({ catalogue }) => catalogue)) {
    const listings: EventListing[] = [];
    for (const box of boxesAround(place, SEARCH_RADIUS_KM)) {
      const query = { ...CATALOGUE_QUERY, ...box, ...typeFilterOf(url) };
      const reply = await queryEvents(clients.of(url), query, options).catch(timeoutAsFailure(options.signal));
      if (reply.ok) listings.push(reply.value);
      else problems.push(`${name}: ${reply.error}.`);
    }
    const { earthquakes, unusable } = mergeListings(listings);
    const leftOut = unusable.filter(({ position }) => position === undefined || isNear(position));
    if (leftOut.length > 0) problems.push(`${name}: ${describeUnusableEntries(leftOut)}.`);
    const near = earthquakes.filter(({ origin }) => isNear(origin));
    if (near.length > 0) return { items: chooseEpicentres(near, place), problems };
  }
  return { items: [], problems };
}

function chooseEpicentres(earthquakes: readonly ListedEarthquake[], place: Position): PastEpicentres['items'] {
  const ranked = earthquakes
    .map((each) => ({ ...each, awayM: distanceM(place, each.origin) }))
    .map((each) => ({ ...each, intensity: intensityProfileOf(each.magnitude, each.origin.depth_m)(each.awayM) }))
    .sort((a, b) => b.intensity - a.intensity);
  const chosen: typeof ranked = [];
  for (const each of ranked) {
    if (chosen.length === MAX_EPICENTRES) break;
    if (chosen.every(({ origin }) => distanceM(origin, each.origin) >= MIN_SPACING_M)) chosen.push(each);
  }
  return chosen.map(({ id, origin, magnitude, region, awayM }) => ({
    id,
    time: new Date(origin.time_us / 1000).toISOString(),
    magnitude,
    region,
    position: toPoint(origin),
    distance_km: Math.round(awayM / 100) / 10,
  }));
}
