import { z } from 'zod';
import { pageQuerySchema } from '../../../../contracts/api/common.ts';
import {
  addInvitationResponseSchema,
  addInvitationSchema,
  invitationsSchema,
} from '../../../../contracts/api/sessions.ts';
import {
  addInvitation,
  withdrawInvitation,
  listInvitations,
} from '../../../../control/identity/invitations/invitations.ts';
import type { DatabaseStore } from '../../../../control/stores.ts';
import type { OperationRouter } from '../../http/operation.ts';
import type { IdempotencyStore } from '../../http/idempotency.ts';

const common = { tag: 'Accounts', needs: 'admin', scope: 'zone' } as const;

export function addInvitationRoutes(
  operations: OperationRouter,
  stores: DatabaseStore,
  idempotency: IdempotencyStore,
): void {
  operations.add({
    ...common,
    method: 'GET',
    path: '/v1/invitations',
    summary: 'List unused invitations',
    query: pageQuerySchema,
    reply: invitationsSchema,
    handle: async ({ actor }, { query }) => await listInvitations(stores, actor, query),
  });

  operations.add({
    ...common,
    method: 'POST',
    path: '/v1/invitations',
    summary: 'Create an invitation; the console link /#join=<code> works once and expires after a week',
    body: addInvitationSchema,
    reply: addInvitationResponseSchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) => {
      void reply.header('cache-control', 'no-store');
      return await idempotency.once(request, reply, actor, async () => addInvitation(stores, actor, body));
    },
  });

  operations.add({
    ...common,
    method: 'DELETE',
    path: '/v1/invitations/:id',
    summary: 'Revoke an invitation',
    params: z.object({ id: z.uuid() }),
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => {
      const withdrawn = await withdrawInvitation(stores, actor, id);
      return withdrawn.ok ? { ok: true, value: null } : withdrawn;
    },
  });
}
