import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import { accept } from '../../../core/result.ts';
import { SYSTEM_ACTOR, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import {
  findAccountBy,
  findAccountInScope,
  hashEmail,
  noSuchAccount,
  subjectOfAccount,
  type AccountStores,
} from './stored-account.ts';
import { SENDS_ACCOUNT_MAIL } from './account-mail-channels.ts';

type AccountMail = 'invitation' | 'recovery' | 'new-country' | 'confirm-email' | 'email-change';

/** What a mail to an account is about. */
interface AboutMail {
  readonly mail: AccountMail;
  /** That the account was used from, ISO 3166-1. */
  readonly country?: string;
}

/** One mail is enough for whoever asks again and again. */
const ONE_IN = '10 minutes';

/** Mails somebody a link that signs in once. The link is made when the mail is sent, and is kept nowhere. */
export async function inviteByMail(
  { database, keyRing }: AccountStores,
  actor: Actor,
  handle: string,
): Promise<Outcome<{ readonly delivery: string }>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const account = await findAccountInScope(client, keyRing, actor, handle);
    if (account === undefined) return noSuchAccount(handle);
    if (account.disabled) return rejectWith('account-disabled', `${handle} is disabled: enable the account first`);
    if (account.email === null) return rejectWith('no-mail', `${handle} has no e-mail address`);
    const delivery = await planAccountMail(client, account.id, { mail: 'invitation' });
    if (delivery === undefined)
      return rejectWith(
        'no-mail',
        'there is no shared email channel for sign-in links: a global admin has to add or confirm one',
      );
    return accept({ result: { delivery }, facts: [factOf(handle, 'invitation')] });
  });
}

/** The same for who has forgotten the password. Whether there is such an account is told to nobody. */
export async function recoverByMail({ database, keyRing }: AccountStores, email: string): Promise<void> {
  await changeWithAudit(database, SYSTEM_ACTOR, 'admin', async (client) => {
    const account = await findAccountBy(client, keyRing, 'email_hash', hashEmail(keyRing, email));
    const delivery =
      account === undefined || account.disabled
        ? undefined
        : await planAccountMail(client, account.id, { mail: 'recovery' });
    return accept({
      result: null,
      facts: account === undefined || delivery === undefined ? [] : [factOf(account.handle, 'recovery')],
    });
  });
}

const factOf = (handle: string, mail: AccountMail) =>
  ({ action: 'account.mail', subject: subjectOfAccount(handle), before: null, after: { mail } }) as const;

/** Part of a transaction. Undefined where nobody can send it, or one was asked for a moment ago. */
export async function planAccountMail(
  client: PoolClient,
  accountId: string,
  about: AboutMail,
): Promise<string | undefined> {
  const { rows } = await client.query<{ id: string }>(
    `INSERT INTO deliveries (id, purpose, channel_id, next_channels, recipient, about)
     SELECT $1, 'account', ids[1], ids[2:], $2, $3 FROM (
       SELECT array_agg(id ORDER BY failing_since IS NOT NULL, id) AS ids FROM channels
       WHERE ${SENDS_ACCOUNT_MAIL}) c
     WHERE ids IS NOT NULL AND ($4 IN ('invitation', 'confirm-email') OR NOT EXISTS (
       SELECT FROM deliveries d WHERE d.purpose = 'account' AND d.recipient = $2 AND d.about->>'mail' = $4 AND d.created_at > now() - interval '${ONE_IN}'))
     RETURNING id`,
    [randomUUID(), `account:${accountId}`, JSON.stringify(about), about.mail],
  );
  return rows[0]?.id;
}
