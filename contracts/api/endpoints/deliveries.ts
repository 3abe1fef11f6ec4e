import { newWebPushSubscriptionSchema } from '../../operations/channels.ts';
import { noticesSchema } from '../alert-notices.ts';
import { declareEndpoints } from '../endpoint.ts';
import {
  addedPushSubscriptionSchema,
  deliveriesQuerySchema,
  deliveriesSchema,
  deliverySchema,
  userPushSettingsSchema,
} from '../notifications.ts';
import { idParams } from './params.ts';

const { viewer, operator } = declareEndpoints('Notifications');
const params = idParams;

export const deliveriesApi = {
  list: viewer('GET /v1/deliveries', 'List notification deliveries, newest first', {
    query: deliveriesQuerySchema,
    reply: deliveriesSchema,
  }),
  get: viewer('GET /v1/deliveries/:id', 'Get a delivery with its attempts', { params, reply: deliverySchema }),
  listNotices: viewer(
    'GET /v1/alerts/:id/notifications',
    "Summarise who was notified of an alert's incident, and how",
    {
      params,
      reply: noticesSchema,
    },
  ),
  resend: operator('POST /v1/deliveries/:id/repeat', 'Resend a notification with the same id', {
    params,
    reply: deliverySchema,
    status: 202,
  }),
};

const self = declareEndpoints('Notifications', 'self');

export const pushApi = {
  list: self.viewer('GET /v1/me/push', 'List your push subscriptions and the public keys for new ones', {
    reply: userPushSettingsSchema,
  }),
  add: self.viewer('POST /v1/me/push', 'Add a push subscription', {
    body: newWebPushSubscriptionSchema,
    reply: addedPushSubscriptionSchema,
    status: 201,
  }),
  delete: self.viewer('DELETE /v1/me/push/:id', 'Delete a push subscription', { params }),
};
