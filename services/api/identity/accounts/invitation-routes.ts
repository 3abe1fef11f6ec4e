import { z } from 'zod';
import { pageQuerySchema } from '../../../../contracts/api/common.ts';
import { addedInvitationSchema, addInvitationSchema, invitationsSchema } from '../../../../contracts/api/sessions.ts';
import { addInvitation, withdrawInvitation } from '../../../../control/identity/invitations/change-invitations.ts';
import { listInvitations } from '../../../../control/identity/invitations/find-invitations.ts';
import type { DatabaseStore } from '../../../../control/stores.ts';
import type { Operations } from '../../http/operation.ts';
import type { Replays } from '../../http/replays.ts';

const ruling = { tag: 'Accounts', needs: 'admin', scope: 'zone' } as const;

export function addInvitationRoutes(operations: Operations, stores: DatabaseStore, replays: Replays): void {
  operations.add({
    ...ruling,
    method: 'GET',
    path: '/v1/invitations',
    summary: 'List unused invitations',
    query: pageQuerySchema,
    reply: invitationsSchema,
    handle: async ({ actor }, { query }) => await listInvitations(stores, actor, query),
  });

  operations.add({
    ...ruling,
    method: 'POST',
    path: '/v1/invitations',
    summary: 'Make an invitation: the link /#join=<code> of the console works once, within a week',
    body: addInvitationSchema,
    reply: addedInvitationSchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) => {
      void reply.header('cache-control', 'no-store');
      return await replays.once(request, reply, actor, async () => addInvitation(stores, actor, body));
    },
  });

  operations.add({
    ...ruling,
    method: 'DELETE',
    path: '/v1/invitations/:id',
    summary: 'Withdraw an invitation',
    params: z.object({ id: z.uuid() }),
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => {
      const withdrawn = await withdrawInvitation(stores, actor, id);
      return withdrawn.ok ? { ok: true, value: null } : withdrawn;
    },
  });
}
