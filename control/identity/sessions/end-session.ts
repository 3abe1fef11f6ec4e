import { accept } from '../../../core/result.ts';
import { subjectOfAccount } from '../accounts/stored-account.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

/**
 * Signs out and returns the number of sessions ended. Idempotent.
 * @param which one session, or `all` of the actor's account
 */
export async function endSessions(
  { database }: DatabaseStore,
  actor: Actor,
  which: { readonly session: string } | 'all',
): Promise<Outcome<number>> {
  const handle = actor.name.replace(/^operator:/, '');
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const { rows } = await client.query<{ id: string }>(
      `UPDATE sessions s SET ended_at = now(), ended_why = 'signed-out' FROM accounts a
       WHERE a.id = s.account_id AND a.handle = $1 AND s.ended_at IS NULL AND ($2::text IS NULL OR s.id = $2) RETURNING s.id`,
      [handle, which === 'all' ? null : which.session],
    );
    return accept({
      result: rows.length,
      audit: rows.map(({ id: session }) => ({
        action: 'session.end' as const,
        subject: subjectOfAccount(handle),
        before: { session },
        after: null,
      })),
    });
  });
}
