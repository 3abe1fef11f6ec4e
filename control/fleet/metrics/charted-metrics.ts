import type { Pool } from 'pg';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { isUnlisted, type ConfiguredSeries } from './metric-settings.ts';

/** A series that contributes to a chart. */
export type ChartPart = ConfiguredSeries & {
  /** The `metricId` of the chart's own metric. */
  readonly chartId: number;
  /** For a merged series, the end of its contribution. */
  readonly untilMs?: number;
};

/** The series that are merged into some charts. */
export function mergedParts<Series extends ConfiguredSeries>(
  all: readonly Series[],
  charts: readonly ConfiguredSeries[],
): (Series & ChartPart)[] {
  return all.flatMap((source) => {
    const target = charts.find(({ device, metricId }) => device === source.device && metricId === source.mergedInto);
    if (target === undefined || source.mergedAtUs === null) return [];
    return { ...source, chartId: target.metricId, untilMs: source.mergedAtUs / 1000 };
  });
}

/** Leaves out the merged and deleted series that were not sent again. It needs no statement if there are none. */
export async function withoutUnlisted<Series extends ConfiguredSeries>(
  database: Pool,
  series: readonly Series[],
): Promise<readonly Series[]> {
  const doubtful = series.filter(({ mergedAtUs, wasDeleted }) => mergedAtUs !== null || wasDeleted);
  if (doubtful.length === 0) return series;
  const sinceMerge = doubtful.map((each) => ({ ...each, fromUs: each.mergedAtUs ?? undefined }));
  const newest = await readLatestReadings(database, await loadSeriesAs(database, sinceMerge, 'kept'));
  return series.filter((each) => !isUnlisted(each, newest[doubtful.indexOf(each)]?.timeUs));
}
