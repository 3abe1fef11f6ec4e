import { accept } from '../../../core/result.ts';
import type { PasswordStores } from '../accounts/password-stores.ts';
import { findOwnAccount, subjectOfAccount, type AccountStores } from '../accounts/stored-account.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import { reauthenticate, type Reauthentication } from '../sessions/reauthentication.ts';
import { addIdentity, removeIdentities, type Identity } from './stored-identity.ts';

/** The caller must have reauthenticated the actor before sending them to the provider. */
export async function linkOwnIdentity(stores: AccountStores, actor: Actor, identity: Identity): Promise<Outcome<null>> {
  const own = await findOwnAccount(stores, actor);
  if (!own.ok) return own;
  return await changeWithAudit(stores.database, actor, 'viewer', async (client) => {
    const added = await addIdentity(client, own.value, identity);
    return added.ok ? accept({ result: null, audit: added.value }) : added;
  });
}

export async function unlinkOwnIdentity(
  stores: PasswordStores,
  actor: Actor,
  credentials: Reauthentication,
): Promise<Outcome<null>> {
  const own = await findOwnAccount(stores, actor);
  if (!own.ok) return own;
  const account = own.value;
  const verified = await reauthenticate(stores, account, credentials);
  if (!verified.ok) return verified;
  if (!account.has_sso) return accept(null);
  if (!account.has_password)
    return rejectWith('last-sign-in-method', 'set a password before you unlink single sign-on');
  return await changeWithAudit(stores.database, actor, 'viewer', async (client) => {
    await removeIdentities(client, account.id, credentials.session);
    const change = { before: { sso: true }, after: { sso: false } };
    return accept({
      result: null,
      audit: [{ action: 'account.change', subject: subjectOfAccount(account.handle), ...change }],
    });
  });
}
