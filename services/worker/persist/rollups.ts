import type { PoolClient } from 'pg';
import { HOUR_US, MINUTE_US } from '../../../core/time/units.ts';
import {
  encodeFloat8Array,
  encodeInt2Array,
  encodeInt4Array,
  encodeTextArray,
  encodeTimestamptzArray,
} from '../../../platform/postgres/binary-array.ts';
import {
  MAX_ROLLUP_ABS_VALUE,
  mergeRollupsCte,
  type RollupTable,
} from '../../../platform/postgres/readings/merge-rollups.ts';

/** The aggregates of some readings of one metric. */
export class RollupAggregate {
  readings = 0;
  /** Readings with a numeric value. */
  numbers = 0;
  /** Numbers that are included in `sum`. */
  summed = 0;
  sum = 0;
  min = Infinity;
  max = -Infinity;

  /** @param value undefined for a non-numeric reading */
  add(value: number | undefined): void {
    this.readings += 1;
    if (value === undefined) return;
    this.numbers += 1;
    if (value < this.min) this.min = value;
    if (value > this.max) this.max = value;
    if (Math.abs(value) >= MAX_ROLLUP_ABS_VALUE) return;
    this.summed += 1;
    this.sum += value;
  }

  merge(other: RollupAggregate): void {
    this.readings += other.readings;
    this.numbers += other.numbers;
    this.summed += other.summed;
    this.sum += other.sum;
    this.min = Math.min(this.min, other.min);
    this.max = Math.max(this.max, other.max);
  }
}

export function aggregateValues(values: Float64Array, start: number, end: number): RollupAggregate {
  const summary = new RollupAggregate();
  for (let index = start; index < end; index += 1) summary.add(values[index] ?? 0);
  return summary;
}

interface Bucket {
  readonly device: string;
  readonly metricId: number;
  /** Start of the bucket, in Unix microseconds. */
  readonly timeUs: number;
  readonly summary: RollupAggregate;
}

/** Accumulates the minute and hour rollups of a batch. Everything for one metric and hour must be added in one run, in time order. */
export class RollupAccumulator {
  readonly #minutes: Bucket[] = [];

  add(device: string, metricId: number, timeUs: number, value: number | undefined): void {
    summaryAt(this.#minutes, MINUTE_US, device, metricId, timeUs).add(value);
  }

  /** @param timeUs any time in the minute that the summary covers */
  addSummary(device: string, metricId: number, timeUs: number, summary: RollupAggregate): void {
    summaryAt(this.#minutes, MINUTE_US, device, metricId, timeUs).merge(summary);
  }

  /** Merges the rollups into those that are stored. */
  async store(client: PoolClient): Promise<void> {
    const hours: Bucket[] = [];
    for (const { device, metricId, timeUs, summary } of this.#minutes) {
      summaryAt(hours, HOUR_US, device, metricId, timeUs).merge(summary);
    }
    await client.query(MERGE_ROLLUPS, [...parametersOf(this.#minutes), ...parametersOf(hours)]);
  }
}

/** Returns the summary of the last bucket, after appending a new one unless the last one has this key. */
function summaryAt(
  buckets: Bucket[],
  widthUs: number,
  device: string,
  metricId: number,
  timeUs: number,
): RollupAggregate {
  const last = buckets[buckets.length - 1];
  const isSame = last?.metricId === metricId && last.device === device;
  if (isSame && timeUs >= last.timeUs && timeUs < last.timeUs + widthUs) return last.summary;
  const summary = new RollupAggregate();
  buckets.push({ device, metricId, timeUs: Math.floor(timeUs / widthUs) * widthUs, summary });
  return summary;
}

/** Encodes rollups as array parameters, in table column order. */
function parametersOf(buckets: readonly Bucket[]): Buffer[] {
  return [
    encodeTextArray(buckets.map(({ device }) => device)),
    encodeInt2Array(buckets.map(({ metricId }) => metricId)),
    encodeTimestamptzArray(buckets.map(({ timeUs }) => timeUs)),
    encodeInt4Array(buckets.map(({ summary }) => summary.readings)),
    encodeInt4Array(buckets.map(({ summary }) => summary.numbers)),
    encodeFloat8Array(buckets.map(({ summary }) => (summary.summed > 0 ? summary.sum : null))),
    encodeFloat8Array(buckets.map(({ summary }) => (summary.numbers > 0 ? summary.min : null))),
    encodeFloat8Array(buckets.map(({ summary }) => (summary.numbers > 0 ? summary.max : null))),
  ];
}

function mergeParameters(table: RollupTable, first: number): string {
  const types = ['text', 'smallint', 'timestamptz', 'integer', 'integer', 'float8', 'float8', 'float8'];
  const arrays = types.map((type, index) => `$${first + index}::${type}[]`);
  return mergeRollupsCte(table, `SELECT * FROM unnest(${arrays.join(', ')}) AS s (device_id)`);
}

const MERGE_ROLLUPS = `WITH ${mergeParameters('readings_minute', 1)}, ${mergeParameters('readings_hour', 9)} SELECT`;
