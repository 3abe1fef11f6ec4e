import { archivedMetricName } from '../../../core/telemetry/archived-metric.ts';
import { isStale } from '../../../core/telemetry/stale.ts';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import type { Actor } from '../../actor.ts';
import { loadSeriesAs } from './series-views.ts';
import type { DeviceStores, FleetPresence } from '../devices/presence.ts';
import { isMergedAway } from '../metrics/metric-settings.ts';
import { filterSeries, positionOfSeries, type FilteredSeries, type SeriesFilters } from './filter-series.ts';
import { readHeldValues } from './read-held-values.ts';
import { findVoidAt } from '../../../core/records/voids.ts';

export interface CurrentValue {
  readonly series: FilteredSeries;
  /** Calibrated. On and off are 1 and 0. */
  readonly value: number;
}

/** Each batch briefly occupies Redis, the embedded database and this process, which all carry alerts too. */
const SERIES_PER_BATCH = 1000;

/** Yields, in batches, the value of every matching series that is neither stale nor a text. */
export async function* readCurrentValues(
  stores: DeviceStores,
  actor: Actor,
  filters: SeriesFilters,
): AsyncGenerator<readonly CurrentValue[], undefined> {
  const fleet = await stores.contacts.read();
  let last: FilteredSeries | undefined;
  do {
    const batch = await filterSeries(stores.database, actor, filters, SERIES_PER_BATCH, last && positionOfSeries(last));
    const unarchived = batch.filter(({ name }) => archivedMetricName.originalOf(name) === undefined);
    yield await readValues(stores, fleet, unarchived);
    last = batch[SERIES_PER_BATCH - 1];
  } while (last !== undefined);
}

/** Asks the database only for the series whose newest reading detection does not hold, such as waveforms and sums. */
async function readValues(
  { database, redis }: DeviceStores,
  fleet: FleetPresence,
  batch: readonly FilteredSeries[],
): Promise<CurrentValue[]> {
  const nowUs = Date.now() * 1000;
  const isRecent = (series: FilteredSeries, timeUs: number): boolean =>
    !isStale(series, timeUs, fleet.find(series.device)?.newestUs, nowUs);
  const isCurrent = (series: FilteredSeries, timeUs: number): boolean =>
    isRecent(series, timeUs) && !isMergedAway(series, timeUs);
  // No reading is much newer than the device's last message, so a silent device needs no lookup.
  const reporting = batch.filter((series) => isRecent(series, fleet.find(series.device)?.atUs ?? nowUs));
  const heldByDevice = await readHeldValues(redis, [...new Set(reporting.map(({ device }) => device))]);
  const current: CurrentValue[] = [];
  const unheld: (FilteredSeries & { readonly hasVoids: boolean })[] = [];
  for (const series of await loadSeriesAs(database, reporting, 'kept')) {
    const held = heldByDevice.get(series.device)?.find(({ metric }) => metric === series.name);
    const isUsable = held !== undefined && held.hasText !== true && (held.unit ?? null) === series.unit;
    const hasVoids = series.voids !== undefined;
    // Detection may not have forgotten a deleted value yet.
    if (!isUsable || findVoidAt(series.voids, held.timeUs) !== undefined) unheld.push({ ...series, hasVoids });
    else if (isCurrent(series, held.timeUs)) current.push({ series, value: held.value });
  }
  if (unheld.length === 0) return current;
  const stored = await readLatestReadings(database, await loadSeriesAs(database, unheld, 'corrected'));
  for (const [index, series] of unheld.entries()) {
    const reading = stored[index];
    if (reading === undefined || !isCurrent(series, reading.timeUs)) continue;
    const value = reading.value ?? reading.sum;
    if (typeof value === 'number' || typeof value === 'boolean') current.push({ series, value: Number(value) });
  }
  return current;
}
