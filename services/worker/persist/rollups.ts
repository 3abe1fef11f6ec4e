import type { PoolClient } from 'pg';
import {
  encodeFloat8Array,
  encodeInt2Array,
  encodeInt4Array,
  encodeTextArray,
  encodeTimestamptzArray,
} from '../../../platform/postgres/binary-array.ts';

/** Larger values are left out of rollup sums: a float8 overflow is an error and would block a valid reading. */
export const MAX_SUMMED_MAGNITUDE = 1e290;

interface Columns {
  readonly device: string[];
  readonly metricId: number[];
  /** Start of the bucket, in Unix microseconds. */
  readonly timeUs: number[];
  readonly readings: number[];
  /** Number of readings with a numeric value. */
  readonly numbers: number[];
  /** Null if the bucket has no summable value. */
  readonly sum: (number | null)[];
  readonly min: (number | null)[];
  readonly max: (number | null)[];
}

/**
 * Accumulates count, sum, minimum and maximum per device, metric and time bucket. Readings must be added in key order.
 */
export class RollupAccumulator {
  readonly #bucketUs: number;
  readonly #columns: Columns = {
    device: [],
    metricId: [],
    timeUs: [],
    readings: [],
    numbers: [],
    sum: [],
    min: [],
    max: [],
  };
  #device = '';
  #metricId = 0;
  #fromUs = Infinity;
  #readings = 0;
  #numbers = 0;
  #summed = 0;
  #sum = 0;
  #min = Infinity;
  #max = -Infinity;

  constructor(bucketUs: number) {
    this.#bucketUs = bucketUs;
  }

  /** @param value undefined for a non-numeric reading */
  add(device: string, metricId: number, timeUs: number, value: number | undefined): void {
    const isIn = timeUs >= this.#fromUs && timeUs < this.#fromUs + this.#bucketUs;
    if (!isIn || metricId !== this.#metricId || device !== this.#device) this.#begin(device, metricId, timeUs);
    this.#readings += 1;
    if (value === undefined) return;
    this.#numbers += 1;
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
    if (Math.abs(value) >= MAX_SUMMED_MAGNITUDE) return;
    this.#summed += 1;
    this.#sum += value;
  }

  /** Encodes the rollups as array parameters, in table column order. */
  parameters(): readonly Buffer[] {
    this.#flush();
    this.#readings = 0;
    const { device, metricId, timeUs, readings, numbers, sum, min, max } = this.#columns;
    return [
      encodeTextArray(device),
      encodeInt2Array(metricId),
      encodeTimestamptzArray(timeUs),
      encodeInt4Array(readings),
      encodeInt4Array(numbers),
      encodeFloat8Array(sum),
      encodeFloat8Array(min),
      encodeFloat8Array(max),
    ];
  }

  #begin(device: string, metricId: number, timeUs: number): void {
    this.#flush();
    this.#device = device;
    this.#metricId = metricId;
    this.#fromUs = Math.floor(timeUs / this.#bucketUs) * this.#bucketUs;
    this.#readings = this.#numbers = this.#summed = this.#sum = 0;
    this.#min = Infinity;
    this.#max = -Infinity;
  }

  #flush(): void {
    if (this.#readings === 0) return;
    const columns = this.#columns;
    const hasNumbers = this.#numbers > 0;
    columns.device.push(this.#device);
    columns.metricId.push(this.#metricId);
    columns.timeUs.push(this.#fromUs);
    columns.readings.push(this.#readings);
    columns.numbers.push(this.#numbers);
    columns.sum.push(this.#summed > 0 ? this.#sum : null);
    columns.min.push(hasNumbers ? this.#min : null);
    columns.max.push(hasNumbers ? this.#max : null);
  }
}

export type RollupTable = 'readings_minute' | 'readings_hour';

/**
 * Returns a CTE that merges rollups into a table. Rows are sorted so that concurrent workers cannot deadlock.
 *
 * @param rows a query that yields rollups in table column order
 */
export function mergeRollupsCte(table: RollupTable, rows: string): string {
  return `${table} AS (
         INSERT INTO ${table} AS r (device_id, metric_id, time, readings, numbers, sum, min, max)
         ${rows} ORDER BY device_id COLLATE "C", 2, 3
         ON CONFLICT (device_id, metric_id, time) DO UPDATE
           SET readings = r.readings + excluded.readings, numbers = r.numbers + excluded.numbers,
               sum = coalesce(r.sum + excluded.sum, r.sum, excluded.sum),
               min = least(r.min, excluded.min), max = greatest(r.max, excluded.max))`;
}

function mergeParameters(table: RollupTable, first: number): string {
  const types = ['text', 'smallint', 'timestamptz', 'integer', 'integer', 'float8', 'float8', 'float8'];
  const arrays = types.map((type, index) => `$${first + index}::${type}[]`);
  return mergeRollupsCte(table, `SELECT * FROM unnest(${arrays.join(', ')}) AS s (device_id)`);
}

const MERGE_ROLLUPS = `WITH ${mergeParameters('readings_minute', 1)}, ${mergeParameters('readings_hour', 9)} SELECT`;

export async function mergeRollups(
  client: PoolClient,
  minutes: RollupAccumulator,
  hours: RollupAccumulator,
): Promise<void> {
  await client.query(MERGE_ROLLUPS, [...minutes.parameters(), ...hours.parameters()]);
}
