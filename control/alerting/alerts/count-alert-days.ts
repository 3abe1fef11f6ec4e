import type { AlertDays } from '../../../contracts/api/alerts.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { accept } from '../../../core/result.ts';
import { openTimeZone } from '../../../core/time/local-steps.ts';
import type { Actor } from '../../actor.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { FITS, valuesOf, type AlertChoice } from './alert-choice.ts';
import { untilAlertsStored } from './until-stored.ts';

/** More than anybody looks at in one picture. */
const MOST_DAYS = 400;

interface DayRow {
  readonly day: string;
  readonly alerts: Partial<Record<Severity, number>>;
}

/** How many alerts there were on each day of a time zone, by severity. */
export async function countAlertDays(
  stores: Stores,
  actor: Actor,
  { time_zone: timeZone, ...choice }: AlertChoice & { readonly time_zone: string },
): Promise<Outcome<AlertDays>> {
  if (openTimeZone(timeZone) === undefined) {
    const detail = 'is not the name of a time zone, such as Europe/Budapest';
    return rejectWith('schema-invalid', `time_zone ${detail}`, [{ pointer: '/time_zone', detail }]);
  }
  await untilAlertsStored(stores);
  const { database } = stores;
  const { rows } = await database.query<DayRow>(
    `SELECT day, jsonb_object_agg(severity, alerts) AS alerts
     FROM (SELECT to_char(a.raised_at AT TIME ZONE $14, 'YYYY-MM-DD') AS day, a.severity, count(*) AS alerts
           FROM alerts a WHERE ${FITS} GROUP BY 1, 2) counted
     GROUP BY day ORDER BY day DESC LIMIT ${MOST_DAYS}`,
    [...(await valuesOf(database, actor, choice)), timeZone],
  );
  return accept({ items: rows });
}
