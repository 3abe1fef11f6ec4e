import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { reauthenticate, type ReauthenticationInput } from '../sessions/reauthentication-input.ts';
import { isValidEmailCode } from '../sessions/session-secrets.ts';
import { queueAccountEmail } from './account-email.ts';
import type { PasswordStores } from './password-stores.ts';
import {
  findOwnAccount,
  lockAccount,
  accountAuditSubject,
  type AccountStores,
  type AccountRecord,
} from './stored-account.ts';
import { saveVerifiedEmailAddress, savePendingEmailAddress } from './write-email.ts';

/**
 * Requests a new email address; the current one stays active until the new one is confirmed.
 * @param email null removes the address, the current address cancels a request, and the pending one resends its link
 */
export async function changeOwnEmail(
  stores: PasswordStores,
  actor: Actor,
  email: string | null,
  credentials: ReauthenticationInput,
): Promise<Outcome<{ readonly confirmation_sent: boolean }>> {
  const { database, keyRing } = stores;
  const own = await findOwnAccount(stores, actor);
  if (!own.ok) return own;
  const isResend = email !== null && email === own.value.pending_email && credentials.current === undefined;
  const verified = isResend ? own : await reauthenticate(stores, own.value, credentials);
  if (!verified.ok) return verified;
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const account = await lockAccount(client, keyRing, own.value.id);
    if (account.version !== own.value.version)
      return errorOutcome('version-mismatch', 'the account has just changed: try again');
    if (email === null || email === account.email) {
      const written = await saveVerifiedEmailAddress(client, keyRing, account, email);
      if (!written.ok) return written;
      return successResult({
        result: { confirmation_sent: false },
        audit: await recordChange(client, account, 'email'),
      });
    }
    const mail = await savePendingEmailAddress(client, keyRing, account, email);
    if (mail === 'rate-limited') {
      return errorOutcome(
        'quota-exceeded',
        'too many confirmation emails: try again in an hour, or ask an admin to set the address',
      );
    }
    if (!isResend && account.email !== null) await queueAccountEmail(client, account.id, { mail: 'email-change' });
    return successResult({
      result: { confirmation_sent: mail === 'queued' },
      audit: await recordChange(client, account, 'pending_email'),
    });
  });
}

/**
 * Needs a session as well as the code. Otherwise the owner of a mailbox who opens an unsolicited link would attach their
 * address, and with it their single sign-on identity, to somebody else's account.
 */
export async function confirmOwnEmail(
  stores: AccountStores,
  actor: Actor,
  code: string,
  nowMs: number,
): Promise<Outcome<null>> {
  const { database, keyRing } = stores;
  const own = await findOwnAccount(stores, actor);
  if (!own.ok) return own;
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const account = await lockAccount(client, keyRing, own.value.id);
    const email = account.pending_email;
    if (email === null || !isValidEmailCode(keyRing, account.id, email, code, nowMs)) {
      const detail = 'this link was used, has expired or is for another account: request a new one in your profile';
      return errorOutcome('schema-invalid', detail, [{ pointer: '/code', detail }]);
    }
    const written = await saveVerifiedEmailAddress(client, keyRing, account, email);
    return written.ok ? successResult({ result: null, audit: await recordChange(client, account, 'email') }) : written;
  });
}

async function recordChange(
  client: PoolClient,
  { id, handle }: AccountRecord,
  field: 'email' | 'pending_email',
): Promise<readonly AuditEvent[]> {
  await client.query('UPDATE accounts SET version = version + 1 WHERE id = $1', [id]);
  // The audit log holds only the names of contact fields.
  const fields = { [field]: null };
  return [{ action: 'account.change', subject: accountAuditSubject(handle), before: fields, after: fields }];
}
