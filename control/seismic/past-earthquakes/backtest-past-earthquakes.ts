/** What public stations alone would have told a place in the earthquakes that shook it most. */
import { SEARCH_RADIUS_KM } from '../../../contracts/api/data-centres.ts';
import type { PastEarthquake, PastEarthquakes } from '../../../contracts/api/past-earthquakes.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { successResult } from '../../../core/result.ts';
import type { EventListing, ListedEarthquake } from '../../../core/seismic-formats/read-event-text.ts';
import { describeUnusableEntries } from '../../../core/seismic-formats/unusable-entry.ts';
import { ASSUMED_TRAVEL_S } from '../../../core/seismology/feed-delay.ts';
import { intensityProfileOf } from '../../../core/seismology/intensity.ts';
import { boxesAround } from '../../../platform/fdsn/find-stations.ts';
import { isoTime } from '../../alerting/backtest/summarise-earthquakes.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { mergeListings, queryEvents, typeFilterOf } from '../track-record/catalogue-service.ts';
import { downloadEarthquake, fdsnTime, SLOWEST_ARCHIVE_MS, type Download } from './download-earthquake.ts';
import { distanceKm, replayEarthquake } from './replay-earthquake.ts';

const CATALOGUE_QUERY = { minmagnitude: 4, starttime: '2010-01-01T00:00:00' };
/** Archives receive their data with a delay. */
const SETTLED_MS = 3_600_000;

/** Returns undefined if interrupted. */
export async function backtestPastEarthquakes(
  download: Download,
  reportProgress: (share: number) => Promise<void>,
  { count = 5, feedDelay = ASSUMED_TRAVEL_S } = {},
): Promise<Outcome<PastEarthquakes> | undefined> {
  const { place, centres, signal } = download;
  if (!centres.some(({ catalogue }) => catalogue) || !centres.some(({ stations }) => stations)) {
    return errorOutcome('no-provider', 'choose data centres first: one with earthquakes, and one with stations');
  }
  const problems: string[] = [];
  const earthquakes: PastEarthquake[] = [];
  const found = await findEarthquakes(download, problems).catch((error: unknown) => void problems.push(String(error)));
  const chosen = found?.slice(0, count) ?? [];
  for (const [index, { origin, isDepthAssumed, ...listed }] of chosen.entries()) {
    const advance = (share: number) => reportProgress((index + share / 2) / chosen.length);
    const time = isoTime(origin.time_us);
    const report = (problem: string) => problems.push(`${time}: ${problem}`);
    if (isDepthAssumed) report(`the catalogue gives no depth, so ${origin.depth_m / 1000} km is assumed.`);
    let result;
    try {
      const recording = await downloadEarthquake(download, origin, report, advance);
      const onProgress = (share: number) => advance(1 + share);
      const options = { feedDelayS: feedDelay, interrupt: signal, onProgress };
      result = recording && (await replayEarthquake(recording, origin, place, options));
    } catch (error) {
      report((error as Error).message);
    }
    if (signal.aborted) break;
    const archivedMs = origin.time_us / 1000 + SLOWEST_ARCHIVE_MS;
    const hasData = result !== undefined && result.outcome !== 'no-data';
    if (!hasData && Date.now() < archivedMs) report(explainArchiveLag(archivedMs));
    earthquakes.push({
      ...listed,
      time,
      origin: { lat: origin.lat, lon: origin.lon, depth_m: origin.depth_m },
      distance_km: distanceKm(place, origin),
      stations: [],
      outcome: 'no-data',
      ...result,
    });
  }
  if (signal.aborted) return undefined;
  if (found === undefined)
    return errorOutcome('provider-unavailable', `no catalogue could be read. ${problems.join(' ')}`);
  return successResult({ kind: 'past-earthquakes', earthquakes, feed_delay_s: feedDelay, problems });
}

function explainArchiveLag(archivedMs: number): string {
  const day = new Date(archivedMs).toISOString().slice(0, 10);
  return `this earthquake may be too recent for the archives: some, such as GeoNet's, lag by seven days. Try again after ${day}.`;
}

/** Uses the first catalogue that lists any, strongest expected shaking first. Undefined if none could be read. */
async function findEarthquakes({ place, centres, clients, signal }: Download, problems: string[]) {
  const query = { ...CATALOGUE_QUERY, endtime: fdsnTime((Date.now() - SETTLED_MS) * 1000) };
  const isNear = (position: Position): boolean => distanceKm(place, position) <= SEARCH_RADIUS_KM;
  let found: ListedEarthquake[] | undefined;
  for (const { name, url, catalogue } of centres) {
    if (!catalogue || found?.length) continue;
    const listings: EventListing[] = [];
    for (const box of boxesAround(place, SEARCH_RADIUS_KM)) {
      const reply = await queryEvents(clients.of(url), { ...query, ...box, ...typeFilterOf(url) }, { signal });
      if (reply.ok) listings.push(reply.value);
      else problems.push(`${name}: ${reply.error}.`);
    }
    if (listings.length === 0) continue;
    const { earthquakes, unusable } = mergeListings(listings);
    found = earthquakes.filter(({ origin }) => isNear(origin));
    const leftOut = unusable.filter(({ position }) => position === undefined || isNear(position));
    if (leftOut.length > 0) problems.push(`${name}: ${describeUnusableEntries(leftOut)}.`);
  }
  const shaking = ({ magnitude, origin }: ListedEarthquake): number =>
    intensityProfileOf(magnitude, origin.depth_m)(distanceM(place, origin));
  return found?.sort((a, b) => shaking(b) - shaking(a));
}
