import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import { hashOneTimeCode } from '../accounts/create-sign-in-link.ts';
import type { PasswordStores } from '../accounts/password-stores.ts';
import {
  findAccountBy,
  hashEmail,
  accountAuditSubject,
  type AccountStores,
  type AccountRecord,
} from '../accounts/stored-account.ts';
import { changeWithAudit, type AuditedChange } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { verifyTwoFactorCode } from '../second-factor/check-code.ts';
import {
  accountActor,
  signInAuditFields,
  openSession,
  type OpenedSession,
  type SignInMethod,
  type SignInClientInfo,
} from './open-session.ts';
import type { PendingSignIn } from './session-secrets.ts';

/** A new session, or a pending sign-in if a two-factor code is required. */
export type SignInResult = { readonly opened: OpenedSession } | { readonly pending: PendingSignIn };

interface FactorRow {
  readonly has_second_factor: boolean;
}
const HAS_SECOND_FACTOR = 'totp_sealed IS NOT NULL AS has_second_factor';

/**
 * The same error for an unknown account, a wrong password and an account without a password, to prevent user
 * enumeration.
 */
const invalidCredentials = (account?: AccountRecord): Outcome<never> => {
  const { error } = errorOutcome('unauthorized', 'the name or the password is wrong');
  return { ok: false, error: { ...error, ...(account !== undefined && { about: account.handle }) } };
};

export interface PasswordCredentials {
  /** Email address or username. */
  readonly name: string;
  readonly password: string;
}

export async function signInByPassword(
  { database, keyRing, passwords }: PasswordStores,
  { name, password }: PasswordCredentials,
  source: SignInClientInfo,
): Promise<Outcome<SignInResult>> {
  const folded = name.trim().normalize('NFC').toLowerCase();
  const account = folded.includes('@')
    ? await findAccountBy(database, keyRing, 'email_hash', hashEmail(keyRing, folded))
    : await findAccountBy(database, keyRing, 'handle', folded);
  const hash = await loadPasswordHash(database, account);
  const isValid = await passwords.verify(hash, password);
  if (account === undefined || hash === undefined || !isValid) return invalidCredentials(account);
  return await changeWithAudit(database, accountActor(account, source.address), 'viewer', async (client) => {
    const { rows } = await client.query<FactorRow>(
      `SELECT ${HAS_SECOND_FACTOR} FROM accounts WHERE id = $1 AND NOT disabled AND password_hash = $2 FOR UPDATE`,
      [account.id, hash],
    );
    return rows[0] === undefined
      ? invalidCredentials()
      : successResult(await proceed(client, account, source, 'password', rows[0]));
  });
}

/** @param code one-time code from create-sign-in-link.ts */
export async function signInByLink(
  { database, keyRing }: AccountStores,
  code: string,
  source: SignInClientInfo,
): Promise<Outcome<SignInResult>> {
  const codeHash = hashOneTimeCode(code);
  const { rows } = await database.query<{ account_id: string }>(
    'SELECT account_id FROM sign_in_links WHERE code_hash = $1',
    [codeHash],
  );
  const id = rows[0]?.account_id;
  const account = id === undefined ? undefined : await findAccountBy(database, keyRing, 'id', id);
  if (account === undefined) return invalidLink();
  return await changeWithAudit(database, accountActor(account, source.address), 'viewer', async (client) => {
    const { rows: enabled } = await client.query<FactorRow>(
      `SELECT ${HAS_SECOND_FACTOR} FROM accounts WHERE id = $1 AND NOT disabled FOR UPDATE`,
      [account.id],
    );
    // Lock order: the account, then its links.
    const { rows: used } = await client.query<{ method: SignInMethod }>(
      'DELETE FROM sign_in_links WHERE code_hash = $1 AND expires_at > now() RETURNING method',
      [codeHash],
    );
    if (used[0] === undefined || enabled[0] === undefined) return invalidLink();
    return successResult(await proceed(client, account, source, used[0].method, enabled[0]));
  });
}

/** Continues after the first factor. Neither a password nor a link bypasses two-factor authentication. */
async function proceed(
  client: PoolClient,
  account: AccountRecord,
  source: SignInClientInfo,
  by: PendingSignIn['by'],
  { has_second_factor: hasSecondFactor }: FactorRow,
): Promise<AuditedChange<SignInResult>> {
  if (!hasSecondFactor) {
    const { result, audit } = await openSession(client, account, source, by);
    return { result: { opened: result }, audit };
  }
  const subject = accountAuditSubject(account.handle);
  const event = {
    action: 'session.begin',
    subject,
    before: null,
    after: { client: source.client, ...signInAuditFields(by) },
  } as const;
  return { result: { pending: { account: account.id, by } }, audit: [event] };
}

export async function signInByTwoFactorCode(
  { database, keyRing }: AccountStores,
  pending: PendingSignIn,
  code: string,
  source: SignInClientInfo,
  nowMs: number,
): Promise<Outcome<OpenedSession>> {
  const account = await findAccountBy(database, keyRing, 'id', pending.account);
  if (account === undefined) return invalidCredentials();
  return await changeWithAudit(database, accountActor(account, source.address), 'viewer', async (client) => {
    const checked = await verifyTwoFactorCode(client, keyRing, account.id, code, nowMs);
    return checked.ok ? successResult(await openSession(client, account, source, pending.by)) : checked;
  });
}

const invalidLink = () =>
  errorOutcome(
    'unauthorized',
    'this link was used already or has expired; "Forgot password?" or "telltale accounts link <username>" makes another one',
  );

async function loadPasswordHash(
  database: PasswordStores['database'],
  account: AccountRecord | undefined,
): Promise<string | undefined> {
  const { rows } = await database.query<{ password_hash: string | null }>(
    'SELECT password_hash FROM accounts WHERE id = $1',
    [account?.id ?? ''],
  );
  return rows[0]?.password_hash ?? undefined;
}
