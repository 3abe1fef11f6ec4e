import { createHash, randomBytes } from 'node:crypto';
import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { SignInMethod } from '../sessions/open-session.ts';
import { findAccountInScope, accountNotFound, accountAuditSubject, type AccountStores } from './stored-account.ts';

export interface SignInLink {
  /** Goes into the fragment of the console URL, which is never sent to servers or logged. */
  readonly code: string;
  readonly handle: string;
  readonly expires_at: string;
}

interface LinkOptions {
  readonly method: Exclude<SignInMethod, 'password'>;
  readonly ttlS: number;
}

export const hashOneTimeCode = (code: string): Buffer => createHash('sha256').update(code).digest();

/** Creates a one-time sign-in code, valid for an hour by default, and revokes the account's earlier codes. */
export async function createSignInLink(
  { database, keyRing }: AccountStores,
  actor: Actor,
  handle: string,
  { method = 'link', ttlS = HOUR_S }: Partial<LinkOptions> = {},
): Promise<Outcome<SignInLink>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const account = await findAccountInScope(client, keyRing, actor, handle);
    if (account === undefined) return accountNotFound(handle);
    if (account.disabled) return errorOutcome('account-disabled', `${handle} is disabled: enable the account first`);
    const { code, expiresAt } = await insertSignInLink(client, account.id, { method, ttlS });
    const after = { expires_at: expiresAt };
    return successResult({
      result: { code, handle, expires_at: expiresAt },
      audit: [{ action: 'account.link', subject: accountAuditSubject(handle), before: null, after }],
    });
  });
}

/** Creates a sign-in code within the caller's transaction and revokes the account's earlier codes. */
export async function insertSignInLink(
  client: PoolClient,
  account: string,
  { method, ttlS }: LinkOptions,
): Promise<{ readonly code: string; readonly expiresAt: string }> {
  const code = randomBytes(24).toString('base64url');
  await revokeSignInLinks(client, account);
  const { rows } = await client.query<{ expires_at: Date }>(
    `INSERT INTO sign_in_links (code_hash, account_id, expires_at, method) VALUES ($1, $2, now() + $3 * interval '1 second', $4)
     RETURNING expires_at`,
    [hashOneTimeCode(code), account, ttlS, method],
  );
  return { code, expiresAt: rows[0]?.expires_at.toISOString() ?? '' };
}

/** Revokes the account's unused links, and deletes all expired ones. */
export async function revokeSignInLinks(client: PoolClient, account: string): Promise<void> {
  await client.query('DELETE FROM sign_in_links WHERE account_id = $1 OR expires_at < now()', [account]);
}
