import type { AlertDays } from '../../../contracts/api/alerts.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { accept } from '../../../core/result.ts';
import { openTimeZone } from '../../../core/time/local-steps.ts';
import type { Actor } from '../../actor.ts';
import { type Outcome, rejectField } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { ALERT_FILTER_SQL, alertFilterParams, type AlertSearchFilter } from './alert-filter.ts';
import { waitForStoredAlerts } from './wait-for-stored-alerts.ts';

/** Enough for a chart of more than a year. */
const MAX_DAYS = 400;

interface DayRow {
  readonly day: string;
  readonly alerts: Partial<Record<Severity, number>>;
}

/** Counts the matching alerts by severity and day in the given time zone. */
export async function countAlertDays(
  stores: Stores,
  actor: Actor,
  { time_zone: timeZone, ...filter }: AlertSearchFilter & { readonly time_zone: string },
): Promise<Outcome<AlertDays>> {
  if (openTimeZone(timeZone) === undefined) {
    return rejectField('time_zone', 'is not the name of a time zone, such as Europe/Budapest');
  }
  await waitForStoredAlerts(stores);
  const { database } = stores;
  const { rows } = await database.query<DayRow>(
    `SELECT day, jsonb_object_agg(severity, alerts) AS alerts
     FROM (SELECT to_char(a.raised_at AT TIME ZONE $14, 'YYYY-MM-DD') AS day, a.severity, count(*) AS alerts
           FROM alerts a WHERE ${ALERT_FILTER_SQL} GROUP BY 1, 2) counted
     GROUP BY day ORDER BY day DESC LIMIT ${MAX_DAYS}`,
    [...(await alertFilterParams(database, actor, filter)), timeZone],
  );
  return accept({ items: rows });
}
