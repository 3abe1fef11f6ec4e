import { createFirstAdminSignInLink, hasAnybodySignedIn } from '../../control/identity/accounts/welcome.ts';
import { createLocalOperator } from '../../control/actor.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { withStartPool } from '../database/with-start-pool.ts';
import type { StackConnections } from '../settings/environment.ts';

/** Creates the first admin's one-time sign-in link. The code is in the URL fragment, which servers never log. */
export async function createFirstAdminSignInUrl(
  { databaseUrl, people }: StackConnections,
  consoleUrl: string,
): Promise<string> {
  return await withStartPool(databaseUrl, async (database) => {
    const stores = { database, keyRing: KeyRing.parse(people?.keyRing ?? '') };
    const link = await createFirstAdminSignInLink(stores, createLocalOperator('start', 'localhost'));
    if (!link.ok) throw new Error(link.error.detail);
    return `${consoleUrl}/#welcome=${link.value.code}`;
  });
}

/**
 * The sign-in link for a start's output, if it may have one. The readers of a log, such as systemd's journal, need not be
 * admins, so a log gets a link only while nobody has signed in yet.
 */
export async function createWelcomeUrl(
  stores: StackConnections,
  consoleUrl: string,
  isOutputLogged: boolean,
): Promise<string | undefined> {
  if (isOutputLogged && (await withStartPool(stores.databaseUrl, (database) => hasAnybodySignedIn({ database }))))
    return undefined;
  return await createFirstAdminSignInUrl(stores, consoleUrl);
}
