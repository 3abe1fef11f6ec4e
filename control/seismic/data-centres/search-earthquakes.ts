import type { DataCentre, PastEpicentres } from '../../../contracts/api/data-centres.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { ListedEarthquake } from '../../../core/seismic-formats/read-event-text.ts';
import { toPoint } from '../../alerting/alerts/wire.ts';
import { queryEvents } from '../track-record/catalogue-service.ts';
import type { DataCentreClients } from './data-centre-clients.ts';
import { interactiveQueryOptions, timeoutAsFailure } from './interactive-query.ts';
import { listEarthquakesAround } from './list-earthquakes.ts';

const MAX_EPICENTRES = 10;
/** Keeps the aftershocks of one earthquake from filling the list. */
const MIN_SPACING_M = 10_000;

/** The epicentres of the earthquakes that should have shaken a place most. */
export async function searchEpicentres(
  clients: DataCentreClients,
  centres: readonly DataCentre[],
  place: Position,
): Promise<PastEpicentres> {
  const options = interactiveQueryOptions();
  const { earthquakes = [], problems } = await listEarthquakesAround(place, centres, (url, query) =>
    queryEvents(clients.of(url), query, options).catch(timeoutAsFailure(options.signal)),
  );
  const items = spacedApart(earthquakes).map(({ id, origin, magnitude, region }) => ({
    id,
    time: new Date(origin.time_us / 1000).toISOString(),
    magnitude,
    region,
    position: toPoint(origin),
    distance_km: Math.round(distanceM(place, origin) / 100) / 10,
  }));
  return { items, problems };
}

function spacedApart(earthquakes: readonly ListedEarthquake[]): readonly ListedEarthquake[] {
  const chosen: ListedEarthquake[] = [];
  for (const each of earthquakes) {
    if (chosen.length === MAX_EPICENTRES) break;
    if (chosen.every(({ origin }) => distanceM(origin, each.origin) >= MIN_SPACING_M)) chosen.push(each);
  }
  return chosen;
}
