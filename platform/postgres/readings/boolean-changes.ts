import { querySeries, unixMicrosecondsSql, type Queryable, type ViewedSeries } from './series-query.ts';

interface ChangeRow {
  readonly time_us: number;
  readonly value_bool: boolean | null;
  readonly scanned: number;
  readonly is_last: boolean;
}

const SELECT_CHANGES = `
  SELECT ${unixMicrosecondsSql('time')} AS time_us, value_bool, scanned, next IS NULL AS is_last FROM (
    SELECT time, value_bool, lag(value_bool) OVER (ORDER BY time) AS previous, lead(time) OVER (ORDER BY time) AS next,
      count(*) OVER ()::integer AS scanned FROM scanned) neighbours
  WHERE value_bool IS DISTINCT FROM previous OR next IS NULL`;

export interface BooleanChanges {
  /** The first reading, each one that differs from its predecessor, and the last one, in time order. */
  readonly changes: readonly { readonly timeUs: number; readonly value: boolean }[];
  /** Time of the last scanned reading, if `limit` was reached. */
  readonly truncatedAtUs: number | undefined;
}

/** Booleans have no rollups, so a long range is reduced to its changes. */
export async function readBooleanChanges(
  database: Queryable,
  series: ViewedSeries,
  limit: number,
): Promise<BooleanChanges> {
  const [part] = await querySeries<ChangeRow>(database, [series], { limit }, SELECT_CHANGES);
  const rows = (part?.rows ?? []).sort((a, b) => a.time_us - b.time_us);
  // Each range between voids has its own limit.
  const truncatedAtUs = rows.find(({ is_last: isLast, scanned }) => isLast && scanned === limit)?.time_us;
  const complete = rows.filter(({ time_us: timeUs }) => timeUs <= (truncatedAtUs ?? Infinity));
  return {
    changes: complete.flatMap(({ time_us: timeUs, value_bool: value }) => (value === null ? [] : { timeUs, value })),
    truncatedAtUs,
  };
}
