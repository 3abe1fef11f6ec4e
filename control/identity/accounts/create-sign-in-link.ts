import { createHash, randomBytes } from 'node:crypto';
import type { PoolClient } from 'pg';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { SignInMethod } from '../sessions/open-session.ts';
import { findAccountInScope, noSuchAccount, subjectOfAccount, type AccountStores } from './stored-account.ts';

const HOUR_S = 3600;

export interface SignInLink {
  /** Stands behind the `#` of the console's address, which no log has. */
  readonly code: string;
  readonly handle: string;
  readonly expires_at: string;
}

interface LinkOptions {
  readonly method: Exclude<SignInMethod, 'password'>;
  readonly goodForS: number;
}

export const hashOfCode = (code: string): Buffer => createHash('sha256').update(code).digest();

/** A code that signs in once, within an hour unless told. Those that were made before for the same account end. */
export async function createSignInLink(
  { database, keyRing }: AccountStores,
  actor: Actor,
  handle: string,
  { method = 'link', goodForS = HOUR_S }: Partial<LinkOptions> = {},
): Promise<Outcome<SignInLink>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const account = await findAccountInScope(client, keyRing, actor, handle);
    if (account === undefined) return noSuchAccount(handle);
    if (account.disabled) return rejectWith('account-disabled', `${handle} is disabled: enable the account first`);
    const { code, expiresAt } = await makeLink(client, account.id, { method, goodForS });
    const after = { expires_at: expiresAt };
    return accept({
      result: { code, handle, expires_at: expiresAt },
      facts: [{ action: 'account.link', subject: subjectOfAccount(handle), before: null, after }],
    });
  });
}

/** Part of a transaction. Those that were made before for the same account end. */
export async function makeLink(
  client: PoolClient,
  account: string,
  { method, goodForS }: LinkOptions,
): Promise<{ readonly code: string; readonly expiresAt: string }> {
  const code = randomBytes(24).toString('base64url');
  await revokeLinks(client, account);
  const { rows } = await client.query<{ expires_at: Date }>(
    `INSERT INTO sign_in_links (code_hash, account_id, expires_at, method) VALUES ($1, $2, now() + $3 * interval '1 second', $4)
     RETURNING expires_at`,
    [hashOfCode(code), account, goodForS, method],
  );
  return { code, expiresAt: rows[0]?.expires_at.toISOString() ?? '' };
}

/** Revokes the account's unused links, and deletes all expired ones. */
export async function revokeLinks(client: PoolClient, account: string): Promise<void> {
  await client.query('DELETE FROM sign_in_links WHERE account_id = $1 OR expires_at < now()', [account]);
}
