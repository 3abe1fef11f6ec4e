import type { PoolClient } from 'pg';
import type { CurrentUser } from '../../../contracts/api/sessions.ts';
import { successResult } from '../../../core/result.ts';
import type { PasswordStores } from '../accounts/password-stores.ts';
import type { AccountRecord } from '../accounts/stored-account.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { SignInMethod } from './open-session.ts';

const RECENT_MINUTES = 15;

export interface ReauthenticationInput {
  readonly session: string | undefined;
  readonly current?: string | undefined;
}

/** Returns the session's sign-in method, or undefined if the sign-in was not recent. */
export async function findRecentSignInMethod(
  database: Pick<PoolClient, 'query'>,
  session: string | undefined,
): Promise<SignInMethod | undefined> {
  const { rows } = await database.query<{ method: SignInMethod | null }>(
    `SELECT method FROM sessions WHERE id = $1 AND ended_at IS NULL AND created_at > now() - $2 * interval '1 minute'`,
    [session ?? null, RECENT_MINUTES],
  );
  return rows[0]?.method ?? undefined;
}

/** What a session must present before it changes how the account signs in, so that stealing it is not enough. */
export function requiredReauthentication(
  account: AccountRecord,
  recent: SignInMethod | undefined,
): CurrentUser['reauthentication'] {
  if (recent === 'link' || recent === 'reset') return 'none';
  if (account.has_password) return 'password';
  // With no password, address or identity, the session is the only credential that the owner has.
  const canSignInAgain = account.email !== null || account.has_sso;
  return recent === undefined && canSignInAgain ? 'sign-in' : 'none';
}

export const rejectStaleSession = (): Outcome<never> =>
  errorOutcome('reauthentication-needed', `sign in again, then repeat this change within ${RECENT_MINUTES} minutes`);

/** Returns the current password hash, so that the caller can detect a concurrent change. */
export async function reauthenticate(
  { database, passwords }: PasswordStores,
  account: AccountRecord,
  { session, current }: ReauthenticationInput,
): Promise<Outcome<string | null>> {
  const { rows } = await database.query<{ hash: string | null }>(
    'SELECT password_hash AS hash FROM accounts WHERE id = $1',
    [account.id],
  );
  const hash = rows[0]?.hash ?? null;
  const needed = requiredReauthentication(
    { ...account, has_password: hash !== null },
    await findRecentSignInMethod(database, session),
  );
  if (needed === 'sign-in') return rejectStaleSession();
  if (hash === null || (current === undefined ? needed === 'none' : await passwords.verify(hash, current)))
    return successResult(hash);
  const detail =
    current === undefined
      ? 'enter your current password, or request a new password reset link'
      : 'the current password is wrong';
  return errorOutcome('schema-invalid', detail, [{ pointer: '/current', detail }]);
}
