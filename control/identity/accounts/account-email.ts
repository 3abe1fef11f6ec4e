import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import { SYSTEM_ACTOR, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import {
  findAccountBy,
  findAccountInScope,
  hashEmail,
  accountNotFound,
  accountAuditSubject,
  type AccountStores,
} from './stored-account.ts';
import { IS_SHARED_EMAIL_CHANNEL_SQL } from '../../notifications/channels/channel-scope.ts';
import type { DatabaseStore } from '../../stores.ts';

type AccountEmailKind = 'invitation' | 'recovery' | 'new-country' | 'confirm-email' | 'email-change';

/** The purpose of an account email. Stored as JSON with the delivery. */
interface AccountEmailPayload {
  readonly mail: AccountEmailKind;
  /** For `new-country`: the ISO 3166-1 code of the country that the account was used from. */
  readonly country?: string;
}

/** Repeated requests within this interval send only one email. */
const DEDUP_INTERVAL = '10 minutes';

/** Emails a one-time sign-in link to a user. The link is created at send time, and its code is never stored. */
export async function sendInvitationEmail(
  { database, keyRing }: AccountStores,
  actor: Actor,
  handle: string,
): Promise<Outcome<{ readonly delivery: string }>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const account = await findAccountInScope(client, keyRing, actor, handle);
    if (account === undefined) return accountNotFound(handle);
    if (account.disabled) return errorOutcome('account-disabled', `${handle} is disabled: enable the account first`);
    if (account.email === null) return errorOutcome('no-mail', `${handle} has no email address`);
    const delivery = await queueAccountEmail(client, account.id, { mail: 'invitation' });
    if (delivery === undefined)
      return errorOutcome(
        'no-mail',
        'there is no shared email channel for sign-in links: a global admin has to add or confirm one',
      );
    return successResult({ result: { delivery }, audit: [auditEventOf(handle, 'invitation')] });
  });
}

/** Emails a password reset link. Does not reveal whether the account exists. */
export async function sendPasswordResetEmail({ database, keyRing }: AccountStores, email: string): Promise<void> {
  await changeWithAudit(database, SYSTEM_ACTOR, 'admin', async (client) => {
    const account = await findAccountBy(client, keyRing, 'email_hash', hashEmail(keyRing, email));
    const delivery =
      account === undefined || account.disabled
        ? undefined
        : await queueAccountEmail(client, account.id, { mail: 'recovery' });
    return successResult({
      result: null,
      audit: account === undefined || delivery === undefined ? [] : [auditEventOf(account.handle, 'recovery')],
    });
  });
}

const auditEventOf = (handle: string, mail: AccountEmailKind) =>
  ({ action: 'account.mail', subject: accountAuditSubject(handle), before: null, after: { mail } }) as const;

/**
 * Queues an account email in the caller's transaction. Returns undefined if no channel can send it, or if it is a
 * recent duplicate.
 */
export async function queueAccountEmail(
  client: PoolClient,
  accountId: string,
  about: AccountEmailPayload,
): Promise<string | undefined> {
  const { rows } = await client.query<{ id: string }>(
    `INSERT INTO deliveries (id, purpose, channel_id, next_channels, recipient, about)
     SELECT $1, 'account', ids[1], ids[2:], $2, $3 FROM (
       SELECT array_agg(id ORDER BY failing_since IS NOT NULL, id) AS ids FROM channels
       WHERE ${CAN_SEND_ACCOUNT_EMAIL_SQL}) c
     WHERE ids IS NOT NULL AND ($4 IN ('invitation', 'confirm-email') OR NOT EXISTS (
       SELECT FROM deliveries d WHERE d.purpose = 'account' AND d.recipient = $2 AND d.about->>'mail' = $4 AND d.created_at > now() - interval '${DEDUP_INTERVAL}'))
     RETURNING id`,
    [randomUUID(), `account:${accountId}`, JSON.stringify(about), about.mail],
  );
  return rows[0]?.id;
}

/** SQL condition for the channels that may carry sign-in and confirmation links. */
export const CAN_SEND_ACCOUNT_EMAIL_SQL = `${IS_SHARED_EMAIL_CHANNEL_SQL} AND NOT needs_review`;

export async function canSendAccountEmail({ database }: DatabaseStore): Promise<boolean> {
  const { rowCount } = await database.query(`SELECT FROM channels WHERE ${CAN_SEND_ACCOUNT_EMAIL_SQL} LIMIT 1`);
  return rowCount !== 0;
}
