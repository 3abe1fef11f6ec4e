import type { SeriesKey } from '../../../platform/postgres/readings/series-query.ts';
import type { ChartPart } from '../metrics/charted-metrics.ts';
import type { SeriesHistory } from './series-history.ts';

/**
 * Adds the histories of merged series to those of their targets.
 * @param histories those of `targets`, and then those of `sources`
 */
export function withMergedHistories(
  histories: readonly SeriesHistory[],
  targets: readonly SeriesKey[],
  sources: readonly ChartPart[],
): SeriesHistory[] {
  const merged = histories.slice(0, targets.length);
  for (const [index, { device, chartId, untilMs = Infinity }] of sources.entries()) {
    const place = targets.findIndex((target) => target.device === device && target.metricId === chartId);
    const own = merged[place];
    const added = histories[targets.length + index];
    if (own === undefined || added === undefined) continue;
    const buckets = (untilMs - Date.parse(own.from)) / (own.step_s * 1000);
    const combine = (field: 'min' | 'max') =>
      own[field].map((value, at) => {
        const other = at < buckets ? (added[field][at] ?? null) : null;
        return value === null || other === null ? (value ?? other) : Math[field](value, other);
      });
    merged[place] = { ...own, min: combine('min'), max: combine('max') };
  }
  return merged;
}
