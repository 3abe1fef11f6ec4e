import type { Pool } from 'pg';
import type { Severity } from '../../../core/alerts/alert.ts';
import { inRange, stepOf, type StatisticsScope } from './statistics-scope.ts';

export interface AlertStep {
  readonly step: number;
  readonly severity: Severity;
  readonly alerts: number;
}

/** How long it took until somebody was on each. */
export interface Acknowledged {
  readonly alerts: number;
  readonly median_s: number | null;
  readonly slowest_s: number | null;
}

export interface AlertFigures {
  readonly steps: readonly AlertStep[];
  readonly acknowledged: Acknowledged;
}

type FiguresRow = Omit<Acknowledged, 'alerts'> & {
  /** Null in the row of all. */
  readonly step: number | null;
  readonly severity: Severity;
  readonly alerts: number;
  readonly acknowledged: number;
};

/** $3 are the zones, $4 the device. */
export const COUNTED_ALERTS = `a.status = 'Actual' AND ${inRange('a.raised_at')} AND ($4::text IS NULL OR a.subject = $4)
  AND ($3::text[] IS NULL OR EXISTS (
    SELECT 1 FROM zones z WHERE z.id = ANY($3) AND ST_Covers(z.area, a.position::geometry)))`;

export const valuesOf = ({ stepsS, toS, zones, device }: StatisticsScope): unknown[] => [
  stepsS,
  toS,
  zones,
  device ?? null,
];

export async function countAlerts(database: Pool, scope: StatisticsScope): Promise<AlertFigures> {
  const { rows } = await database.query<FiguresRow>(
    `SELECT step, severity, count(*)::int AS alerts, count(took_s)::int AS acknowledged,
            percentile_cont(0.5) WITHIN GROUP (ORDER BY took_s) AS median_s, max(took_s) AS slowest_s
     FROM (SELECT ${stepOf('a.raised_at')} AS step, a.severity,
                  CASE WHEN a.acknowledged_at IS NOT NULL
                       THEN greatest(0, date_part('epoch', a.acknowledged_at - a.raised_at)) END AS took_s
           FROM alerts a WHERE ${COUNTED_ALERTS}) counted
     GROUP BY GROUPING SETS ((step, severity), ())`,
    valuesOf(scope),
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

/** By zone; an alert may be in several, and one that is in none counts under null. */
export async function countAlertsByZone(
  database: Pool,
  scope: StatisticsScope,
): Promise<ReadonlyMap<string | null, number>> {
  const { rows } = await database.query<{ zone: string | null; alerts: number }>(
    `SELECT z.id AS zone, count(*)::int AS alerts FROM alerts a LEFT JOIN zones z ON ST_Covers(z.area, a.position::geometry)
     WHERE ${COUNTED_ALERTS} GROUP BY z.id`,
    valuesOf(scope),
  );
  return new Map(rows.map(({ zone, alerts }) => [zone, alerts]));
}
