import type { Position } from '../../geo/position.ts';
import { POSITION_METRIC, type NumericReading } from './reading-evaluation.ts';
import { addOffset, offsetAt, type ProbeOffset } from '../../records/calibration.ts';

const INITIAL_CAPACITY = 8;

/**
 * The numeric readings of one message in parallel typed arrays, valid up to `length`. This is the only input form of
 * rules and monitors, whether the message came as rows, as chunks or from a backtest.
 *
 * Instances are reusable buffers, so that evaluating a message allocates nothing per sample. Do not retain one across
 * messages, and read the arrays only after the last `push`, which may replace them.
 */
export class ReadingColumns {
  device = '';
  metrics: readonly string[] = [];
  /** Primary SenML unit of each of `metrics`. */
  units: readonly (string | null | undefined)[] = [];
  /** Reported positions. The value of a POSITION_METRIC reading is an index into this list. */
  positions: readonly Position[] = [];
  length = 0;
  /** Index into `metrics`. */
  metricIds = new Uint32Array(INITIAL_CAPACITY);
  /** Unix microseconds, by the device's clock. */
  timesUs = new Float64Array(INITIAL_CAPACITY);
  values = new Float64Array(INITIAL_CAPACITY);
  /** Rank of each reading in its message, by time and then by position. It becomes part of a transition's cause. */
  ranks = new Uint32Array(INITIAL_CAPACITY);

  /** Empties the buffer for readings of these metrics. */
  reset({ device, metrics, units, positions }: ColumnHeader): this {
    this.device = device;
    this.metrics = metrics;
    this.units = units;
    this.positions = positions;
    this.length = 0;
    return this;
  }

  /** Replaces the contents with the readings of one device, sorted by time. */
  load(readings: readonly NumericReading[]): this {
    const metrics: string[] = [];
    const units: (string | undefined)[] = [];
    const positions: Position[] = [];
    this.reset({ device: readings[0]?.device ?? '', metrics, units, positions });
    for (const { metric, timeUs, value, unit, position } of readings) {
      let id = metrics.indexOf(metric);
      if (id < 0) units[(id = metrics.push(metric) - 1)] = unit;
      this.push(id, timeUs, position === undefined ? value : positions.push(position) - 1);
    }
    return this.sortByTime();
  }

  push(metricId: number, timeUs: number, value: number, rank = this.length): void {
    const at = this.length;
    if (at === this.timesUs.length) this.#grow();
    this.metricIds[at] = metricId;
    this.timesUs[at] = timeUs;
    this.values[at] = value;
    this.ranks[at] = rank;
    this.length = at + 1;
  }

  /** Appends `count` readings with default ranks, for the caller to fill in. Returns the index of the first. */
  extend(count: number): number {
    const start = this.length;
    this.length += count;
    while (this.length > this.timesUs.length) this.#grow();
    for (let index = start; index < this.length; index += 1) this.ranks[index] = index;
    return start;
  }

  /** Stable sort. Unless `withRanks`, the ranks stay in place, so that default ranks become the ranks in time order. */
  sortByTime(withRanks = false): this {
    const { length, timesUs } = this;
    let sorted = 1;
    while (sorted < length && (timesUs[sorted - 1] ?? 0) <= (timesUs[sorted] ?? 0)) sorted += 1;
    if (sorted >= length) return this;
    const order: number[] = [];
    for (let index = 0; index < length; index += 1) order.push(index);
    order.sort((a, b) => (timesUs[a] ?? 0) - (timesUs[b] ?? 0));
    for (const column of [this.metricIds, timesUs, this.values, ...(withRanks ? [this.ranks] : [])]) {
      const before = column.slice(0, length);
      for (let index = 0; index < length; index += 1) column[index] = before[order[index] ?? 0] ?? 0;
    }
    return this;
  }

  /** Adds to each value the offset that is in force at its own time. */
  calibrate(calibrations: readonly ProbeOffset[]): void {
    const byMetric = this.metrics.map((name) => calibrations.filter(({ metric }) => metric === name));
    for (let index = 0; index < this.length; index += 1) {
      const offset = offsetAt(byMetric[this.metricIds[index] ?? 0] ?? [], (this.timesUs[index] ?? 0) / 1000);
      this.values[index] = addOffset(this.values[index] ?? 0, offset);
    }
  }

  metricAt(index: number): string {
    return this.metrics[this.metricIds[index] ?? 0] ?? '';
  }

  /** One reading as an object. */
  at(index: number): NumericReading {
    const { device } = this;
    const metric = this.metricAt(index);
    const timeUs = this.timesUs[index] ?? 0;
    const value = this.values[index] ?? 0;
    if (metric === POSITION_METRIC) return { device, metric, timeUs, value: 0, position: this.positions[value] };
    return { device, metric, timeUs, value, unit: this.units[this.metricIds[index] ?? 0] ?? undefined };
  }

  /** The metrics that have a reading at or after `fromUs`, in order of first appearance. */
  presentMetrics(fromUs = -Infinity): readonly string[] {
    const present: string[] = [];
    for (let index = 0; index < this.length && present.length < this.metrics.length; index += 1) {
      const metric = this.metricAt(index);
      if ((this.timesUs[index] ?? 0) >= fromUs && !present.includes(metric)) present.push(metric);
    }
    return present;
  }

  /** The latest reading time; -Infinity without readings. */
  get newestUs(): number {
    // The readings are sorted, except that positions may follow newer readings.
    let newestUs = -Infinity;
    for (let index = this.length - 1; index >= 0; index -= 1) {
      newestUs = Math.max(newestUs, this.timesUs[index] ?? 0);
      if (this.positions.length === 0) break;
    }
    return newestUs;
  }

  #grow(): void {
    const { metricIds, timesUs, values, ranks } = this;
    const capacity = 2 * timesUs.length;
    (this.metricIds = new Uint32Array(capacity)).set(metricIds);
    (this.timesUs = new Float64Array(capacity)).set(timesUs);
    (this.values = new Float64Array(capacity)).set(values);
    (this.ranks = new Uint32Array(capacity)).set(ranks);
  }
}

type ColumnHeader = Pick<ReadingColumns, 'device' | 'metrics' | 'units' | 'positions'>;

/** Consecutive live readings of one rule, sorted by time and in the rule's unit. */
export interface ReadingRange {
  readonly readings: ReadingColumns;
  readonly from: number;
  /** Exclusive. */
  readonly to: number;
  /** Evaluation stops after the first sample at or after this time, for the alert lifecycle to act on it. */
  readonly stopUs: number;
}

export const fullReadingRange = (readings: ReadingColumns): ReadingRange => ({
  readings,
  from: 0,
  to: readings.length,
  stopUs: Infinity,
});
