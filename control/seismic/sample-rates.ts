import type { Pool } from 'pg';
import { estimateRateHz, isSameRate } from '../../core/seismic-formats/sample-rate.ts';
import { readSeries } from '../../platform/postgres/readings/read-series.ts';
import type { SeriesFilter, SeriesKey } from '../../platform/postgres/readings/series-query.ts';
import { storeSampleRates } from '../../platform/postgres/sample-rate-store.ts';
import { loadSeriesAs } from '../fleet/readings/series-views.ts';

/** A sample rate that lasts until the next period starts. */
export interface RatePeriod {
  readonly startMs: number;
  readonly rateHz: number;
}

/** A series and its row of `sample_rates`, if it has one. */
export interface RatedSeries extends SeriesKey {
  readonly periods: readonly RatePeriod[] | null;
  readonly checkedMs: number | null;
}

/** Readings per measurement. */
const WINDOW = 64;
/** Spares a burst of requests the measurement. A new rate goes unnoticed for at most this long. */
const RECHECK_AFTER_MS = 5000;
/** A recheck reads this far behind the previous one, for late readings and slow clocks. */
const RECHECK_OVERLAP_MS = 3_600_000;
/** Keeps each statement short: the embedded database runs one at a time. */
const SERIES_PER_QUERY = 60;

interface Measurement {
  readonly timesUs: readonly number[];
  readonly rateHz: number | undefined;
}

/**
 * Returns the rate periods of each series. Rates are measured on first use and stored; later calls compare only the
 * newest readings with them, so the cost does not grow with the history.
 */
export async function loadRatePeriods(
  database: Pool,
  series: readonly RatedSeries[],
): Promise<ReadonlyMap<RatedSeries, readonly RatePeriod[]>> {
  const found = new Map(series.map((each) => [each, each.periods ?? []]));
  const due = series.filter(({ checkedMs }) => checkedMs === null || Date.now() - checkedMs > RECHECK_AFTER_MS);
  for (let at = 0; at < due.length; at += SERIES_PER_QUERY) {
    for (const [each, periods] of await updatePeriods(database, due.slice(at, at + SERIES_PER_QUERY)))
      found.set(each, periods);
  }
  return found;
}

async function updatePeriods(database: Pool, series: readonly RatedSeries[]): Promise<Map<RatedSeries, RatePeriod[]>> {
  const unmeasured = series.filter(({ periods }) => periods === null);
  const oldest = await measure(database, unmeasured);
  const recent = series.map(({ device, metricId, checkedMs }) => ({
    device,
    metricId,
    fromUs: checkedMs === null ? undefined : 1000 * (checkedMs - RECHECK_OVERLAP_MS),
  }));
  const newest = await measure(database, recent, { newest: true });
  const updated = new Map<RatedSeries, RatePeriod[]>();
  const rows = [];
  for (const [index, each] of series.entries()) {
    const first = oldest[unmeasured.indexOf(each)];
    const periods = [...(each.periods ?? [])];
    if (first?.rateHz !== undefined) periods.push({ startMs: startMsOf(first), rateHz: first.rateHz });
    const latest = newest[index];
    if (latest?.timesUs.length === WINDOW) await appendChange(database, each, periods, latest);
    updated.set(each, periods);
    // A rate from the first few readings is provisional.
    if (first === undefined || first.timesUs.length === WINDOW)
      rows.push({ device_id: each.device, metric_id: each.metricId, periods });
  }
  await storeSampleRates(database, rows);
  return updated;
}

/** Adds periods if the latest readings have another rate than the last period. */
async function appendChange(database: Pool, series: SeriesKey, periods: RatePeriod[], latest: Measurement) {
  const { rateHz } = latest;
  const last = periods.at(-1);
  if (rateHz === undefined || (last !== undefined && isSameRate(last.rateHz, rateHz))) return;
  const startMs = await findChangeMs(database, series, last?.startMs ?? 0, latest);
  if (last !== undefined && startMs <= last.startMs) return;
  // The rate may have changed more than once since the last check.
  const range = { fromUs: 1000 * (last?.startMs ?? startMs), toUs: 1000 * startMs, newest: true };
  const [before] = await measure(database, [series], range);
  if (before?.timesUs.length === WINDOW && !isSameRate(before.rateHz ?? rateHz, rateHz))
    await appendChange(database, series, periods, before);
  periods.push({ startMs, rateHz });
}

/** Bisects for the first window that has the new rate, and skips the readings in it that still have the old one. */
async function findChangeMs(database: Pool, series: SeriesKey, oldMs: number, latest: Measurement): Promise<number> {
  const isNew = (rateHz = 0): boolean => isSameRate(rateHz, latest.rateHz ?? 0);
  let [low, high, first] = [oldMs, startMsOf(latest), latest];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    const [probe = latest] = await measure(database, [series], { fromUs: 1000 * middle });
    if (isNew(probe.rateHz)) [high, first] = [middle, probe];
    else low = middle;
  }
  const { timesUs } = first;
  const changeUs = timesUs.find((timeUs, index) => isNew(1e6 / ((timesUs[index + 1] ?? Infinity) - timeUs)));
  return changeUs === undefined ? startMsOf(first) : Math.floor(changeUs / 1000);
}

const startMsOf = ({ timesUs }: Measurement): number => Math.floor((timesUs[0] ?? 0) / 1000);

async function measure(
  database: Pool,
  series: readonly SeriesKey[],
  filter: SeriesFilter = {},
): Promise<Measurement[]> {
  const stored = await loadSeriesAs(database, series, 'stored');
  const found = await readSeries(database, stored, { ...filter, limit: WINDOW, numbersOnly: true });
  return found.map((readings) => {
    const timesUs = readings.map(({ timeUs }) => timeUs);
    return { timesUs, rateHz: estimateRateHz(timesUs) };
  });
}
