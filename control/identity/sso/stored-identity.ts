import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { PasswordStores } from '../accounts/password-stores.ts';
import {
  accountAuditSubject,
  type AccountRecord,
  findOwnAccount,
  type AccountStores,
} from '../accounts/stored-account.ts';
import { reauthenticate, type ReauthenticationInput } from '../sessions/reauthentication-input.ts';

/** A user of an OpenID Connect provider. Only issuer and subject identify them. */
export interface SsoIdentity {
  readonly issuer: string;
  readonly subject: string;
  /** An unverified address may be somebody else's. */
  readonly email: { readonly address: string; readonly isVerified: boolean } | undefined;
  readonly name: string | undefined;
}

export async function findLinkedAccountId(
  client: PoolClient,
  { issuer, subject }: SsoIdentity,
): Promise<string | undefined> {
  const { rows } = await client.query<{ id: string }>(
    'SELECT account_id AS id FROM account_identities WHERE issuer = $1 AND subject = $2',
    [issuer, subject],
  );
  return rows[0]?.id;
}

/** Links the identity, unless another account has it. Idempotent. */
export async function linkSsoIdentity(
  client: PoolClient,
  account: AccountRecord,
  identity: SsoIdentity,
): Promise<Outcome<readonly AuditEvent[]>> {
  const { issuer, subject } = identity;
  const { rowCount } = await client.query(
    'INSERT INTO account_identities (issuer, subject, account_id) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING',
    [issuer, subject, account.id],
  );
  if (rowCount === 0) {
    const isOwn = (await findLinkedAccountId(client, identity)) === account.id;
    return isOwn ? successResult([]) : errorOutcome('identity-in-use', 'this identity is linked to another account');
  }
  const change = { before: { sso: account.has_sso }, after: { sso: true, issuer } };
  return successResult([{ action: 'account.change', subject: accountAuditSubject(account.handle), ...change }]);
}

/** Unlinks the account's identities, and ends the sessions that they opened except `keptSession`. */
export async function unlinkSsoIdentities(client: PoolClient, account: string, keptSession?: string): Promise<void> {
  await client.query('DELETE FROM account_identities WHERE account_id = $1', [account]);
  await client.query(`DELETE FROM sign_in_links WHERE account_id = $1 AND method = 'provider'`, [account]);
  await client.query(
    `UPDATE sessions SET ended_at = now(), ended_why = 'sso-unlinked'
     WHERE account_id = $1 AND max_expires_at IS NOT NULL AND ended_at IS NULL AND id IS DISTINCT FROM $2`,
    [account, keptSession ?? null],
  );
}

/** The caller must have reauthenticated the actor before sending them to the provider. */
export async function linkOwnIdentity(
  stores: AccountStores,
  actor: Actor,
  identity: SsoIdentity,
): Promise<Outcome<null>> {
  const own = await findOwnAccount(stores, actor);
  if (!own.ok) return own;
  return await changeWithAudit(stores.database, actor, 'viewer', async (client) => {
    const added = await linkSsoIdentity(client, own.value, identity);
    return added.ok ? successResult({ result: null, audit: added.value }) : added;
  });
}

export async function unlinkOwnIdentity(
  stores: PasswordStores,
  actor: Actor,
  credentials: ReauthenticationInput,
): Promise<Outcome<null>> {
  const own = await findOwnAccount(stores, actor);
  if (!own.ok) return own;
  const account = own.value;
  const verified = await reauthenticate(stores, account, credentials);
  if (!verified.ok) return verified;
  if (!account.has_sso) return successResult(null);
  if (!account.has_password)
    return errorOutcome('last-sign-in-method', 'set a password before you unlink single sign-on');
  return await changeWithAudit(stores.database, actor, 'viewer', async (client) => {
    await unlinkSsoIdentities(client, account.id, credentials.session);
    const change = { before: { sso: true }, after: { sso: false } };
    return successResult({
      result: null,
      audit: [{ action: 'account.change', subject: accountAuditSubject(account.handle), ...change }],
    });
  });
}
