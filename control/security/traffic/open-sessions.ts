import type { ActiveSession } from '../../../contracts/api/security.ts';
import { successResult } from '../../../core/result.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { accountNotFound, accountAuditSubject } from '../../identity/accounts/stored-account.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { coversZonesSql } from '../../zone-scope.ts';

const MAX_SESSIONS = 500;

type Row = Omit<ActiveSession, 'created_at' | 'used_at' | 'country' | 'city'> & {
  readonly created_at: Date;
  readonly used_at: Date;
};

/** Lists the active sessions of all accounts, most recently used first. */
export async function listOpenSessions(
  { database }: DatabaseStore,
  actor: Actor,
): Promise<Outcome<readonly Omit<ActiveSession, 'country' | 'city'>[]>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const { rows } = await database.query<Row>(
    `SELECT s.id, a.handle, s.client, s.address, s.created_at, s.refreshed_at AS used_at
     FROM sessions s JOIN accounts a ON a.id = s.account_id
     WHERE s.ended_at IS NULL AND s.expires_at > now() ORDER BY s.refreshed_at DESC, s.id LIMIT ${MAX_SESSIONS}`,
  );
  return successResult(
    rows.map(({ created_at: createdAt, used_at: usedAt, ...session }) => ({
      ...session,
      created_at: createdAt.toISOString(),
      used_at: usedAt.toISOString(),
    })),
  );
}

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
    const subject = accountAuditSubject(handle);
    const audit = rows.map(
      ({ id: session }) => ({ action: 'session.end', subject, before: { session }, after: null }) as const,
    );
    return successResult({ result: rows.map(({ id }) => id), audit });
  });
}
