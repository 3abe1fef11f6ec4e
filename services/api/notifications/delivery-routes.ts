import { z } from 'zod';
import {
  addedPushSubscriptionSchema,
  deliveriesQuerySchema,
  deliveriesSchema,
  deliverySchema,
  userPushSettingsSchema,
} from '../../../contracts/api/notifications.ts';
import { newWebPushSubscriptionSchema } from '../../../contracts/operations/channels.ts';
import {
  addPushTarget,
  listOwnPushSubscriptions,
  removePushTarget,
} from '../../../control/notifications/channels/push-subscriptions.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { findDelivery, listDeliveries, resendDelivery } from '../../../control/notifications/deliveries/deliveries.ts';
import type { OperationRouter } from '../http/operation.ts';

const TAG = 'Notifications';
const params = z.object({ id: z.string().max(64) });

export function addDeliveryRoutes(operations: OperationRouter, stores: ChannelStores): void {
  operations.add({
    method: 'GET',
    path: '/v1/deliveries',
    summary: 'List notification deliveries, newest first',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    query: deliveriesQuerySchema,
    reply: deliveriesSchema,
    handle: async ({ actor }, { query }) => await listDeliveries(stores, actor, query),
  });

  operations.add({
    method: 'GET',
    path: '/v1/deliveries/:id',
    summary: 'Get a delivery with its attempts',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params,
    reply: deliverySchema,
    handle: async ({ actor }, { params: { id } }) => await findDelivery(stores, actor, id),
  });

  operations.add({
    method: 'POST',
    path: '/v1/deliveries/:id/repeat',
    summary: 'Resend a notification with the same id',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params,
    reply: deliverySchema,
    status: 202,
    handle: async ({ actor }, { params: { id } }) => {
      const repeated = await resendDelivery(stores, actor, id);
      return repeated.ok ? await findDelivery(stores, actor, id) : repeated;
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/me/push',
    summary: 'List your push subscriptions and the public keys for new ones',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    reply: userPushSettingsSchema,
    handle: async ({ actor }) => await listOwnPushSubscriptions(stores, actor),
  });

  operations.add({
    method: 'POST',
    path: '/v1/me/push',
    summary: 'Add a push subscription',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    body: newWebPushSubscriptionSchema,
    reply: addedPushSubscriptionSchema,
    status: 201,
    handle: async ({ actor }, { body }) => await addPushTarget(stores, actor, body),
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/me/push/:id',
    summary: 'Delete a push subscription',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    params,
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => await removePushTarget(stores, actor, id),
  });
}
