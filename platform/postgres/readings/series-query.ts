/**
 * A reading is stored as a row of `readings`, or as a sample in a row of `chunks` or `packed_readings`. This folder is
 * the only code that reads these tables. Each result comes from one statement, and so from one snapshot of all three and
 * of the catalogue of archived chunks.
 */
import type { ClientBase } from 'pg';
import { MAX_CHUNK_SPAN_US } from '../../../core/telemetry/chunk/chunk.ts';
import { DAY_US } from '../../../core/time/units.ts';
import { MAX_BLOCK_SPAN } from '../archive-catalogue.ts';
import { addArchivedSamples, type CataloguedBlock } from './archived-samples.ts';
import { decodeChunkBlock, decodePackedBlocks, type SampleBlock } from './sample-blocks.ts';
import type { OffsetPeriod } from '../../../core/records/calibration.ts';
import { keptPeriods, type VoidPeriod } from '../../../core/records/voids.ts';

export type Queryable = Pick<ClientBase, 'query'>;

/** Unix microseconds by the device's clock; `toUs` is exclusive. A missing bound is unlimited. */
export interface TimeRange {
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
}

export const intersectRanges = (a: TimeRange, b: TimeRange): { readonly fromUs: number; readonly toUs: number } => ({
  fromUs: Math.max(a.fromUs ?? -Infinity, b.fromUs ?? -Infinity),
  toUs: Math.min(a.toUs ?? Infinity, b.toUs ?? Infinity),
});

/** One metric of one device, optionally with its own time range, which narrows the query's. */
export interface SeriesKey extends TimeRange {
  readonly device: string;
  readonly metricId: number;
}

/**
 * - `stored`: every reading, with its raw value.
 * - `calibrated`: every reading, with its offset. For rules and evidence.
 * - `kept`: without deleted readings, with raw values.
 * - `corrected`: without deleted readings, with offsets. For what people see.
 */
export type SeriesView = 'stored' | 'calibrated' | 'kept' | 'corrected';

declare const VIEW: unique symbol;

/** What readers accept. Only `loadSeriesAs` makes one. */
export interface ViewedSeries<View extends SeriesView = SeriesView> extends SeriesKey {
  readonly [VIEW]: View;
  readonly offsets?: readonly OffsetPeriod[] | undefined;
  /** Ordered by their starts. */
  readonly voids?: readonly VoidPeriod[] | undefined;
}

export type InView<Series, View extends SeriesView = SeriesView> = Omit<Series, typeof VIEW> & ViewedSeries<View>;

export interface SeriesFilter extends TimeRange {
  /** Only readings that arrived in this range, by the server's clock. */
  readonly arrival?: TimeRange;
  readonly excludeLate?: boolean;
  readonly numbersOnly?: boolean;
  /** Maximum number of readings of each series. */
  readonly limit?: number;
  /** Applies `limit` to the newest readings instead of the oldest. */
  readonly newest?: boolean;
}

export interface SeriesRowsAndSamples<Row> {
  readonly rows: Row[];
  /** Unordered. With a `limit`, they contain at least the samples within it. */
  readonly blocks: SampleBlock[];
}

interface PlainColumns {
  readonly series: number;
  /** Null in a result row that comes from `readings`. */
  readonly has_samples: true | null;
}

interface ChunkColumns {
  readonly series: number;
  /** Null in a result row that comes from `readings`. */
  readonly data: Buffer | null;
  /** `timing` in a result row that comes from `packed_readings`. */
  readonly jitter: Buffer;
  /** Null unless the result row comes from `packed_readings`. */
  readonly step_ms: number | null;
  readonly samples: number;
  readonly late_samples: number;
  readonly first_us: number;
  readonly last_us: number;
  readonly chunk_received_us: number;
  readonly chunk_held: boolean;
  /** Null unless the result row comes from `archive_blocks`. */
  readonly archived: CataloguedBlock[] | null;
}

/** Maximum number of series that one query reads from the archive concurrently. */
const ARCHIVE_READERS = 8;

/** SQL for a timestamp in Unix microseconds. */
export const unixMicrosecondsSql = (column: string): string => `(extract(epoch FROM ${column}) * 1000000)::float8`;

/** The first midnight at or after a time. Packed readings that start before the time end before it. */
export const nextMidnightUs = (unixUs: number): number => Math.ceil(unixUs / DAY_US) * DAY_US;

/** The years 1 to 9999, which JavaScript and PostgreSQL write alike. */
const [MIN_TIMESTAMP_US, MAX_TIMESTAMP_US] = [-62_135_596_800e6, 253_402_300_799e6];

