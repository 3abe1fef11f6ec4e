import {
  unixMicrosecondsSql,
  querySeries,
  type Queryable,
  type SeriesFilter,
  type SeriesKey,
  type TimeRange,
} from './series-query.ts';

/** One stored reading of a series. Times are Unix microseconds. */
export interface SeriesReading {
  readonly timeUs: number;
  /** Null for a reading that has only a sum. */
  readonly value: number | string | boolean | null;
  readonly sum: number | null;
  readonly receivedUs: number;
  readonly late: boolean;
  readonly held: boolean;
}

interface ReadingRow {
  readonly time_us: number;
  readonly value: number | null;
  readonly value_string: string | null;
  readonly value_bool: boolean | null;
  readonly value_sum: number | null;
  readonly received_us: number;
  readonly late: boolean;
  readonly held: boolean;
}

const SELECT_ROWS = `
  SELECT ${unixMicrosecondsSql('time')} AS time_us, value, value_string, value_bool, value_sum,
    ${unixMicrosecondsSql('received_at')} AS received_us, late, held FROM scanned`;

/**
 * Returns the readings of each series in ascending time order, with one statement. Bound the result with a `limit` or
 * a short time range; `streamReadings` reads any amount.
 */
export async function readSeries(
  database: Queryable,
  series: readonly SeriesKey[],
  filter: SeriesFilter,
): Promise<SeriesReading[][]> {
  const { limit = Infinity, newest = false } = filter;
  return (await querySeries<ReadingRow>(database, series, filter, SELECT_ROWS)).map(({ rows, blocks }) => {
    const readings = rows.map((row): SeriesReading => {
      const value = row.value ?? row.value_string ?? row.value_bool;
      const { time_us: timeUs, value_sum: sum, received_us: receivedUs, late, held } = row;
      return { timeUs, value, sum, receivedUs, late, held };
    });
    for (const { timesUs, values, lateSamples, receivedUs, held } of blocks) {
      for (let index = 0; index < timesUs.length; index += 1) {
        const [timeUs = 0, value = 0] = [timesUs[index], values[index]];
        readings.push({ timeUs, value, sum: null, receivedUs, late: index < lateSamples, held });
      }
    }
    readings.sort((a, b) => a.timeUs - b.timeUs);
    return newest ? readings.slice(Math.max(0, readings.length - limit)) : readings.slice(0, limit);
  });
}

/** Returns the newest reading of each series, or undefined for a series that has none in the range. */
export async function readLatestReadings(
  database: Queryable,
  series: readonly SeriesKey[],
  range: TimeRange = {},
): Promise<(SeriesReading | undefined)[]> {
  return (await readSeries(database, series, { ...range, limit: 1, newest: true })).map(([reading]) => reading);
}

export interface NamedSeries extends SeriesKey {
  readonly name: string;
  readonly unit: string | null;
}

/**
 * Lists the metrics of some devices, by device and then in the order in which each device first sent them.
 * It does not check who may see the devices.
 *
 * @param names only the metrics with these names
 */
export async function listSeries(
  database: Queryable,
  devices: readonly string[],
  names?: readonly string[],
): Promise<NamedSeries[]> {
  const { rows } = await database.query<NamedSeries>(
    `SELECT device_id AS device, metric_id AS "metricId", name, unit FROM metrics
     WHERE device_id = ANY($1) AND ($2::text[] IS NULL OR name = ANY($2)) ORDER BY device_id, metric_id`,
    [devices, names ?? null],
  );
  return rows;
}
