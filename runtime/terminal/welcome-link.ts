import { createWelcomeLink } from '../../control/identity/accounts/welcome.ts';
import { createLocalOperator } from '../../control/actor.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { endPostgres, openPostgres } from '../../platform/postgres/open-postgres.ts';
import type { Stores } from '../settings/environment.ts';

/** The address that signs the first admin in to the console, once. The code stands behind the `#`, which no log has. */
export async function makeWelcomeLink({ databaseUrl, people }: Stores, consoleUrl: string): Promise<string> {
  const database = openPostgres(
    { url: databaseUrl, name: 'start', maxConnections: 1 },
    createLogger('start', 'silent'),
  );
  try {
    const stores = { database, keyRing: KeyRing.parse(people?.keyRing ?? '') };
    const link = await createWelcomeLink(stores, createLocalOperator('start', 'localhost'));
    if (!link.ok) throw new Error(link.error.detail);
    return `${consoleUrl}/#welcome=${link.value.code}`;
  } finally {
    await endPostgres(database);
  }
}