/** Formats a `timestamptz` parameter. Unlike an expression, it lets the planner skip partitions. Rounds up. */
export function formatTimestamptz(unixUs: number): string {
  if (unixUs < MIN_TIMESTAMP_US) return '-infinity';
  if (unixUs > MAX_TIMESTAMP_US) return 'infinity';
  const wholeUs = Math.ceil(unixUs);
  const fractionUs = ((wholeUs % 1000) + 1000) % 1000;
  const iso = new Date(Math.round((wholeUs - fractionUs) / 1000)).toISOString();
  return `${iso.slice(0, -1)}${String(fractionUs).padStart(3, '0')}Z`;
}

/**
 * Reads several series from all tables. Returns their parts in the order of `series`.
 *
 * A series with voids is read as the ranges between them. `selectRows` and `limit` apply to each of those separately.
 *
 * @param selectRows SQL that selects or aggregates from `scanned`, the matching rows of one series in `readings`
 * @param parameters for `selectRows`, from $12 on
 */
export async function querySeries<Row extends object>(
  database: Queryable,
  series: readonly ViewedSeries[],
  filter: SeriesFilter,
  selectRows: string,
  parameters: readonly unknown[] = [],
): Promise<SeriesRowsAndSamples<Row>[]> {
  if (series.every(({ voids }) => voids === undefined)) {
    return await queryRanges(database, series, filter, selectRows, parameters);
  }
  const kept = series.map(({ device, metricId, voids, ...own }) =>
    keptPeriods(intersectRanges(own, filter), voids).map((period) => ({ device, metricId, ...period })),
  );
  const found = await queryRanges<Row>(database, kept.flat(), filter, selectRows, parameters);
  return kept.map(({ length }) => {
    const parts = found.splice(0, length);
    return { rows: parts.flatMap(({ rows }) => rows), blocks: parts.flatMap(({ blocks }) => blocks) };
  });
}

/** @param maxBlocks archived blocks of each series among which a `limit` is expected to be reached */
async function queryRanges<Row extends object>(
  database: Queryable,
  series: readonly SeriesKey[],
  filter: SeriesFilter,
  selectRows: string,
  parameters: readonly unknown[],
  maxBlocks = 8,
): Promise<SeriesRowsAndSamples<Row>[]> {
  if (series.length === 0) return [];
  const ranges = series.map((key) => intersectRanges(key, filter));
  const fromUs = ranges.reduce((min, range) => Math.min(min, range.fromUs), Infinity);
  const toUs = ranges.reduce((max, range) => Math.max(max, range.toUs), -Infinity);
  const { arrival = {} } = filter;
  const midnight = `$${12 + parameters.length}`;
  const values = [
    series.map(({ device }) => device),
    series.map(({ metricId }) => metricId),
    ranges.map((range) => formatTimestamptz(range.fromUs)),
    ranges.map((range) => formatTimestamptz(range.toUs)),
    ...[fromUs, toUs, toUs + MAX_CHUNK_SPAN_US, arrival.fromUs ?? -Infinity, arrival.toUs ?? Infinity].map(
      formatTimestamptz,
    ),
    filter.excludeLate === true,
    filter.limit ?? null,
    ...parameters,
    formatTimestamptz(nextMidnightUs(toUs)),
  ];
  const parts = series.map((): SeriesRowsAndSamples<Row> => ({ rows: [], blocks: [] }));
  const plain = await database.query<Row & PlainColumns>(buildRowsQuery(filter, selectRows, midnight), values);
  if (plain.rows.every((row) => row.has_samples === null)) {
    for (const row of plain.rows) parts[row.series]?.rows.push(row);
    return parts;
  }
  const sql = buildQuery(filter, selectRows, midnight, maxBlocks);
  const { rows } = await database.query<Row & ChunkColumns>(sql, values);
  const catalogued = new Map<number, CataloguedBlock[]>();
  for (const row of rows) {
    const [own, range] = [parts[row.series], ranges[row.series]];
    if (own === undefined || range === undefined) continue;
    const { data, samples, first_us: firstUs, step_ms: stepMs, jitter: timing } = row;
    if (row.archived !== null) catalogued.set(row.series, row.archived);
    else if (data === null) own.rows.push(row);
    else if (stepMs === null) {
      const { last_us, late_samples, chunk_received_us: received_us, chunk_held: held } = row;
      const chunk = { data, samples, first_us: firstUs, jitter: timing, last_us, late_samples, received_us, held };
      own.blocks.push(decodeChunkBlock(chunk, 0, { ...filter, ...range }));
    } else own.blocks.push(...decodePackedBlocks({ data, samples, firstUs, stepMs, timing }, { ...filter, ...range }));
  }
  const pending = catalogued.entries();
  const readArchive = async (): Promise<boolean> => {
    for (const [index, blocks] of pending) {
      const [own, range, key] = [parts[index], ranges[index], series[index]];
      if (own === undefined || range === undefined || key === undefined) continue;
      const isFull = await addArchivedSamples(own.blocks, blocks, key.metricId, { ...filter, ...range });
      if (!isFull && filter.limit !== undefined && blocks.length === maxBlocks) return false;
    }
    return true;
  };
  const readers = Array.from({ length: Math.min(ARCHIVE_READERS, catalogued.size) }, readArchive);
  if ((await Promise.all(readers)).every(Boolean)) return parts;
  // Starts again instead of continuing, because blocks may move between two statements.
  return await queryRanges(database, series, filter, selectRows, parameters, 8 * maxBlocks);
}

