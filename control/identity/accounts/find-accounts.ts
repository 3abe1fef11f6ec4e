import { accept } from '../../../core/result.ts';
import { hasRole, checkRole, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import {
  findAccountBy,
  findAccountInScope,
  listAccountsAfter,
  noSuchAccount,
  type AccountStores,
  type KnownAccount,
} from './stored-account.ts';

/** In the order of their handles. */
export async function listAccounts(
  { database, keyRing }: AccountStores,
  actor: Actor,
  { after, limit }: { readonly after?: string | undefined; readonly limit: number },
): Promise<Outcome<readonly KnownAccount[]>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  return accept(await listAccountsAfter(database, keyRing, { zones: actor.zones, after, limit }));
}

/** Everybody sees their own account; admins see the accounts within their zones. */
export async function findAccount(
  { database, keyRing }: AccountStores,
  actor: Actor,
  handle: string,
): Promise<Outcome<KnownAccount>> {
  const isOwn = actor.name === `operator:${handle}`;
  if (!isOwn && !hasRole(actor, 'admin')) return noSuchAccount(handle);
  const account = await (isOwn
    ? findAccountBy(database, keyRing, 'handle', handle)
    : findAccountInScope(database, keyRing, actor, handle));
  return account === undefined ? noSuchAccount(handle) : accept(account);
}
