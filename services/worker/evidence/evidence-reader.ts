import type { Pool } from 'pg';
import type { MetricBucket, WaveformSample } from '../../../core/alerts/waveform.ts';
import {
  countReceivedReadings,
  readSeriesBuckets,
  type ReceivedReadingCounts,
} from '../../../platform/postgres/readings/aggregate-series.ts';
import type { LoadedSeries, WindowRequest } from '../../../platform/postgres/readings/load-windows.ts';
import { listSeries, readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import { readValues } from '../../../platform/postgres/readings/read-values.ts';
import { loadCalibratedWindows, loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';
import { listConfiguredSeries } from '../../../control/fleet/metrics/metric-settings.ts';
import { Pacer } from './pacer.ts';

/** A time range in Unix milliseconds; `toMs` is exclusive. */
export interface TimeSpanMs {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Readings of each metric that one statement reads. */
const READINGS_PER_STATEMENT = 1500;
/** The interval of a waveform at 100 Hz. */
const MIN_PERIOD_MS = 10;
const MAX_STATEMENTS = 20;

const MAX_SAMPLES = 10_000;
const PERIOD_READINGS = 20;

const toUs = (ms: number): number => Math.round(ms * 1000);
const rangeOf = ({ fromMs, toMs }: TimeSpanMs) => ({ fromUs: toUs(fromMs), toUs: toUs(toMs) });

/** Reads a device's stored readings for evidence, in small statements with pauses between them. */
export class EvidenceReader {
  readonly #database: Pool;
  readonly #pacer = new Pacer();

  constructor(database: Pool) {
    this.#database = database;
  }

  /** Lists a device's series with their offsets. */
  async listCalibratedSeries(device: string, metrics: readonly string[]): Promise<readonly LoadedSeries[]> {
    const all = await listConfiguredSeries(this.#database, [device]);
    const series = all.filter(({ name }) => metrics.includes(name));
    return await loadSeriesAs(this.#database, series, 'calibrated');
  }

  /** Lists the series of several devices with their offsets and windows. */
  async loadWindows(requests: readonly WindowRequest[]): Promise<readonly (readonly LoadedSeries[])[]> {
    return await this.#pacer.run(() => loadCalibratedWindows(this.#database, requests));
  }

  /**
   * Aggregates readings into steps of `stepMs`, counted from the start of the span.
   * @param periodMs the interval between readings, if known
   */
  async readSteps(
    series: readonly LoadedSeries[],
    { fromMs, toMs }: TimeSpanMs,
    stepMs: number,
    periodMs = 0,
  ): Promise<readonly MetricBucket[]> {
    const usualMs = READINGS_PER_STATEMENT * Math.max(MIN_PERIOD_MS, periodMs);
    const spanMs = Math.ceil(Math.max(usualMs, (toMs - fromMs) / MAX_STATEMENTS) / stepMs) * stepMs;
    const steps: MetricBucket[] = [];
    for (let partMs = fromMs; partMs < toMs; partMs += spanMs) {
      const range = rangeOf({ fromMs: partMs, toMs: Math.min(toMs, partMs + spanMs) });
      const query = { ...range, originUs: toUs(fromMs), widthUs: toUs(stepMs) };
      const buckets = await this.#pacer.run(() => readSeriesBuckets(this.#database, series, query));
      for (const [at, { name: metric }] of series.entries()) {
        for (const { index: step, ...aggregates } of buckets[at] ?? []) steps.push({ metric, step, ...aggregates });
      }
    }
    return steps;
  }

  async readSamples(series: LoadedSeries, span: TimeSpanMs): Promise<readonly WaveformSample[]> {
    const filter = { ...rangeOf(span), numbersOnly: true, limit: MAX_SAMPLES };
    const [readings = []] = await this.#pacer.run(() => readValues(this.#database, [series], filter));
    return readings.map(({ timeUs, value }) => ({ metric: series.name, ms: timeUs / 1000, value: Number(value) }));
  }

  /**
   * Counts a device's readings in the span.
   * @param maxAgeS readings older than this on arrival are not timely
   */
  async readPresence(
    device: string,
    metrics: readonly string[],
    span: TimeSpanMs,
    maxAgeS: number,
  ): Promise<ReceivedReadingCounts> {
    const series = await loadSeriesAs(this.#database, await listSeries(this.#database, [device], metrics), 'stored');
    return await this.#pacer.run(() => countReceivedReadings(this.#database, series, rangeOf(span), maxAgeS * 1e6));
  }

  /** Returns the time of the newest reading before `beforeMs` (Unix milliseconds), or undefined if there is none. */
  async readLastMs(device: string, metrics: readonly string[], beforeMs: number): Promise<number | undefined> {
    const series = await loadSeriesAs(this.#database, await listSeries(this.#database, [device], metrics), 'stored');
    const newest = await this.#pacer.run(() => readLatestReadings(this.#database, series, { toUs: toUs(beforeMs) }));
    const timesMs = newest.flatMap((reading) => (reading === undefined ? [] : reading.timeUs / 1000));
    return timesMs.length === 0 ? undefined : Math.max(...timesMs);
  }

  /** Returns the mean interval in milliseconds between the last readings up to `atMs`; undefined with fewer than two. */
  async readPeriodMs(series: LoadedSeries, atMs: number): Promise<number | undefined> {
    const filter = { toUs: toUs(atMs) + 1, limit: PERIOD_READINGS, newest: true };
    const [readings = []] = await this.#pacer.run(() => readValues(this.#database, [series], filter));
    const [first, last] = [readings[0], readings.at(-1)];
    if (first === undefined || last === undefined || first === last) return undefined;
    return (last.timeUs - first.timeUs) / 1000 / (readings.length - 1);
  }
}
