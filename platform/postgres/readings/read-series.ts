import { withVoidsCutOff } from '../../../core/records/voids.ts';
import { DAY_US, HOUR_US } from '../../../core/time/units.ts';
import {
  formatTimestamptz,
  intersectRanges,
  unixMicrosecondsSql,
  querySeries,
  type Queryable,
  type SeriesFilter,
  type SeriesKey,
  type SeriesView,
  type ViewedSeries,
} from './series-query.ts';
import { addOffset, offsetAt } from '../../../core/records/calibration.ts';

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
  series: readonly ViewedSeries[],
  filter: SeriesFilter,
): Promise<SeriesReading[][]> {
  const { limit = Infinity, newest = false } = filter;
  return (await querySeries<ReadingRow>(database, series, filter, SELECT_ROWS)).map(({ rows, blocks }, at) => {
    const offsets = series[at]?.offsets;
    const correct = (raw: number, timeUs: number) => (offsets ? addOffset(raw, offsetAt(offsets, timeUs / 1000)) : raw);
    const readings = rows.map((row): SeriesReading => {
      const value = row.value === null ? (row.value_string ?? row.value_bool) : correct(row.value, row.time_us);
      const { time_us: timeUs, value_sum: sum, received_us: receivedUs, late, held } = row;
      return { timeUs, value, sum, receivedUs, late, held };
    });
    for (const { timesUs, values, lateSamples, receivedUs, held } of blocks) {
      for (let index = 0; index < timesUs.length; index += 1) {
        const [timeUs = 0, value = 0] = [timesUs[index], values[index]];
        readings.push({
          timeUs,
          value: correct(value, timeUs),
          sum: null,
          receivedUs,
          late: index < lateSamples,
          held,
        });
      }
    }
    readings.sort((a, b) => a.timeUs - b.timeUs);
    return newest ? readings.slice(Math.max(0, readings.length - limit)) : readings.slice(0, limit);
  });
}

/** Series that fell silent in the same week share a statement, which costs about as much as planning its partitions. */
const GROUP_US = 7 * DAY_US;

interface Search extends ViewedSeries {
  /** The position in the result. */
  readonly index: number;
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * Returns the newest reading of each series, or undefined for a series that has none in the range. Planning takes longer
 * with every partition in the range, so it searches the last day first, and then the last hour that has a rollup.
 */
export async function readLatestReadings(
  database: Queryable,
  series: readonly ViewedSeries[],
  range: Pick<SeriesFilter, 'fromUs' | 'toUs' | 'arrival'> = {},
): Promise<(SeriesReading | undefined)[]> {
  const latest = series.map((): SeriesReading | undefined => undefined);
  /** Searches each series from its given time on, and returns what remains to be searched. */
  const searchFrom = async (searches: readonly (readonly [Search, number])[]): Promise<Search[]> => {
    const keys = searches.map(([search, fromUs]) => ({ ...search, fromUs: Math.max(search.fromUs, fromUs) }));
    const found = await readSeries(database, keys, { ...range, limit: 1, newest: true });
    return searches.flatMap(([search, toUs], place) => {
      latest[search.index] = found[place]?.[0];
      return latest[search.index] === undefined && search.fromUs < toUs ? { ...search, toUs } : [];
    });
  };
  const nowUs = Date.now() * 1000;
  const silent = await searchFrom(
    series.map((key, index) => {
      const search = { ...withVoidsCutOff(key), ...intersectRanges(key, range), index };
      return [search, Math.floor((Math.min(search.toUs, nowUs) - DAY_US) / HOUR_US) * HOUR_US];
    }),
  );
  const hoursUs = await findLastHours(database, silent);
  const groups = new Map<number, (readonly [Search, number])[]>();
  for (const [place, search] of silent.entries()) {
    // Rollups may have a shorter retention than readings.
    const hourUs = hoursUs[place] ?? -Infinity;
    const toUs = hourUs === -Infinity ? search.toUs : hourUs + HOUR_US;
    const group = Math.floor(hourUs / GROUP_US);
    groups.set(group, [...(groups.get(group) ?? []), [{ ...search, toUs }, hourUs]]);
  }
  const deleted: Search[] = [];
  for (const group of groups.values()) deleted.push(...(await searchFrom(group)));
  await searchFrom(deleted.map((search) => [search, -Infinity]));
  return latest;
}

/** The start of each series' last hour with readings; null if there is no rollup before the end of its range. */
async function findLastHours(database: Queryable, searches: readonly Search[]): Promise<(number | null)[]> {
  if (searches.length === 0) return [];
  const { rows } = await database.query<{ us: number | null }>(
    `SELECT (SELECT ${unixMicrosecondsSql('time')} FROM readings_hour
             WHERE device_id = s.device_id AND metric_id = s.metric_id AND time < s.to_at ORDER BY time DESC LIMIT 1) AS us
     FROM unnest($1::text[], $2::smallint[], $3::timestamptz[]) WITH ORDINALITY AS s (device_id, metric_id, to_at, place)
     ORDER BY place`,
    [
      searches.map(({ device }) => device),
      searches.map(({ metricId }) => metricId),
      searches.map(({ toUs }) => formatTimestamptz(toUs)),
    ],
  );
  return rows.map(({ us }) => us);
}

export interface NamedSeries extends SeriesKey {
  readonly name: string;
  readonly unit: string | null;
}

export type SeriesAs<View extends SeriesView> = NamedSeries & ViewedSeries<View>;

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
