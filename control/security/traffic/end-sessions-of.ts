import { accept } from '../../../core/result.ts';
import { accountNotFound, subjectOfAccount } from '../../identity/accounts/stored-account.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { coversZonesSql } from '../../zone-scope.ts';

/** Ends all sessions of an account and returns their ids. */
export async function endAccountSessions(
  { database }: DatabaseStore,
  actor: Actor,
  handle: string,
): Promise<Outcome<readonly string[]>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const { rowCount } = await client.query(
      `SELECT FROM accounts WHERE handle = $1 AND ${coversZonesSql('$2', 'zones')}`,
      [handle, actor.zones],
    );
    if (rowCount === 0) return accountNotFound(handle);
    const { rows } = await client.query<{ id: string }>(
      `UPDATE sessions s SET ended_at = now(), ended_why = 'by-operator' FROM accounts a
       WHERE a.id = s.account_id AND a.handle = $1 AND s.ended_at IS NULL RETURNING s.id`,
      [handle],
    );
    const subject = subjectOfAccount(handle);
    const audit = rows.map(
      ({ id: session }) => ({ action: 'session.end', subject, before: { session }, after: null }) as const,
    );
    return accept({ result: rows.map(({ id }) => id), audit });
  });
}
