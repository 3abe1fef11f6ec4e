import { explainWeakPassword } from '../../../core/access/password-rules.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { reauthenticate } from '../sessions/reauthentication-input.ts';
import { revokeSignInLinks } from './create-sign-in-link.ts';
import type { PasswordStores } from './password-stores.ts';
import { findOwnAccount, accountAuditSubject } from './stored-account.ts';

export interface PasswordChangeInput {
  /** Not needed for a first password, or shortly after signing in by a link. */
  readonly current?: string | undefined;
  readonly password: string;
}

/**
 * Sets the actor's own password. Revokes unused sign-in links, ends the other sessions and returns their ids.
 * @param session the current session, which stays signed in
 */
export async function setOwnPassword(
  stores: PasswordStores,
  actor: Actor,
  { current, password }: PasswordChangeInput,
  session: string | undefined,
): Promise<Outcome<readonly string[]>> {
  const { database, passwords } = stores;
  const own = await findOwnAccount(stores, actor);
  if (!own.ok) return own;
  const account = own.value;
  const weak = explainWeakPassword(password, [account.handle, account.name, account.email ?? '']);
  if (weak !== undefined) return errorOutcome('schema-invalid', weak, [{ pointer: '/password', detail: weak }]);
  const before = await reauthenticate(stores, account, { session, current });
  if (!before.ok) return before;
  const hash = await passwords.hash(password);
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    // Compare-and-swap: fail if the password changed after it was verified.
    const { rowCount } = await client.query(
      `UPDATE accounts SET password_hash = $2, version = version + 1
       WHERE id = $1 AND password_hash IS NOT DISTINCT FROM $3`,
      [account.id, hash, before.value],
    );
    if (rowCount === 0) return errorOutcome('version-mismatch', 'the password was changed in the meantime');
    await revokeSignInLinks(client, account.id);
    // A link sign-in may bypass the current password only once.
    await client.query(`UPDATE sessions SET method = 'password' WHERE id = $1 AND method IN ('link', 'reset')`, [
      session ?? null,
    ]);
    const { rows: ended } = await client.query<{ id: string }>(
      `UPDATE sessions SET ended_at = now(), ended_why = 'password-changed'
       WHERE account_id = $1 AND ended_at IS NULL AND id IS DISTINCT FROM $2 RETURNING id`,
      [account.id, session ?? null],
    );
    const fields = { password: null };
    return successResult({
      result: ended.map(({ id }) => id),
      audit: [
        { action: 'account.password', subject: accountAuditSubject(account.handle), before: fields, after: fields },
      ],
    });
  });
}
