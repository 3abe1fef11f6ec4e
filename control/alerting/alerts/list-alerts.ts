import { z } from 'zod';
import type { Alert, AlertDays } from '../../../contracts/api/alerts.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { accept } from '../../../core/result.ts';
import { openTimeZone } from '../../../core/time/local-steps.ts';
import type { Actor } from '../../actor.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import { type Outcome, rejectField } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { ALERT_FILTER_SQL, alertFilterParams, type AlertSearchFilter } from './alert-filter.ts';
import { describeAlerts } from './describe-alert.ts';
import { SELECT_ALERT, type StoredAlert } from './stored-alert.ts';
import { waitForStoredAlerts } from './wait-for-stored-alerts.ts';
import { redactOutsideAlert } from './warned-alert.ts';

/** Pagination cursor: the alert's start time in Unix microseconds, and its id. */
const cursorSchema = z.tuple([z.string().regex(/^-?\d{1,18}$/), z.uuid()]);

/** Lists the matching alerts, newest first. */
export async function listAlerts(
  stores: Stores,
  actor: Actor,
  { limit, after, ...filter }: AlertSearchFilter & PageQuery,
): Promise<Outcome<{ items: Alert[]; next: string | null }>> {
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  await waitForStoredAlerts(stores);
  const { database } = stores;
  const { rows } = await database.query<StoredAlert>(
    `${SELECT_ALERT}
     WHERE ${ALERT_FILTER_SQL}
       AND ($14::bigint IS NULL OR (a.raised_at, a.id) < (timestamptz 'epoch' + $14 * interval '1 microsecond', $15::uuid))
     ORDER BY a.raised_at DESC, a.id DESC LIMIT $16`,
    [...(await alertFilterParams(database, actor, filter)), ...(cursor.value ?? [null, null]), limit + 1],
  );
  const page = pageOfRows(rows, limit, {
    map: redactOutsideAlert,
    sortKey: ({ began_us: beganUs, id }) => [beganUs, id],
  });
  return accept({ items: [...(await describeAlerts(database, actor, page.items))], next: page.next });
}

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