const ARRIVED = 'received_at >= $8::timestamptz AND received_at < $9::timestamptz';
/** Offset of the series' header in `data`; negative if the chunk does not have the metric. */
const HEADER = `8 * (position(set_byte('\\x00'::bytea, 0, s.metric_id) IN metrics) - 1)`;
/** The constant bounds repeat those of the series, so that other partitions are left out of the plan. */
const MATCHING_CHUNKS = `
  chunks WHERE device_id = s.device_id AND last_at >= $5::timestamptz AND last_at < $7::timestamptz
    AND last_at >= greatest(s.from_at, g.from_at) AND last_at < least(s.to_at + g.max_span, g.to_at) AND first_at < s.to_at
    AND ${HEADER} >= 0 AND ${ARRIVED} AND (late_samples < samples OR NOT $10::boolean)`;
const matchingPacked = (midnight: string): string => `
  packed_readings WHERE device_id = s.device_id AND last_at >= $5::timestamptz AND last_at < ${midnight}::timestamptz
    AND last_at >= greatest(s.from_at, g.from_at) AND last_at < least(s.to_at + g.max_span, g.to_at) AND first_at < s.to_at
    AND ${HEADER} >= 0 AND max_received_at >= $8::timestamptz AND min_received_at < $9::timestamptz
    AND (late_samples < samples OR NOT $10::boolean)`;
const ALL_ARRIVED = 'AND min_received_at >= $8::timestamptz AND max_received_at < $9::timestamptz';
/** `data` as if the chunk had only this metric: its header with a new offset, and its samples. */
export const SERIES_DATA = `
  substring(data FROM header + 1 FOR 6) || '\\x0008'::bytea || substring(data
    FROM 256 * get_byte(data, header + 6) + get_byte(data, header + 7) + 1
    FOR (samples * get_byte(data, header + 1) + 7) / 8)`;

/**
 * Restricts chunks to those that a limit needs. It counts the samples of chunks that lie entirely in the range until
 * the limit is reached. Any chunk that overlaps those is needed too, since chunks may interleave.
 */
function limitChunks(matching: string, newest: boolean): string {
  const order = `ORDER BY last_at ${newest ? 'DESC' : ''}`;
  const edge = `(
    SELECT edge FROM (
      SELECT ${newest ? 'min(first_at) OVER so_far' : 'last_at'} AS edge,
             sum(samples - CASE WHEN $10 THEN late_samples ELSE 0 END) OVER so_far AS total
      FROM (SELECT first_at, last_at, samples, late_samples FROM ${matching}
              AND first_at >= s.from_at AND last_at < s.to_at ${order} LIMIT $11) whole
      WINDOW so_far AS (${order} ROWS UNBOUNDED PRECEDING)) counted
    WHERE total >= $11 LIMIT 1)`;
  return `CROSS JOIN LATERAL (SELECT coalesce(${edge}, '${newest ? '-' : ''}infinity') AS edge OFFSET 0) e`;
}

/** The days in which the series has packed readings, less those beyond the rows if these reach the limit. */
function packedRange(isLimited: boolean, newest: boolean): string {
  const edge = (aggregate: string): string => `(SELECT ${aggregate} FROM scanned HAVING count(*) = $11)`;
  return `(
    SELECT ${isLimited && newest ? `greatest(from_at, ${edge('min(time)')})` : 'from_at'} AS from_at,
      ${isLimited && !newest ? `least(to_at, ${edge(`max(time) + interval '24 hours'`)})` : 'to_at'} AS to_at,
      interval '24 hours' AS max_span
    FROM packed_ranges WHERE device_id = s.device_id AND metric_id = s.metric_id OFFSET 0)`;
}

