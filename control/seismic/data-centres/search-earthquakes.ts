import { SEARCH_RADIUS_KM, type DataCentre, type PastEpicentres } from '../../../contracts/api/data-centres.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { readEventText, type ListedEarthquake } from '../../../core/seismic-formats/read-event-text.ts';
import { intensityProfileOf } from '../../../core/seismology/intensity.ts';
import type { FdsnQueryOptions } from '../../../platform/fdsn/fdsn-client.ts';
import { boxesAround } from '../../../platform/fdsn/find-stations.ts';
import { toPoint } from '../../alerting/alerts/wire.ts';
import type { DataCentreClients } from './data-centre-clients.ts';
import { interactiveQueryOptions, timeoutAsFailure } from './interactive-query.ts';

const CATALOGUE_QUERY = { format: 'text', minmagnitude: 4, starttime: '2010-01-01T00:00:00' };
const MAX_BYTES = 20e6;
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
  const problems: string[] = [];
  for (const centre of centres.filter(({ catalogue }) => catalogue)) {
    const read = await readCatalogue(clients, centre, place, options);
    problems.push(...read.problems.map((problem) => `${centre.name}: ${problem}.`));
    const items = chooseEpicentres(read.earthquakes, place);
    if (items.length > 0) return { items, problems };
  }
  return { items: [], problems };
}

async function readCatalogue(
  clients: DataCentreClients,
  { url }: DataCentre,
  place: Position,
  options: Omit<FdsnQueryOptions, 'maxBytes'> & { readonly signal: AbortSignal },
) {
  let earthquakes: readonly ListedEarthquake[] = [];
  const problems: string[] = [];
  for (const box of boxesAround(place, SEARCH_RADIUS_KM)) {
    const reply = await clients
      .of(url)
      .query('event', { ...CATALOGUE_QUERY, ...box }, { ...options, maxBytes: MAX_BYTES })
      .catch(timeoutAsFailure(options.signal));
    const read = reply.ok ? readEventText(reply.value.toString()) : reply;
    if (!read.ok) {
      problems.push(reply.ok ? `the catalogue ${read.error}` : read.error);
      continue;
    }
    earthquakes = earthquakes.concat(read.value.earthquakes);
  }
  return { earthquakes, problems };
}

function chooseEpicentres(earthquakes: readonly ListedEarthquake[], place: Position): PastEpicentres['items'] {
  const ranked = earthquakes
    .map((each) => ({ ...each, awayM: distanceM(place, each.origin) }))
    .filter(({ awayM }) => awayM <= SEARCH_RADIUS_KM * 1000)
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
