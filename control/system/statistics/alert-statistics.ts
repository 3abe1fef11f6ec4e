import type { Pool } from 'pg';
import type { Severity } from '../../../core/alerts/alert.ts';
import { inIncidentSql, newestOfIncidentSql } from '../../alerting/alerts/incidents.ts';
import { alertInZoneSql, alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';
import { inTimeRangeSql, bucketNumberSql, type StatisticsScope } from './statistics-scope.ts';

export interface AlertCountBucket {
  readonly step: number;
  readonly severity: Severity;
  readonly alerts: number;
}

/** Time to acknowledge an alert. */
export interface AcknowledgementStatistics {
  readonly alerts: number;
  readonly median_s: number | null;
  readonly slowest_s: number | null;
}

export interface AlertStatistics {
  readonly steps: readonly AlertCountBucket[];
  readonly acknowledged: AcknowledgementStatistics;
}

type StatisticsRow = Omit<AcknowledgementStatistics, 'alerts'> & {
  /** Null in the totals row. */
  readonly step: number | null;
  readonly severity: Severity;
  readonly alerts: number;
  readonly acknowledged: number;
};

/** SQL condition for the alerts that statistics count. $3 is the zones, $4 the device. */
export const ALERT_STATISTICS_FILTER_SQL = `a.status = 'Actual' AND ${inTimeRangeSql('a.raised_at')} AND ($4::text IS NULL OR a.subject = $4)
  AND ${alertVisibleSql('$3')}`;

const countedAlertSql = ({ group }: StatisticsScope): string =>
  group === undefined
    ? ALERT_STATISTICS_FILTER_SQL
    : `${ALERT_STATISTICS_FILTER_SQL} AND ${newestOfIncidentSql(`a.status = 'Actual'`, alertVisibleSql('$3'))}`;

/** A later alert inherits the acknowledgement at once, so an incident's wait runs from its first alert. */
const waitSql = ({ group }: StatisticsScope): string =>
  group === undefined
    ? 'counted.acknowledged_at - counted.raised_at'
    : `CASE WHEN counted.follows IS NULL THEN counted.acknowledged_at - counted.raised_at ELSE (
        SELECT min(a.acknowledged_at) - min(a.raised_at) FROM alerts a
        WHERE ${inIncidentSql('counted.incident_id')} AND ${alertVisibleSql('$3')}) END`;

export const statisticsSqlParams = ({ stepsS, toS, zones, device }: StatisticsScope): unknown[] => [
  stepsS,
  toS,
  zones,
  device ?? null,
];

export async function loadAlertStatistics(database: Pool, scope: StatisticsScope): Promise<AlertStatistics> {
  const { rows } = await database.query<StatisticsRow>(
    `SELECT step, severity, count(*)::int AS alerts, count(took_s)::int AS acknowledged,
            percentile_cont(0.5) WITHIN GROUP (ORDER BY took_s) AS median_s, max(took_s) AS slowest_s
     FROM (SELECT ${bucketNumberSql('counted.raised_at')} AS step, counted.severity,
                  CASE WHEN waited IS NOT NULL THEN greatest(0, date_part('epoch', waited)) END AS took_s
           FROM (SELECT a.* FROM alerts a WHERE ${countedAlertSql(scope)}) counted,
             LATERAL (SELECT ${waitSql(scope)} AS waited) wait) timed
     GROUP BY GROUPING SETS ((step, severity), ())`,
    statisticsSqlParams(scope),
  );
  const all = rows.find(({ step }) => step === null);
  return {
    steps: rows.flatMap(({ step, severity, alerts }) => (step === null ? [] : [{ step, severity, alerts }])),
    acknowledged: {
      alerts: all?.acknowledged ?? 0,
      median_s: all?.median_s ?? null,
      slowest_s: all?.slowest_s ?? null,
    },
  };
}

/** Counts alerts by zone. An alert may count in several zones; one outside all zones counts under null. */
export async function countAlertsByZone(
  database: Pool,
  scope: StatisticsScope,
): Promise<ReadonlyMap<string | null, number>> {
  const { rows } = await database.query<{ zone: string | null; alerts: number }>(
    `SELECT z.id AS zone, count(*)::int AS alerts FROM alerts a LEFT JOIN zones z ON ${alertInZoneSql('z.id')}
     WHERE ${countedAlertSql(scope)} GROUP BY z.id`,
    statisticsSqlParams(scope),
  );
  return new Map(rows.map(({ zone, alerts }) => [zone, alerts]));
}
