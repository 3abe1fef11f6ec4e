import { z } from 'zod';
import { pageQuerySchema } from '../../../contracts/api/common.ts';
import { createdApiTokenSchema, apiTokensSchema } from '../../../contracts/api/tokens.ts';
import { newApiTokenSchema } from '../../../contracts/operations/tokens.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { addToken, revokeToken } from '../../../control/identity/tokens/change-tokens.ts';
import { listApiTokens } from '../../../control/identity/tokens/stored-token.ts';
import type { OperationRouter } from '../http/operation.ts';
import type { IdempotencyStore } from '../http/idempotency.ts';

const TAG = 'Tokens';

export function addApiTokenRoutes(
  operations: OperationRouter,
  stores: DatabaseStore,
  idempotency: IdempotencyStore,
): void {
  operations.add({
    method: 'GET',
    path: '/v1/tokens',
    summary: 'List your API tokens; admins also see those of the accounts they manage',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    query: pageQuerySchema,
    reply: apiTokensSchema,
    handle: async ({ actor }, { query }) => await listApiTokens(stores, actor, query),
  });

  operations.add({
    method: 'POST',
    path: '/v1/tokens',
    summary: 'Create an API token; its secret is shown only once',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    body: newApiTokenSchema,
    reply: createdApiTokenSchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) => {
      void reply.header('cache-control', 'no-store');
      return await idempotency.once(request, reply, actor, async () => await addToken(stores, actor, body));
    },
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/tokens/:id',
    summary: 'Revoke an API token',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params: z.object({
      id: z.string().regex(/^[0-9A-Za-z]{12}$/, 'must be the part of a token between its underscores'),
    }),
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => {
      const revoked = await revokeToken(stores, actor, id);
      return revoked.ok ? { ok: true, value: null } : revoked;
    },
  });
}
