import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { revokeSignInLinks } from './create-sign-in-link.ts';
import { queueAccountEmail } from './account-email.ts';
import { pendingEmailSealContext, sealEmail, type AccountRecord } from './stored-account.ts';

/** Users choose the recipient of a confirmation email, so these limits keep the platform from relaying spam. */
const CONFIRMATIONS_PER_HOUR = 5;
/** Shared by all accounts without zones, because open sign-up can create any number of them. */
const UNAPPROVED_CONFIRMATIONS_PER_HOUR = 100;

/** Stores a trusted address, and discards the pending one and any link sent to the previous one. */
export async function saveVerifiedEmailAddress(
  client: PoolClient,
  keyRing: KeyRing,
  account: AccountRecord,
  email: string | null,
): Promise<Outcome<undefined>> {
  const { sealed, hash } = sealEmail(keyRing, account.id, email);
  const { rowCount } = await client.query('SELECT FROM accounts WHERE email_hash = $1 AND id <> $2', [
    hash,
    account.id,
  ]);
  if (rowCount !== 0) return errorOutcome('account-exists', 'another account has this email address');
  await client.query(
    `UPDATE accounts SET email_sealed = $2, email_hash = $3, pending_email_sealed = NULL,
       email_changed_at = CASE WHEN email_hash IS DISTINCT FROM $3 THEN now() ELSE email_changed_at END WHERE id = $1`,
    [account.id, sealed, hash],
  );
  if (account.email !== null && account.email !== email) await revokeSignInLinks(client, account.id);
  return successResult(undefined);
}

/** Stores an unverified address and queues its confirmation link. Whether the address is taken is not revealed. */
export async function savePendingEmailAddress(
  client: PoolClient,
  keyRing: KeyRing,
  { id, zones }: AccountRecord,
  email: string,
): Promise<'queued' | 'no-channel' | 'rate-limited'> {
  await client.query('UPDATE accounts SET pending_email_sealed = $2 WHERE id = $1', [
    id,
    keyRing.seal(email, pendingEmailSealContext(id)),
  ]);
  const { rows } = await client.query<{ own: number; total: number }>(
    `SELECT count(*) FILTER (WHERE recipient = $1)::int AS own, count(*)::int AS total FROM deliveries
     WHERE purpose = 'account' AND about->>'mail' = 'confirm-email' AND instead_of IS NULL AND created_at > now() - interval '1 hour'`,
    [`account:${id}`],
  );
  const { own = 0, total = 0 } = rows[0] ?? {};
  if (own >= CONFIRMATIONS_PER_HOUR || (zones?.length === 0 && total >= UNAPPROVED_CONFIRMATIONS_PER_HOUR))
    return 'rate-limited';
  return (await queueAccountEmail(client, id, { mail: 'confirm-email' })) === undefined ? 'no-channel' : 'queued';
}
