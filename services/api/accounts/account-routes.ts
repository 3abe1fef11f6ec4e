import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import {
  accountSchema,
  accountsSchema,
  changeMeSchema,
  changePasswordSchema,
  meSchema,
  signInLinkSchema,
  type Account,
} from '../../../contracts/api/sessions.ts';
import { pageQuerySchema } from '../../../contracts/api/parts.ts';
import { accountChangeSchema, newAccountSchema } from '../../../contracts/operations/account.ts';
import { addAccount } from '../../../control/accounts/add-account.ts';
import { changeAccount } from '../../../control/accounts/change-account.ts';
import { createSignInLink } from '../../../control/accounts/create-sign-in-link.ts';
import { findAccount, listAccounts } from '../../../control/accounts/find-accounts.ts';
import { setOwnPassword, type PasswordStores } from '../../../control/accounts/set-password.ts';
import type { KnownAccount } from '../../../control/accounts/stored-account.ts';
import { refuse, type Outcome } from '../../../control/outcome.ts';
import type { Attempts } from '../access/attempts.ts';
import type { RightsCache } from '../access/rights-cache.ts';
import type { Caller, Operations } from '../http/operation.ts';
import { readVersion, tellVersion } from '../http/versions.ts';

const TAG = 'Accounts';

export function addAccountRoutes(
  operations: Operations,
  stores: PasswordStores,
  { attempts, rights }: { readonly attempts: Attempts; readonly rights: RightsCache },
): void {
  operations.add({
    method: 'GET',
    path: '/v1/me',
    summary: 'Get your own account',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    reply: meSchema,
    handle: async (caller, { reply }) => withVersion(reply, await findOwn(stores, caller), toMe),
  });

  operations.add({
    method: 'PATCH',
    path: '/v1/me',
    summary: 'Change your name or the language of the console',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    body: changeMeSchema,
    reply: meSchema,
    handle: async (caller, { body, request, reply }) => {
      const own = await findOwn(stores, caller);
      if (!own.ok) return own;
      const changed = await changeAccount(stores, caller.actor, own.value.handle, body, readVersion(request));
      return withVersion(reply, changed, toMe);
    },
  });

  operations.add({
    method: 'PUT',
    path: '/v1/me/password',
    summary: 'Set your password; your other sessions end',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    body: changePasswordSchema,
    reply: z.null(),
    status: 204,
    handle: async (caller, { body }) => {
      const own = await findOwn(stores, caller);
      if (!own.ok) return own;
      // Nobody finds the present one out by trying, also not with somebody else's session.
      const set = await attempts.guardSignedIn(`password of ${caller.actor.name}`, async () =>
        setOwnPassword(stores, caller.actor, body, caller.session),
      );
      // Who was refused for having none goes on at once.
      if (caller.session !== undefined) rights.forget(caller.session);
      return set.ok ? { ok: true, value: null } : set;
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/accounts',
    summary: 'List accounts',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    query: pageQuerySchema,
    reply: accountsSchema,
    handle: async ({ actor }, { query }) => {
      const listed = await listAccounts(stores, actor, { after: query.after, limit: query.limit + 1 });
      if (!listed.ok) return listed;
      const items = listed.value.slice(0, query.limit);
      const next = listed.value.length > query.limit ? (items.at(-1)?.handle ?? null) : null;
      return { ok: true, value: { items: items.map(toAccount), next } };
    },
  });

  operations.add({
    method: 'POST',
    path: '/v1/accounts',
    summary: 'Add an account; POST /v1/accounts/{handle}/links makes the link that signs the person in',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    body: newAccountSchema,
    reply: accountSchema,
    status: 201,
    handle: async ({ actor }, { body, reply }) => withVersion(reply, await addAccount(stores, actor, body), toAccount),
  });

  const params = z.object({ handle: z.string().max(64) });
  operations.add({
    method: 'GET',
    path: '/v1/accounts/:handle',
    summary: 'Get an account',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params,
    reply: accountSchema,
    handle: async ({ actor }, { params: { handle }, reply }) =>
      withVersion(reply, await findAccount(stores, actor, handle), toAccount),
  });

  operations.add({
    method: 'POST',
    path: '/v1/accounts/:handle/links',
    summary: 'Make a link that signs somebody in once, within an hour',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params,
    reply: signInLinkSchema,
    status: 201,
    handle: async ({ actor }, { params: { handle }, reply }) => {
      void reply.header('cache-control', 'no-store');
      return await createSignInLink(stores, actor, handle);
    },
  });

  operations.add({
    method: 'PATCH',
    path: '/v1/accounts/:handle',
    summary: 'Change the role or zones of an account, or disable it',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params,
    body: accountChangeSchema,
    reply: accountSchema,
    handle: async ({ actor }, { params: { handle }, body, request, reply }) =>
      withVersion(reply, await changeAccount(stores, actor, handle, body, readVersion(request)), toAccount),
  });
}

async function findOwn(stores: PasswordStores, { actor }: Caller): Promise<Outcome<KnownAccount>> {
  if (!actor.name.startsWith('operator:')) return refuse('forbidden', 'this needs an account, not a machine token');
  return await findAccount(stores, actor, actor.name.slice('operator:'.length));
}

function withVersion<T>(
  reply: FastifyReply,
  found: Outcome<KnownAccount>,
  map: (account: KnownAccount) => T,
): Outcome<T> {
  if (!found.ok) return found;
  tellVersion(reply, found.value.version);
  return { ok: true, value: map(found.value) };
}

function toAccount(account: KnownAccount): Account {
  const { version: _version, has_password: _hasPassword, language: _language, zones, ...rest } = account;
  return { ...rest, zones: zones === null ? null : [...zones] };
}

const toMe = (account: KnownAccount): z.infer<typeof meSchema> => ({
  ...toAccount(account),
  has_password: account.has_password,
  language: account.language,
});
