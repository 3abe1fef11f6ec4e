/**
 * The stored readings that a backtest replays: those that arrived in its period, those that were measured in it and
 * uploaded later, and a lead-in that gives rules the state they had at its start.
 */
import { DELAYED_ENVELOPE_THRESHOLD_US, LATE_READING_THRESHOLD_US } from '../../../core/telemetry/reading.ts';
import { readLatestReadings, type SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { streamReadings } from '../../../platform/postgres/readings/stream-readings.ts';
import type { ReadingHistoryFilter } from './history-filter.ts';
import { groupReadingsIntoPacks, type HistoricalReading, type StoredPack } from './history-packs.ts';

/** Unix microseconds; `toUs` is exclusive. */
export interface ReplayPeriod {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Called for each reading that is left out because too many uploaded ones are waiting in memory. */
export type OverflowListener = (device: string, metric: string) => void;

/** How far in the future a reading's timestamp may be and still be accepted. */
export const MAX_FUTURE_SKEW_US = 600_000_000;
/** The greatest age on arrival of a reading that is not late. Also covers devices whose clocks are behind. */
export const MAX_LIVE_AGE_US = DELAYED_ENVELOPE_THRESHOLD_US + LATE_READING_THRESHOLD_US;
/** Readings are stored by measurement time, so uploaded ones wait in memory until the replay reaches their arrival. */
const MAX_WAITING_UPLOADED = 1_000_000;
/** Bounds the readings of one statement to half of this, so that it does not block other clients for long. */
export const BUFFER_READINGS = 6000;

const isUploaded = ({ reading }: HistoricalReading): boolean => reading.receivedUs - reading.timeUs > MAX_LIVE_AGE_US;

/** Takes readings in any order, and releases them as packs in arrival order. */
export class PeriodHistory {
  /** Start of the lead-in. The caller adds the readings from `MAX_LIVE_AGE_US` before it on. */
  readonly startUs: number;
  /** With the time from which each is needed. */
  readonly series: readonly SeriesAs<'kept'>[];
  readonly #period: ReplayPeriod;
  readonly #oldestUs: number;
  readonly #leading: ReadonlySet<SeriesAs<'kept'>>;
  readonly #onOverflow: OverflowListener | undefined;
  #waiting: HistoricalReading[] = [];
  #uploaded = 0;
  #firstArrivalUs = Infinity;

  constructor(
    series: readonly SeriesAs<'kept'>[],
    period: ReplayPeriod,
    { leadIn, positions, oldestS }: ReadingHistoryFilter,
    onOverflow?: OverflowListener,
  ) {
    const hasLeadIn = ({ name, unit }: SeriesAs<'kept'>): boolean =>
      leadIn?.metrics.includes(name) === true || (positions && (unit === 'lat' || unit === 'lon'));
    this.#period = period;
    this.#onOverflow = onOverflow;
    this.#oldestUs = Math.ceil(oldestS * 1e6);
    this.#leading = new Set(series.filter(hasLeadIn));
    this.startUs = period.fromUs - Math.ceil((leadIn?.seconds ?? 0) * 1e6);
    const fromUs = period.fromUs - MAX_LIVE_AGE_US - this.#oldestUs;
    this.series = series.map((each) => (this.#leading.has(each) ? each : { ...each, fromUs }));
  }

  get length(): number {
    return this.#waiting.length;
  }

  /** Loads what was measured before the lead-in: the values that held at its start, and backlogs that came after it. */
  async loadEarlier(database: Queryable): Promise<void> {
    const toUs = this.startUs - MAX_LIVE_AGE_US;
    const leading = [...this.#leading];
    const held = await readLatestReadings(database, leading, {
      toUs: this.startUs + MAX_FUTURE_SKEW_US,
      arrival: { toUs: this.startUs },
    });
    const heldUs = new Map(leading.map((series, index) => [series, held[index]?.timeUs ?? -Infinity]));
    const silent = [...heldUs].flatMap(([series, fromUs]) => (fromUs < toUs ? { ...series, fromUs } : []));
    const heldLater = await readLatestReadings(database, silent, { toUs, arrival: { fromUs: this.#period.toUs } });
    const found = [...held, ...heldLater];
    for (const [index, series] of [...leading, ...silent].entries()) {
      const reading = found[index];
      if (reading !== undefined) this.#hold({ series, reading });
    }
    const backlogs = this.series.flatMap((series) => {
      const fromUs = series.fromUs ?? Math.min(toUs - this.#oldestUs, heldUs.get(series) ?? Infinity);
      return fromUs < toUs ? { ...series, fromUs, original: series } : [];
    });
    const filter = {
      toUs,
      arrival: { fromUs: this.startUs, toUs: this.#period.toUs },
      bufferReadings: BUFFER_READINGS,
    };
    for await (const batch of streamReadings(database, backlogs, filter)) {
      for (const reading of batch) this.add({ series: reading.series.original, reading });
    }
  }

  /** Ignores a reading that is no part of the replay. */
  add(row: HistoricalReading): void {
    const { series, reading } = row;
    const { fromUs, toUs } = this.#period;
    if (reading.receivedUs < (this.#leading.has(series) ? this.startUs : fromUs)) return;
    if (reading.receivedUs >= toUs && reading.timeUs >= toUs) return;
    if (this.#uploaded >= MAX_WAITING_UPLOADED && isUploaded(row)) this.#onOverflow?.(series.device, series.name);
    else this.#hold(row);
  }

  /** Call once all readings that arrived before `arrivedUs` have been added. */
  takeArrivedBefore(arrivedUs: number): Iterable<StoredPack> {
    if (arrivedUs <= this.#firstArrivalUs) return [];
    const rows = this.#waiting;
    const due: HistoricalReading[] = [];
    this.#waiting = [];
    this.#uploaded = 0;
    this.#firstArrivalUs = Infinity;
    for (const row of rows) {
      if (row.reading.receivedUs < arrivedUs) due.push(row);
      else this.#hold(row);
    }
    return groupReadingsIntoPacks(due);
  }

  #hold(row: HistoricalReading): void {
    this.#waiting.push(row);
    if (isUploaded(row)) this.#uploaded += 1;
    this.#firstArrivalUs = Math.min(this.#firstArrivalUs, row.reading.receivedUs);
  }
}
