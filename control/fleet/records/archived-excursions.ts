import type { Pool } from 'pg';
import type { ReportExcursion } from '../../../contracts/api/records.ts';
import { archivedMetricName } from '../../../core/telemetry/archived-metric.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import type { SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import { loadTimeline } from './load-timeline.ts';
import type { ReportPeriod } from './report-period.ts';

/**
 * Sets `stored_as` of the excursions whose readings have had another name since a unit was corrected.
 * @param series all of the device's
 */
export async function markArchivedExcursions(
  database: Pool,
  series: readonly SeriesAs<'stored'>[],
  excursions: readonly ReportExcursion[],
  { retention }: ReportPeriod,
): Promise<void> {
  for (const excursion of excursions) {
    const metric = excursion.peak?.metric ?? excursion.metric;
    const archived = series.filter(({ name }) => archivedMetricName.originalOf(name) === metric);
    if (archived.length === 0) continue;
    const atMs = Date.parse(excursion.peak?.at ?? excursion.started_at);
    const hourMs = Math.floor(atMs / HOUR_MS) * HOUR_MS;
    let latest = -Infinity;
    for (const each of [...series.filter(({ name }) => name === metric), ...archived]) {
      const { timeline } = await loadTimeline(database, each, hourMs, atMs + 1, retention.minutes);
      const start = timeline.starts.at(-1) ?? -Infinity;
      if (start > latest && each.name !== metric) excursion.stored_as = each.name;
      latest = Math.max(latest, start);
    }
  }
}
