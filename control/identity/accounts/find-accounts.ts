import { successResult } from '../../../core/result.ts';
import { hasRole, checkRole, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import {
  findAccountBy,
  findAccountInScope,
  listAccountsAfter,
  accountNotFound,
  type AccountStores,
  type AccountRecord,
} from './stored-account.ts';

/** Lists the accounts within the admin's zones, ordered by username. */
export async function listAccounts(
  { database, keyRing }: AccountStores,
  actor: Actor,
  { after, limit }: { readonly after?: string | undefined; readonly limit: number },
): Promise<Outcome<readonly AccountRecord[]>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  return successResult(await listAccountsAfter(database, keyRing, { zones: actor.zones, after, limit }));
}

/** Everybody sees their own account; admins see the accounts within their zones. */
export async function findAccount(
  { database, keyRing }: AccountStores,
  actor: Actor,
  handle: string,
): Promise<Outcome<AccountRecord>> {
  const isOwn = actor.name === `operator:${handle}`;
  if (!isOwn && !hasRole(actor, 'admin')) return accountNotFound(handle);
  const account = await (isOwn
    ? findAccountBy(database, keyRing, 'handle', handle)
    : findAccountInScope(database, keyRing, actor, handle));
  return account === undefined ? accountNotFound(handle) : successResult(account);
}
