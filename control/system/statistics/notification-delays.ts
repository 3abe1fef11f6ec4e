import type { Pool } from 'pg';
import type { Statistics } from '../../../contracts/api/statistics.ts';
import { COUNTED_ALERTS, scopeParams } from './alert-statistics.ts';
import type { StatisticsScope } from './statistics-scope.ts';

/** More points would be indistinguishable on a chart. */
const MAX_ALERTS = 500;

export const NO_NOTIFICATION_DELAYS: Statistics['told'] = { median_s: null, slowest_s: null, alerts: [] };

/** Loads the median notification delay of each recent alert. */
export async function loadNotificationDelays(database: Pool, scope: StatisticsScope): Promise<Statistics['told']> {
  const { rows } = await database.query<{ at: Date; half_s: number }>(
    `SELECT a.raised_at AS at, told.half_s
     FROM (SELECT a.id, a.raised_at FROM alerts a WHERE ${COUNTED_ALERTS} ORDER BY a.raised_at DESC LIMIT ${MAX_ALERTS}) a
     CROSS JOIN LATERAL (
       SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY greatest(0, date_part('epoch', d.done_at - d.created_at))) AS half_s
       FROM deliveries d WHERE d.alert_id = a.id AND d.state = 'delivered') told
     WHERE told.half_s IS NOT NULL ORDER BY a.raised_at`,
    scopeParams(scope),
  );
  const medians = rows.map(({ half_s: halfS }) => halfS).sort((a, b) => a - b);
  return {
    median_s: medians[Math.floor((medians.length - 1) / 2)] ?? null,
    slowest_s: medians.at(-1) ?? null,
    alerts: rows.map(({ at, half_s: halfS }) => ({ at: at.toISOString(), half_s: halfS })),
  };
}
