import { querySeries, unixMicrosecondsSql, type Queryable, type ViewedSeries } from './series-query.ts';

/** Consecutive readings with the same text. */
interface TextRun {
  readonly value: string;
  readonly firstUs: number;
  readonly lastUs: number;
}

interface RunRow extends TextRun {
  readonly scanned: number;
  readonly oldestUs: number;
}

const SELECT_RUNS = `
  SELECT value_string AS value, ${unixMicrosecondsSql('min(time)')} AS "firstUs", ${unixMicrosecondsSql('max(time)')} AS "lastUs",
    (SELECT count(*)::integer FROM scanned) AS scanned, (SELECT ${unixMicrosecondsSql('min(time)')} FROM scanned) AS "oldestUs"
  FROM (
    SELECT time, value_string, count(*) FILTER (WHERE is_first) OVER (ORDER BY time) AS run FROM (
      SELECT time, value_string, value_string IS DISTINCT FROM lag(value_string) OVER by_time
        OR time - lag(time) OVER by_time > make_interval(secs => $12::float8) AS is_first
      FROM scanned WINDOW by_time AS (ORDER BY time)) marked) numbered
  WHERE value_string IS NOT NULL GROUP BY run, value_string`;

/**
 * Texts have no rollups, so the newest `limit` readings are reduced to their runs, in time order.
 * @param maxGapS a longer silence ends a run
 */
export async function readTextRuns(
  database: Queryable,
  series: readonly ViewedSeries[],
  { limit, maxGapS }: { readonly limit: number; readonly maxGapS: number },
): Promise<{ readonly runs: readonly TextRun[]; readonly isTruncated: boolean }> {
  const parts = await querySeries<RunRow>(database, series, { limit, newest: true }, SELECT_RUNS, [maxGapS]);
  const rows = parts.flatMap((part) => part.rows).sort((a, b) => a.firstUs - b.firstUs);
  // Each series, and each range between voids, has its own limit.
  const completeFromUs = rows.findLast(({ scanned }) => scanned === limit)?.oldestUs;
  return {
    runs: rows.filter(({ firstUs }) => firstUs >= (completeFromUs ?? -Infinity)),
    isTruncated: completeFromUs !== undefined,
  };
}
