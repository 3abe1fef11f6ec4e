import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import { accountSchema, accountsSchema, signInLinkSchema, type Account } from '../../../../contracts/api/sessions.ts';
import { pageQuerySchema } from '../../../../contracts/api/common.ts';
import { accountUpdateSchema, newAccountSchema } from '../../../../contracts/operations/account.ts';
import { addAccount } from '../../../../control/identity/accounts/register-account.ts';
import { changeAccount } from '../../../../control/identity/accounts/change-account.ts';
import { createSignInLink } from '../../../../control/identity/accounts/create-sign-in-link.ts';
import { findAccount, listAccounts } from '../../../../control/identity/accounts/find-accounts.ts';
import type { AccountStores, AccountRecord } from '../../../../control/identity/accounts/stored-account.ts';
import type { Outcome } from '../../../../control/outcome.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { readIfMatchVersion, setVersionEtag } from '../../http/versions.ts';

const TAG = 'Accounts';

export function addAccountRoutes(operations: OperationRouter, stores: AccountStores): void {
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
    summary: 'Add an account; POST /v1/accounts/{handle}/links creates its sign-in link',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    body: newAccountSchema,
    reply: accountSchema,
    status: 201,
    handle: async ({ actor }, { body, reply }) => withVersion(reply, await addAccount(stores, actor, body)),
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
      withVersion(reply, await findAccount(stores, actor, handle)),
  });

  operations.add({
    method: 'POST',
    path: '/v1/accounts/:handle/links',
    summary: 'Create a one-time sign-in link, valid for an hour; with `purpose=reset` it asks for a new password',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params,
    query: z.object({ purpose: z.enum(['sign-in', 'reset']).default('sign-in') }),
    reply: signInLinkSchema,
    status: 201,
    handle: async ({ actor }, { params: { handle }, query: { purpose }, reply }) => {
      void reply.header('cache-control', 'no-store');
      return await createSignInLink(stores, actor, handle, { method: purpose === 'reset' ? 'reset' : 'link' });
    },
  });

  operations.add({
    method: 'PATCH',
    path: '/v1/accounts/:handle',
    summary: 'Change the name, email address, role or zones of an account, or disable it',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params,
    body: accountUpdateSchema,
    reply: accountSchema,
    handle: async ({ actor }, { params: { handle }, body, request, reply }) =>
      withVersion(reply, await changeAccount(stores, actor, handle, body, readIfMatchVersion(request))),
  });
}

function withVersion(reply: FastifyReply, found: Outcome<AccountRecord>): Outcome<Account> {
  if (!found.ok) return found;
  setVersionEtag(reply, found.value.version);
  return { ok: true, value: toAccount(found.value) };
}

function toAccount(account: AccountRecord): Account {
  const { version: _version, has_password: _hasPassword, zones, ...rest } = account;
  return { ...rest, zones: zones === null ? null : [...zones] };
}
