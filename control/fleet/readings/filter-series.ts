import type { Pool } from 'pg';
import type { LatestReadingsQuery } from '../../../contracts/api/latest-readings.ts';
import type { StaleLimits } from '../../../core/telemetry/stale.ts';
import type { NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { STALE_LIMIT_COLUMNS } from '../../../platform/postgres/readings/stale-sql.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { intersectZones } from '../../zone-scope.ts';
import { METRIC_SETTINGS_COLUMNS, type MetricSettings } from '../metrics/metric-settings.ts';

export type SeriesFilters = Pick<LatestReadingsQuery, 'device' | 'tag' | 'zone' | 'metric'>;
export type SeriesPosition = readonly [device: string, metricId: number];

export type FilteredSeries = NamedSeries & StaleLimits & MetricSettings;

const SELECT_SERIES = `
  SELECT m.device_id AS device, m.metric_id AS "metricId", m.name, m.unit, ${STALE_LIMIT_COLUMNS}, ${METRIC_SETTINGS_COLUMNS}
  FROM metrics m JOIN devices d ON d.id = m.device_id
  WHERE d.retired_at IS NULL AND ${deviceVisibleSql('$1')}
    AND ($2::text[] IS NULL OR d.id = ANY($2)) AND ($3::text[] IS NULL OR d.tags && $3)
    AND ($4::text[] IS NULL OR m.name = ANY($4)) AND d.id >= $5 AND (m.device_id, m.metric_id) > ($5, $6)
  ORDER BY m.device_id, m.metric_id LIMIT $7`;

export const positionOfSeries = ({ device, metricId }: NamedSeries): SeriesPosition => [device, metricId];

/** Lists the matching series that the actor may see, in the order of their positions. Retired devices have none. */
export async function filterSeries(
  database: Pool,
  actor: Actor,
  { device, tag, zone, metric }: SeriesFilters,
  limit: number,
  after: SeriesPosition = ['', 0],
): Promise<FilteredSeries[]> {
  const zones = intersectZones(actor.zones, zone ?? null);
  const values = [zones, device ?? null, tag ?? null, metric ?? null, ...after, limit];
  return (await database.query<FilteredSeries>(SELECT_SERIES, values)).rows;
}
