import { newEmailSubscriptionSchema } from '../../operations/subscriptions.ts';
import { declareEndpoints } from '../endpoint.ts';
import { confirmedSubscriptionSchema, publicStatusPageSchema, subscriptionTokenSchema } from '../public.ts';

const { anyone } = declareEndpoints('Public page');

/** Served only if the public page is enabled. */
export const publicPageApi = {
  get: anyone('GET /v1/public', 'Get earthquakes of the last 30 days and places nearby', {
    reply: publicStatusPageSchema,
  }),
  subscribe: anyone(
    'POST /v1/public/subscriptions',
    'Subscribe to earthquakes around a place by email; requires confirmation',
    { body: newEmailSubscriptionSchema },
  ),
  confirm: anyone(
    'POST /v1/public/subscriptions/confirmation',
    'Confirm a subscription with the token from the confirmation email',
    { body: subscriptionTokenSchema, reply: confirmedSubscriptionSchema },
  ),
};
