import { z } from 'zod';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { FITS, valuesOf, type AlertChoice } from './alert-choice.ts';
import { describeAlerts } from './describe-alert.ts';
import { SELECT_ALERT, type StoredAlert } from './stored-alert.ts';
import { untilAlertsStored } from './until-stored.ts';
import { toReadable } from './warned-alert.ts';

/** When it began, Unix microseconds, and its id. */
const placeSchema = z.tuple([z.string().regex(/^-?\d{1,18}$/), z.uuid()]);

/** The newest first. */
export async function listAlerts(
  stores: Stores,
  actor: Actor,
  { limit, after, ...choice }: AlertChoice & PageQuery,
): Promise<Outcome<{ items: Alert[]; next: string | null }>> {
  const place = decodePageCursor(placeSchema, after);
  if (!place.ok) return place;
  await untilAlertsStored(stores);
  const { database } = stores;
  const { rows } = await database.query<StoredAlert>(
    `${SELECT_ALERT}
     WHERE ${FITS}
       AND ($14::bigint IS NULL OR (a.raised_at, a.id) < (timestamptz 'epoch' + $14 * interval '1 microsecond', $15::uuid))
     ORDER BY a.raised_at DESC, a.id DESC LIMIT $16`,
    [...(await valuesOf(database, actor, choice)), ...(place.value ?? [null, null]), limit + 1],
  );
  const page = pageOfRows(rows, limit, {
    map: toReadable,
    sortKey: ({ began_us: beganUs, id }) => [beganUs, id],
  });
  return accept({ items: [...(await describeAlerts(database, actor, page.items))], next: page.next });
}
