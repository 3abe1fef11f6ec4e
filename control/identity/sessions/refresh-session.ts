import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import { decideTokenRotation } from '../../../core/access/refresh-rotation.ts';
import { successResult } from '../../../core/result.ts';
import { insertSecurityEvents } from '../../../platform/postgres/security-event-store.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { appendAudit } from '../../security/audit/append-audit.ts';
import { findAccountBy, accountAuditSubject, type AccountStores } from '../accounts/stored-account.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { sessionEnded } from './find-permissions.ts';
import {
  accountActor,
  SESSION_IDLE_DAYS,
  type ClientKind,
  type OpenedSession,
  type SignInClientInfo,
} from './open-session.ts';
import type { RefreshTokenClaims } from './session-secrets.ts';

interface SessionRow {
  readonly account_id: string;
  readonly client: ClientKind;
  readonly generation: number;
  readonly replaced_at_ms: readonly number[];
}

/**
 * Rotates a session's refresh token. Reuse of a token that was superseded long ago indicates theft and ends the
 * session.
 * @param source must be the same kind of client that signed in
 */
export async function refreshSession(
  { database, keyRing }: AccountStores,
  { session, generation: used }: RefreshTokenClaims,
  { client: clientKind, address }: SignInClientInfo,
  nowMs: number,
): Promise<Outcome<OpenedSession>> {
  return await inTransaction(database, async (client) => {
    const row = await lockSession(client, session);
    const account = row === undefined ? undefined : await findAccountBy(client, keyRing, 'id', row.account_id);
    if (row?.client !== clientKind || account === undefined || account.disabled) return sessionEnded();
    const { generation, replaced_at_ms: replacedAtMs, client: kind } = row;
    const decision = decideTokenRotation({ generation, replacedAtMs }, used, nowMs);
    if (decision.kind === 'stolen') {
      await client.query(`UPDATE sessions SET ended_at = now(), ended_why = 'stolen' WHERE id = $1`, [session]);
      const event = { kind: 'session-stolen', actor: 'api', device: null, code: null, detail: {} } as const;
      await insertSecurityEvents(client, [{ id: randomUUID(), at_ms: nowMs, address, ...event }]);
      const subject = accountAuditSubject(account.handle);
      const after = { session, why: 'stolen' };
      await appendAudit(client, accountActor(account, address), [
        { action: 'session.end', subject, before: { session }, after },
      ]);
      return errorOutcome(
        'session-stolen',
        'an old refresh token was used again: the session has ended, sign in again',
      );
    }
    if (decision.kind === 'rotated') {
      await client.query(
        `UPDATE sessions SET generation = $2, replaced_at_ms = $3, refreshed_at = now(),
           expires_at = least(now() + $4 * interval '1 day', max_expires_at)
         WHERE id = $1`,
        [session, decision.state.generation, decision.state.replacedAtMs, SESSION_IDLE_DAYS],
      );
      await client.query('UPDATE accounts SET last_seen_at = now() WHERE id = $1', [account.id]);
    }
    const newest = decision.kind === 'rotated' ? decision.state.generation : generation;
    return successResult({ session, generation: newest, client: kind, account });
  });
}

async function lockSession(client: PoolClient, id: string): Promise<SessionRow | undefined> {
  const { rows } = await client.query<SessionRow>(
    `SELECT account_id, client, generation, replaced_at_ms FROM sessions
     WHERE id = $1 AND ended_at IS NULL AND least(expires_at, max_expires_at) > now() FOR UPDATE`,
    [id],
  );
  return rows[0];
}
