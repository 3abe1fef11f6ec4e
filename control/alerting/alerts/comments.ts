import type { Pool } from 'pg';
import type { addCommentSchema, AlertComment } from '../../../contracts/api/alerts.ts';
import type { z } from 'zod';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { findStoredAlert, authorNameOf, unixMsSql } from './stored-alert.ts';
import { refuseAlertChange } from './warned-alert.ts';
import { waitUntilAlertsPersisted } from './wait-for-stored-alerts.ts';
import { toIsoTimestamp, optionalTokenName } from './wire.ts';
import { tokenNameSql } from '../../identity/tokens/token-names.ts';

interface StoredComment extends Omit<AlertComment, 'at'> {
  readonly token: string | null;
  readonly at_ms: number;
}

const COMMENT = `id::text, author AS by, ${tokenNameSql('author')} AS token, text, ${unixMsSql('written_at')} AS at_ms`;
const MAX_COMMENTS = 1000;

/** Loads an alert's comments, oldest first. */
export async function loadComments(database: Pool, alertId: string): Promise<AlertComment[]> {
  const { rows } = await database.query<StoredComment>(
    `SELECT * FROM (SELECT ${COMMENT}, id AS place FROM alert_comments WHERE alert_id = $1 ORDER BY id DESC LIMIT $2) newest
     ORDER BY place`,
    [alertId, MAX_COMMENTS],
  );
  return rows.map(describe);
}

export async function addComment(
  stores: Stores,
  actor: Actor,
  alertId: string,
  { text }: z.output<typeof addCommentSchema>,
): Promise<Outcome<AlertComment>> {
  await waitUntilAlertsPersisted(stores);
  const { database } = stores;
  if ((await findStoredAlert(database, actor, alertId)) === undefined)
    return await refuseAlertChange(database, actor, alertId);
  return await changeWithAudit(database, actor, 'operator', async (client) => {
    const { rows } = await client.query<StoredComment>(
      `INSERT INTO alert_comments (alert_id, author, text) VALUES ($1, $2, $3) RETURNING ${COMMENT}`,
      [alertId, authorNameOf(actor), text],
    );
    const [added] = rows;
    if (added === undefined) throw new Error('a comment was not stored');
    const after = { comment: added.id, text };
    return successResult({
      result: describe(added),
      audit: [{ action: 'alert.comment', subject: `alert:${alertId}`, before: null, after }],
    });
  });
}

const describe = ({ id, by, token, text, at_ms: atMs }: StoredComment): AlertComment => ({
  id,
  by,
  ...optionalTokenName(token),
  at: toIsoTimestamp(atMs),
  text,
});
