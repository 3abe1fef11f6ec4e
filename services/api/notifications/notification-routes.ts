import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import {
  acknowledgeByLinkSchema,
  acknowledgedByLinkSchema,
  acknowledgeLinkPreviewRequestSchema,
  acknowledgeLinkPreviewSchema,
} from '../../../contracts/api/acknowledge-link.ts';
import { accountRecoveryRequestSchema, channelTestResponseSchema } from '../../../contracts/api/notifications.ts';
import { sendInvitationEmail, sendPasswordResetEmail } from '../../../control/identity/accounts/account-email.ts';
import type { AccountStores } from '../../../control/identity/accounts/stored-account.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import {
  acknowledgeByLink,
  previewAcknowledgeLink,
} from '../../../control/notifications/routes/acknowledge-by-link.ts';
import type { Stores } from '../../../control/stores.ts';
import { IdempotencyStore } from '../http/idempotency.ts';
import type { OperationRouter } from '../http/operation.ts';
import { addChannelRoutes } from './channel-routes.ts';
import { addDeliveryRoutes } from './delivery-routes.ts';
import { addDrillRoutes } from './drill-routes.ts';
import { addNotificationRoutingRoutes } from './route-routes.ts';

const TAG = 'Accounts';

function addAccountEmailRoutes(operations: OperationRouter, stores: AccountStores): void {
  operations.add({
    method: 'POST',
    path: '/v1/accounts/:handle/invitation',
    summary: 'Email a one-time sign-in link to a user',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: z.object({ handle: z.string().max(64) }),
    reply: channelTestResponseSchema,
    status: 202,
    handle: async ({ actor }, { params: { handle } }) => await sendInvitationEmail(stores, actor, handle),
  });

  operations.addOpen({
    method: 'POST',
    path: '/v1/recoveries',
    summary: 'Request a password reset email; the response is the same for every address',
    tag: 'Sessions',
    body: accountRecoveryRequestSchema,
    reply: z.null(),
    status: 204,
    handle: ({ body }) => {
      // Not awaited: the response time would reveal whether the account exists.
      void sendPasswordResetEmail(stores, body.email).catch(() => undefined);
      return Promise.resolve({ ok: true, value: null });
    },
  });
}

export function addNotificationRoutes(
  operations: OperationRouter,
  stores: ChannelStores & Stores,
  addressOf: (request: FastifyRequest) => string | null,
): void {
  const idempotency = new IdempotencyStore(stores.redis, stores.keyRing);
  addChannelRoutes(operations, stores, idempotency);
  addNotificationRoutingRoutes(operations, stores, idempotency);
  addDeliveryRoutes(operations, stores);
  addDrillRoutes(operations, stores, { idempotency, addressOf });
  addAccountEmailRoutes(operations, stores);
  operations.addOpen({
    method: 'POST',
    path: '/v1/acknowledgements',
    summary: 'Acknowledge an alert with the token from an email, on a route with `acknowledge_by_link`',
    tag: 'Alerts',
    body: acknowledgeByLinkSchema,
    reply: acknowledgedByLinkSchema,
    handle: async ({ body, request }) => await acknowledgeByLink(stores, body, addressOf(request)),
  });
  operations.addOpen({
    method: 'POST',
    path: '/v1/acknowledgements/preview',
    summary: 'Name the alert that the token from an email would acknowledge',
    tag: 'Alerts',
    body: acknowledgeLinkPreviewRequestSchema,
    reply: acknowledgeLinkPreviewSchema,
    handle: async ({ body }) => await previewAcknowledgeLink(stores, body.token),
  });
}
