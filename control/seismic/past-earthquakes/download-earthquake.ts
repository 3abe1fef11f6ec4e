/** Fills an earthquake's folder with one subfolder for each station. A subfolder appears only when it is complete. */
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SEARCH_RADIUS_KM, type DataCentre } from '../../../contracts/api/data-centres.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { Origin } from '../../../core/seismology/arrival.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import type { Result } from '../../../core/result.ts';
import type { FdsnClient } from '../../../platform/fdsn/fdsn-client.ts';
import { listPublicStations, type PublicStation } from '../../../platform/fdsn/find-stations.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { ConflictFailure, openSeismicRecording } from '../../../platform/seismic-files/open-recording.ts';
import { parseStationXml } from '../../../platform/seismic-files/station-xml.ts';
import type { DataCentreClients } from '../data-centres/data-centre-clients.ts';
import { openCachedFolder } from './download-cache.ts';

export interface Download {
  readonly place: Position;
  readonly centres: readonly DataCentre[];
  readonly clients: DataCentreClients;
  readonly cache: string;
  readonly signal: AbortSignal;
}

/** Many listed stations have no waveforms, so more are asked than are used. */
const STATIONS = { used: 10, asked: 30, failedInARow: 5 };
const WAVEFORMS = { file: 'waveforms.mseed', maxBytes: 2e6 };
const METADATA = { file: 'station.xml', maxBytes: 500e3 };
/** Maximum delay before waveforms reach an archive. GeoNet's lags by seven days, and is updated daily. */
export const SLOWEST_ARCHIVE_MS = 8 * DAY_MS;

export const fdsnTime = (us: number): string => new Date(us / 1000).toISOString().slice(0, 19);

/** Returns undefined if no station has data. A later call retries what failed. */
export async function downloadEarthquake(
  { place, centres, clients, cache, signal }: Download,
  origin: Origin,
  report: (problem: string) => void,
  onProgress: (share: number) => Promise<void>,
) {
  const atUs = origin.time_us;
  // Until a minute after the S wave has reached the place.
  const period = { fromUs: atUs - 60e6, toUs: atUs + (60 + distanceM(origin, place) / 3500) * 1e6 };
  const folder = await openCachedFolder(cache, fdsnTime(atUs), [place.lat, place.lon, centres]);
  const marker = join(folder, '.complete');
  let isComplete = atUs / 1000 < Date.now() - SLOWEST_ARCHIVE_MS;

  /** Marks the download incomplete, so that a later call fetches the metadata again in case it was corrected. */
  function reportConflict(note: string): void {
    report(note);
    isComplete = false;
  }

  /** Returns a problem of the data centre, if any. A conflict in the metadata is the station's own, and is reported here. */
  async function fetchStation({ id, used }: PublicStation, url: string): Promise<string | undefined> {
    const [network = '', station = '', location] = used[0]?.id.split('.') ?? [];
    const channel = used.map((each) => each.id.slice(-3)).join();
    const query = {
      network,
      station,
      location: location || '--',
      channel,
      starttime: fdsnTime(period.fromUs),
      endtime: fdsnTime(period.toUs),
    };
    const part = await mkdtemp(join(folder, '.part-'));
    try {
      const client = clients.of(url);
      const waveforms = await client.query('dataselect', query, { maxBytes: WAVEFORMS.maxBytes, signal });
      if (!waveforms.ok) return waveforms.error;
      if (waveforms.value.length === 0) return undefined;
      const metadata = await fetchMetadata(client, query, signal);
      if (!metadata.ok) return metadata.error;
      await writeFile(join(part, WAVEFORMS.file), waveforms.value);
      await writeFile(join(part, METADATA.file), metadata.value);
      if (openSeismicRecording(part, period).stations.some((each) => each.id !== id)) return 'another station was sent';
      if (!existsSync(join(folder, id))) await rename(part, join(folder, id));
      return undefined;
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      if (error instanceof ConflictFailure) {
        for (const conflict of error.conflicts) reportConflict(conflict.replaceAll(`${part}/`, ''));
        return undefined;
      }
      // Only the cause: the advice that follows is for a user's own files.
      return error.message
        .replaceAll(`${part}/`, '')
        .replace(part, 'it')
        .split(/\. [A-Z]/)[0];
    } finally {
      await rm(part, { recursive: true, force: true });
    }
  }

  const listed = [];
  for (const { name, url, stations } of existsSync(marker) ? [] : centres) {
    if (!stations) continue;
    const found = await listPublicStations(
      clients.of(url),
      { position: place, radiusKm: SEARCH_RADIUS_KM, atUs },
      { signal },
    );
    const centre = { url, failed: 0 };
    const problems = found.ok ? found.value.problems : [found.error];
    if (found.ok) listed.push(...found.value.stations.map((station) => ({ ...station, centre })));
    for (const problem of problems) report(`${name}: ${problem}.`);
    isComplete &&= problems.length === 0;
  }
  const used = new Set<string>();
  for (let asked = 0; asked < STATIONS.asked && used.size < STATIONS.used; asked += 1) {
    // Stations near the epicentre warn first, and those near the place measure its shaking.
    const target = asked % 3 === 0 ? place : origin;
    const station = listed.sort((a, b) => distanceM(target, a.position) - distanceM(target, b.position)).shift();
    if (station === undefined) break;
    const { id, centre, conflict, avoidedConflict } = station;
    if (avoidedConflict !== undefined) report(`${id} uses another sensor, because ${avoidedConflict}.`);
    if (conflict !== undefined) reportConflict(`Skipped ${id}: ${conflict}.`);
    else if (!existsSync(join(folder, id)) && centre.failed < STATIONS.failedInARow) {
      const problem = await fetchStation(station, centre.url);
      if (problem) report(`${id}: ${problem}.`);
      centre.failed = problem ? centre.failed + 1 : 0;
      isComplete &&= !problem;
    }
    if (existsSync(join(folder, id))) used.add(id);
    await onProgress(used.size / STATIONS.used);
  }
  if (isComplete) await writeFile(marker, '');
  if ((await readdir(folder)).every((name) => name.startsWith('.'))) return undefined;
  try {
    const recording = openSeismicRecording(folder, period);
    for (const conflict of recording.conflicts) report(conflict);
    return recording;
  } catch (error) {
    // An earlier release may have saved these stations.
    if (!(error instanceof ConflictFailure)) throw error;
    for (const conflict of error.conflicts) report(conflict);
    return undefined;
  }
}

/** Services differ in whether `level=channel` includes the sensitivity. `level=response` does, but is many times larger. */
async function fetchMetadata(
  client: FdsnClient,
  query: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<Result<Buffer, string>> {
  const options = { maxBytes: METADATA.maxBytes, signal };
  const reply = await client.query('station', { ...query, level: 'channel' }, options);
  if (!reply.ok || reply.value.length === 0) return reply;
  const lacksSensitivity = parseStationXml(reply.value, METADATA.file).some(
    ({ sensitivity }) => sensitivity === undefined,
  );
  return lacksSensitivity ? await client.query('station', { ...query, level: 'response' }, options) : reply;
}
