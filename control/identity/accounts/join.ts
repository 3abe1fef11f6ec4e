import { explainWeakPassword } from '../../../core/access/password-rules.ts';
import { successResult } from '../../../core/result.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { accountActor, openSession, type OpenedSession, type SignInClientInfo } from '../sessions/open-session.ts';
import { registerAccount } from './register-account.ts';
import type { PasswordStores } from './password-stores.ts';
import { savePendingEmailAddress } from './write-email.ts';

export interface SignUpInput {
  readonly handle: string;
  readonly name?: string | undefined;
  /** Unverified, so it is stored as pending. */
  readonly email?: string | undefined;
  readonly password: string;
}

/**
 * Creates an account and signs in.
 * @param code single-use invitation code; undefined for open sign-up
 */
export async function signUp(
  { database, keyRing, passwords }: PasswordStores,
  { handle, name = handle, email, password }: SignUpInput,
  code: string | undefined,
  source: SignInClientInfo,
): Promise<Outcome<OpenedSession>> {
  const weak = explainWeakPassword(password, [handle, name, email ?? '']);
  if (weak !== undefined) return errorOutcome('schema-invalid', weak, [{ pointer: '/password', detail: weak }]);
  const hash = await passwords.hash(password);
  const actor = accountActor({ handle, role: 'viewer', zones: [] }, source.address);
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const added = await registerAccount(client, keyRing, { handle, name, code }, hash);
    if (!added.ok) return added;
    const account = added.value.result;
    if (email !== undefined) await savePendingEmailAddress(client, keyRing, account, email);
    const { result, audit } = await openSession(client, account, source, 'password');
    return successResult({ result, audit: [...added.value.audit, ...audit] });
  });
}
