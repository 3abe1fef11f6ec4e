import type { DataCentre, PublicStations } from '../../../contracts/api/data-centres.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { assumedFeedDelayS } from '../../../core/seismology/feed-delay.ts';
import { listPublicStations, spreadOut, type PublicStation } from '../../../platform/fdsn/find-stations.ts';
import type { DataCentreClients } from './data-centre-clients.ts';
import { describeProblem } from './describe-problem.ts';
import { interactiveQueryOptions, timeoutAsFailure } from './interactive-query.ts';

const MAX_STATIONS = 100;
const MAX_NAMED_CONFLICTS = 3;

/** Asks all data centres at once. The first that lists a station names it. */
export async function searchStations(
  clients: DataCentreClients,
  centres: readonly DataCentre[],
  { position, radiusKm }: { readonly position: Position; readonly radiusKm: number },
  measuredDelaysS: ReadonlyMap<string, number>,
): Promise<PublicStations> {
  const search = { position, radiusKm, atUs: Date.now() * 1000 };
  const options = interactiveQueryOptions();
  const answers = await Promise.all(
    centres
      .filter(({ stations }) => stations)
      .map(async (centre) => {
        const found = await listPublicStations(clients.of(centre.url), search, options).catch(
          timeoutAsFailure(options.signal),
        );
        return { centre, found };
      }),
  );
  const problems: string[] = [];
  const stations = new Map<string, PublicStation & { readonly centre: string; readonly awayM: number }>();
  for (const { centre, found } of answers) {
    const listed = found.ok ? found.value : { stations: [], problems: [found.error] };
    const notes = [...listed.problems, ...describeConflicts(listed.stations)];
    problems.push(...notes.map((note) => describeProblem(centre.name, note)));
    for (const station of listed.stations.filter(({ conflict }) => conflict === undefined)) {
      const awayM = distanceM(position, station.position);
      if (!stations.has(station.id)) stations.set(station.id, { ...station, centre: centre.url, awayM });
    }
  }
  const nearest = [...stations.values()].sort((a, b) => a.awayM - b.awayM);
  const items = spreadOut(nearest, position, MAX_STATIONS).map(
    ({ id, position: { lat, lon }, main, centre, awayM }) => ({
      id,
      position: { type: 'Point' as const, coordinates: [lon, lat] as [number, number] },
      distance_km: Math.round(awayM / 100) / 10,
      quantity: main.quantity,
      rate_hz: main.rateHz,
      delay_s: Math.round(10 * (measuredDelaysS.get(id) ?? assumedFeedDelayS(main.rateHz))) / 10,
      delay_measured: measuredDelaysS.has(id),
      centre,
    }),
  );
  return { items, total: stations.size, problems };
}

/** Names the nearest stations that are left out. */
function describeConflicts(stations: readonly PublicStation[]): string[] {
  const left = stations.filter(({ conflict }) => conflict !== undefined);
  const named = left.slice(0, MAX_NAMED_CONFLICTS).map(({ id, conflict }) => `${id} is left out, because ${conflict}`);
  const more = left.length - named.length;
  return more === 0 ? named : [...named, `more distant stations that are left out for such reasons: ${more}`];
}
