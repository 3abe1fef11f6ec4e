import { createFirstAdminSignInLink } from '../../control/identity/accounts/welcome.ts';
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
