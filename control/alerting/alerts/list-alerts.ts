import { z } from 'zod';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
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
