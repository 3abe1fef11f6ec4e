/** What public stations alone would have told a place in the earthquakes that shook it most. */
import type { PastEarthquake, PastEarthquakes } from '../../../contracts/api/past-earthquakes.ts';
import { successResult } from '../../../core/result.ts';
import { ASSUMED_TRAVEL_S } from '../../../core/seismology/feed-delay.ts';
import { isoTime } from '../../alerting/backtest/summarise-earthquakes.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { listEarthquakesAround } from '../data-centres/list-earthquakes.ts';
import { queryEvents } from '../track-record/catalogue-service.ts';
import { downloadEarthquake, fdsnTime, SLOWEST_ARCHIVE_MS, type Download } from './download-earthquake.ts';
import { distanceKm, replayEarthquake } from './replay-earthquake.ts';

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

async function findEarthquakes({ place, centres, clients, signal }: Download, problems: string[]) {
  const endtime = fdsnTime((Date.now() - SETTLED_MS) * 1000);
  const listed = await listEarthquakesAround(place, centres, (url, query) =>
    queryEvents(clients.of(url), { ...query, endtime }, { signal }),
  );
  problems.push(...listed.problems);
  return listed.earthquakes;
}
