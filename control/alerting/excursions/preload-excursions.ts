import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { loadCalibratedWindows } from '../../fleet/readings/series-views.ts';
import { outlineExcursion, type ExcursionSource } from './excursion.ts';
import { isMeasurable, metricNamesOf, type PreloadedExcursion } from './measure-excursion.ts';
import { findPreviousEndsMs } from './previous-ends.ts';

/** Reads what `measureExcursion` usually needs, in three statements for all the alerts. */
export async function preloadExcursions(
  database: Queryable,
  alerts: readonly ExcursionSource[],
): Promise<ReadonlyMap<ExcursionSource, PreloadedExcursion>> {
  const excursions = alerts.flatMap((alert) => {
    const outline = outlineExcursion(alert);
    return isMeasurable(outline) ? [{ alert, outline }] : [];
  });
  const series = await loadCalibratedWindows(
    database,
    excursions.map(({ alert, outline }) => ({
      device: alert.subject,
      names: metricNamesOf(outline),
      atUs: Math.round(outline.startedMs * 1000),
    })),
  );
  const endsMs = await findPreviousEndsMs(database, excursions);
  return new Map(
    excursions.map(({ alert }, index) => [alert, { series: series[index] ?? [], previousEndMs: endsMs[index] }]),
  );
}
