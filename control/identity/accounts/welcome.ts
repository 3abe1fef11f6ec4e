import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import { addAccount } from './register-account.ts';
import { createSignInLink, type SignInLink } from './create-sign-in-link.ts';
import type { AccountStores } from './stored-account.ts';

const FIRST_ADMIN = { handle: 'admin', name: 'Admin', email: null, role: 'admin', zones: null } as const;

/** Creates a sign-in link for the oldest global admin, creating that account if there is none. */
export async function createFirstAdminSignInLink(stores: AccountStores, actor: Actor): Promise<Outcome<SignInLink>> {
  const { rows } = await stores.database.query<{ handle: string }>(
    `SELECT handle FROM accounts WHERE role = 'admin' AND zones IS NULL AND NOT disabled ORDER BY created_at, handle LIMIT 1`,
  );
  const known = rows[0]?.handle;
  const first = known === undefined ? await addAccount(stores, actor, FIRST_ADMIN) : successResult({ handle: known });
  return first.ok ? await createSignInLink(stores, actor, first.value.handle) : first;
}

export async function hasAnybodySignedIn({ database }: Pick<AccountStores, 'database'>): Promise<boolean> {
  const { rowCount } = await database.query('SELECT FROM accounts WHERE last_seen_at IS NOT NULL LIMIT 1');
  return rowCount === 1;
}
