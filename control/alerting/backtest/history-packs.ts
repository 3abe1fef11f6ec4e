import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { nonNumericMetricsOf, toNumericReadings } from '../../../contracts/redis/pack-readings.ts';
import type { ReplayPack } from '../../../core/detection/engine/detection-replay.ts';
import {
  DELAYED_ENVELOPE_THRESHOLD_US,
  LATE_READING_THRESHOLD_US,
  parseMetricName,
} from '../../../core/telemetry/reading.ts';
import { readSeries, type SeriesAs, type SeriesReading } from '../../../platform/postgres/readings/read-series.ts';
import type { Queryable, SeriesFilter } from '../../../platform/postgres/readings/series-query.ts';

/** How far ahead of the server a device clock may be. */
const CLOCK_AHEAD_US = 30_000_000;

/** A stored reading with its metric. */
export interface HistoricalReading {
  readonly series: SeriesAs<'kept'>;
  readonly reading: SeriesReading;
}

export interface StoredPack extends ReplayPack {
  /** The metric of each reading that has no numeric value. */
  readonly nonNumeric?: readonly string[] | undefined;
}

/** Reads one window of several series, unsorted. */
export async function loadHistoricalReadings(
  database: Queryable,
  series: readonly SeriesAs<'kept'>[],
  filter: SeriesFilter,
): Promise<HistoricalReading[]> {
  const readings = await readSeries(database, series, filter);
  return series.flatMap((each, index) => (readings[index] ?? []).map((reading) => ({ series: each, reading })));
}

/** Rebuilds the original packs, in arrival order, by grouping rows with the same device and arrival time. */
export function* groupReadingsIntoPacks(rows: readonly HistoricalReading[]): Generator<StoredPack> {
  let pack: HistoricalReading[] = [];
  for (const row of [...rows].sort((a, b) => compareArrival(a, b) || compareInPack(a, b))) {
    const [first] = pack;
    if (first !== undefined && compareArrival(first, row) !== 0) {
      yield packOf(first, pack);
      pack = [];
    }
    pack.push(row);
  }
  const [first] = pack;
  if (first !== undefined) yield packOf(first, pack);
}

const compareText = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);
const compareArrival = (a: HistoricalReading, b: HistoricalReading): number =>
  a.reading.receivedUs - b.reading.receivedUs || compareText(a.series.device, b.series.device);
const compareInPack = (a: HistoricalReading, b: HistoricalReading): number =>
  a.reading.timeUs - b.reading.timeUs || compareText(a.series.name, b.series.name);

function packOf(
  { series: { device }, reading: { receivedUs } }: HistoricalReading,
  rows: readonly HistoricalReading[],
): StoredPack {
  const names = [...new Map(rows.map(({ series }) => [series.name, series.unit]))].flatMap(([name, unit]) => {
    const metric = parseMetricName(name);
    return metric === undefined ? [] : [{ metric, unit }];
  });
  const indexByName = new Map(names.map(({ metric }, index) => [String(metric), index]));
  const columns: Pick<AdmittedPack, 'device' | 'metrics' | 'units' | 'metric' | 'time_us' | 'value'> = {
    device,
    metrics: names.map(({ metric }) => metric),
    units: names.map(({ unit }) => unit),
    metric: rows.map(({ series }) => indexByName.get(series.name) ?? -1),
    time_us: rows.map(({ reading }) => reading.timeUs),
    value: rows.map(({ reading: { value } }) => (typeof value === 'string' ? null : value)),
  };
  const readings = toNumericReadings(columns);
  const nonNumeric = nonNumericMetricsOf(columns);
  return { device, arrivedUs: receivedUs, createdUs: createdUsOf(rows, receivedUs), readings, nonNumeric };
}

/**
 * Estimates a pack's signing time, which is not stored, so that its readings get the `late` and `held` flags they were
 * stored with. For a held pack, returns the latest possible time.
 */
function createdUsOf(rows: readonly HistoricalReading[], receivedUs: number): number {
  if (rows.some(({ reading }) => reading.held)) return receivedUs - DELAYED_ENVELOPE_THRESHOLD_US - 1;
  const timesOf = (late: boolean): number[] =>
    rows.filter(({ reading }) => reading.late === late).map(({ reading }) => reading.timeUs);
  const live = timesOf(false);
  const newestUs = Math.max(...live, ...timesOf(true).map((timeUs) => timeUs + LATE_READING_THRESHOLD_US + 1));
  const createdUs = Math.max(
    receivedUs - DELAYED_ENVELOPE_THRESHOLD_US,
    Math.min(receivedUs + CLOCK_AHEAD_US, newestUs),
  );
  return Math.min(createdUs, ...live.map((timeUs) => timeUs + LATE_READING_THRESHOLD_US));
}
