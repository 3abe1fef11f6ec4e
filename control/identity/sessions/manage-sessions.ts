import type { z } from 'zod';
import type { sessionListSchema } from '../../../contracts/api/sessions.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { accountAuditSubject } from '../accounts/stored-account.ts';

type Sessions = z.output<typeof sessionListSchema>;

const MAX_SESSIONS = 200;

type SessionRow = Omit<Sessions['items'][number], 'created_at' | 'used_at' | 'is_current'> & {
  readonly created_at: Date;
  readonly used_at: Date;
};

/**
 * Lists the actor's active sessions.
 * @param current the session that made the request
 */
export async function listSessions(
  { database }: DatabaseStore,
  actor: Actor,
  current: string | undefined,
): Promise<Outcome<Sessions>> {
  const { rows } = await database.query<SessionRow>(
    `SELECT s.id, s.client, s.address, s.created_at, s.refreshed_at AS used_at
     FROM sessions s JOIN accounts a ON a.id = s.account_id
     WHERE a.handle = $1 AND s.ended_at IS NULL AND s.expires_at > now() ORDER BY s.refreshed_at DESC, s.id LIMIT ${MAX_SESSIONS}`,
    [actor.name.replace(/^operator:/, '')],
  );
  return successResult({
    items: rows.map((row) => ({
      ...row,
      created_at: row.created_at.toISOString(),
      used_at: row.used_at.toISOString(),
      is_current: row.id === current,
    })),
  });
}

/** Counts the sessions of all accounts that can still be used. */
export async function countActiveSessions({ database }: DatabaseStore): Promise<Readonly<Record<string, number>>> {
  const { rows } = await database.query<{ client: string; count: number }>(
    `SELECT s.client, count(*)::int FROM sessions s JOIN accounts a ON a.id = s.account_id
     WHERE s.ended_at IS NULL AND s.expires_at > now() AND NOT a.disabled GROUP BY s.client`,
  );
  return { browser: 0, script: 0, ...Object.fromEntries(rows.map(({ client, count }) => [client, count])) };
}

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
    return successResult({
      result: rows.length,
      audit: rows.map(({ id: session }) => ({
        action: 'session.end' as const,
        subject: accountAuditSubject(handle),
        before: { session },
        after: null,
      })),
    });
  });
}
