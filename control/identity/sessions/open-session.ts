import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { Actor } from '../../actor.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { AccountRecord } from '../accounts/stored-account.ts';
import { accountAuditSubject } from '../accounts/stored-account.ts';

/** A session expires after this many days without a refresh. */
export const SESSION_IDLE_DAYS = 30;

export const DEFAULT_SSO_SESSION_MAX_AGE_S = 12 * 3600;

/** The first factor of a sign-in. `reset` is a link after which the console asks for a new password. */
export const SIGN_IN_METHODS = ['password', 'link', 'reset', 'provider'] as const;
export type SignInMethod = (typeof SIGN_IN_METHODS)[number];

/** Audit fields. `by` has only two values: every method but a password redeems a one-time link. */
export const signInAuditFields = (method: SignInMethod) => ({
  by: method === 'password' ? 'password' : 'link',
  method,
});

export type ClientKind = 'browser' | 'script';

export interface SignInClientInfo {
  readonly client: ClientKind;
  readonly address: string | null;
  /** Maximum session age if the sign-in came through the identity provider. */
  readonly providerMaxAgeS?: number;
}

export interface OpenedSession {
  readonly session: string;
  readonly generation: number;
  readonly client: ClientKind;
  readonly account: Pick<AccountRecord, 'id' | 'handle'>;
}

export const accountActor = (
  account: Pick<AccountRecord, 'handle' | 'role' | 'zones'>,
  address: string | null,
): Actor => ({
  name: `operator:${account.handle}`,
  via: 'api',
  from: address,
  role: account.role,
  zones: account.zones?.map(({ id }) => id) ?? null,
});

/** Creates a session in the caller's transaction. The caller has authenticated the account. */
export async function openSession(
  client: PoolClient,
  account: AccountRecord,
  source: SignInClientInfo,
  method: SignInMethod,
): Promise<{ readonly result: OpenedSession; readonly audit: readonly AuditEvent[] }> {
  const session = randomUUID();
  const maxAgeS = method === 'provider' ? (source.providerMaxAgeS ?? DEFAULT_SSO_SESSION_MAX_AGE_S) : null;
  // Clean up long-expired sessions.
  await client.query(`DELETE FROM sessions WHERE expires_at < now() - interval '30 days'`);
  await client.query(
    `INSERT INTO sessions (id, account_id, client, address, expires_at, max_expires_at, method)
     VALUES ($1, $2, $3, $4, now() + least($5 * interval '1 day', $6 * interval '1 second'), now() + $6 * interval '1 second', $7)`,
    [session, account.id, source.client, source.address, SESSION_IDLE_DAYS, maxAgeS, method],
  );
  await client.query('UPDATE accounts SET last_seen_at = now() WHERE id = $1', [account.id]);
  const after = { session, client: source.client, ...signInAuditFields(method) };
  return {
    result: { session, generation: 0, client: source.client, account },
    audit: [{ action: 'session.open', subject: accountAuditSubject(account.handle), before: null, after }],
  };
}
