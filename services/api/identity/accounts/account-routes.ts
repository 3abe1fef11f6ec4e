import { accountsApi } from '../../../../contracts/api/endpoints/accounts.ts';
import { changeAccount } from '../../../../control/identity/accounts/change-account.ts';
import { createSignInLink } from '../../../../control/identity/accounts/create-sign-in-link.ts';
import { findAccount, listAccounts } from '../../../../control/identity/accounts/find-accounts.ts';
import { addAccount } from '../../../../control/identity/accounts/register-account.ts';
import type { AccountStores } from '../../../../control/identity/accounts/stored-account.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { mapOutcome } from '../../http/outcomes.ts';

export function addAccountRoutes(operations: OperationRouter, stores: AccountStores): void {
  operations.bind(accountsApi, {
    list: ({ actor, query: { after, limit } }) =>
      mapOutcome(listAccounts(stores, actor, { after, limit: limit + 1 }), (listed) => {
        const items = listed.slice(0, limit);
        return { items, next: listed.length > limit ? (items.at(-1)?.handle ?? null) : null };
      }),
    add: ({ actor, body }) => addAccount(stores, actor, body),
    get: ({ actor, params }) => findAccount(stores, actor, params.handle),
    update: ({ actor, params, body, expectedVersion }) =>
      changeAccount(stores, actor, params.handle, body, expectedVersion),
    createLink: ({ actor, params, query }) =>
      createSignInLink(stores, actor, params.handle, { method: query.purpose === 'reset' ? 'reset' : 'link' }),
  });
}