/** The series' archived blocks as one JSON array. With a limit, only the nearest, and none beyond rows that reach it. */
function archivedBlocks({ limit, newest = false }: SeriesFilter, maxBlocks: number): string {
  const [from, to] = ['greatest(s.from_at, g.from_at)', 'least(s.to_at, g.to_at)'];
  const nearest = newest
    ? `AND last_at >= coalesce((SELECT min(time) FROM scanned HAVING count(*) = $11), '-infinity') ORDER BY last_at DESC`
    : `AND first_at <= coalesce((SELECT max(time) FROM scanned HAVING count(*) = $11), 'infinity') ORDER BY first_at`;
  return `
    SELECT json_agg(b) AS archived FROM chunk_ranges g CROSS JOIN LATERAL (
      SELECT object, start, bytes, sha256, newest -> s.metric_id::text AS sample,
        ${unixMicrosecondsSql('first_at')} AS first_us, ${unixMicrosecondsSql('last_at')} AS last_us
      FROM archive_blocks WHERE device_id = s.device_id AND NOT staged AND newest ? s.metric_id::text
        AND last_at >= ${from} AND last_at < ${to} + ${MAX_BLOCK_SPAN}
        AND first_at < ${to} AND first_at > ${from} - ${MAX_BLOCK_SPAN}
      ${limit === undefined ? 'OFFSET 0' : `${nearest} LIMIT ${maxBlocks}`}) b
    WHERE g.device_id = s.device_id AND g.metric_id = s.metric_id HAVING count(*) > 0`;
}

/**
 * Runs `select` for each series `s`, with its matching rows in `scanned`. LATERAL with LIMIT or OFFSET forces one index
 * scan per series.
 */
const forEachSeries = ({ newest = false, numbersOnly = false }: SeriesFilter, select: string): string => `
  SELECT s.ordinal::integer - 1 AS series, found.*
  FROM unnest($1::text[], $2::smallint[], $3::timestamptz[], $4::timestamptz[])
    WITH ORDINALITY AS s (device_id, metric_id, from_at, to_at, ordinal)
  CROSS JOIN LATERAL (
    WITH scanned AS (
      SELECT * FROM readings WHERE device_id = s.device_id AND metric_id = s.metric_id
        AND time >= $5::timestamptz AND time < $6::timestamptz AND time >= s.from_at AND time < s.to_at
        AND ${ARRIVED} AND NOT (late AND $10::boolean) ${numbersOnly ? 'AND value IS NOT NULL' : ''}
      ORDER BY time ${newest ? 'DESC' : ''} LIMIT $11::integer)
    ${select}) found`;

/**
 * Reads only `readings`, which takes a fraction of the time to plan. A series that may also have samples yields one row
 * with `has_samples` instead. PostgreSQL needs a type for each parameter, also for the two that this does not use.
 */
function buildRowsQuery(filter: SeriesFilter, selectRows: string, midnight: string): string {
  return forEachSeries(
    filter,
    `, samples AS (
       SELECT true AS has_samples WHERE $7::timestamptz IS NULL OR ${midnight}::timestamptz IS NULL
         OR EXISTS (SELECT FROM chunk_ranges WHERE device_id = s.device_id AND metric_id = s.metric_id)
         OR EXISTS (SELECT FROM ${packedRange(filter.limit !== undefined, filter.newest === true)} g
                    WHERE greatest(s.from_at, g.from_at) < least(s.to_at + g.max_span, g.to_at)))
     SELECT * FROM (SELECT * FROM (${selectRows}) selected WHERE NOT EXISTS (TABLE samples)) from_rows
     FULL JOIN samples ON false`,
  );
}

/** @param midnight the parameter that holds the first midnight after the range */
function buildQuery(filter: SeriesFilter, selectRows: string, midnight: string, maxBlocks: number): string {
  const { limit, newest = false } = filter;
  const withinEdge = newest ? 'AND last_at >= e.edge' : `AND last_at <= e.edge + g.max_span AND first_at <= e.edge`;
  const join = (matching: string, whole = ''): string => `
    ${limit === undefined ? '' : limitChunks(`${matching} ${whole}`, newest)} CROSS JOIN LATERAL (
      SELECT *, ${HEADER} AS header FROM ${matching} ${limit === undefined ? '' : withinEdge} OFFSET 0) c`;
  // FULL JOIN ON false is a union of unlike columns.
  return forEachSeries(
    filter,
    `SELECT * FROM (${selectRows}) from_rows
     FULL JOIN (
       SELECT ${SERIES_DATA} AS data, jitter, samples, late_samples, held AS chunk_held,
         ${unixMicrosecondsSql('first_at')} AS first_us, ${unixMicrosecondsSql('last_at')} AS last_us,
         ${unixMicrosecondsSql('received_at')} AS chunk_received_us, NULL::integer AS step_ms
       FROM chunk_ranges g ${join(MATCHING_CHUNKS)}
       WHERE g.device_id = s.device_id AND g.metric_id = s.metric_id
       UNION ALL
       SELECT ${SERIES_DATA}, timing, samples, NULL, NULL, ${unixMicrosecondsSql('first_at')}, NULL, NULL, step_ms
       FROM ${packedRange(limit !== undefined, newest)} g ${join(matchingPacked(midnight), ALL_ARRIVED)}
     ) from_chunks ON false
     FULL JOIN (${archivedBlocks(filter, maxBlocks)}) from_archive ON false`,
  );
}
