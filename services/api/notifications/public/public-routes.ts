import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import {
  confirmedSubscriptionSchema,
  publicStatusPageSchema,
  subscriptionTokenSchema,
} from '../../../../contracts/api/public.ts';
import { newEmailSubscriptionSchema } from '../../../../contracts/operations/subscriptions.ts';
import type { ChannelStores } from '../../../../control/notifications/channels/stored-channel.ts';
import { errorOutcome } from '../../../../control/outcome.ts';
import {
  confirmSubscription,
  requestEmailSubscription,
} from '../../../../control/notifications/subscribers/subscriptions.ts';
import { successResult } from '../../../../core/result.ts';
import type { OperationRouter } from '../../http/operation.ts';
import type { PublicPageCache } from './page-cache.ts';

const TAG = 'Public page';
const ACCEPTS_GZIP = /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i;

/** Unauthenticated routes, registered only if the public page is enabled. */
export function addPublicPageRoutes(
  operations: OperationRouter,
  stores: ChannelStores & { readonly cache: Pick<PublicPageCache, 'read'> },
  addressOf: (request: FastifyRequest) => string | null,
): void {
  operations.addOpen({
    method: 'GET',
    path: '/v1/public',
    summary: 'Get earthquakes of the last 30 days and places nearby',
    tag: TAG,
    reply: publicStatusPageSchema,
    handle: async ({ request, reply }) => {
      const cached = await stores.cache.read();
      if (cached === undefined) {
        const { error } = errorOutcome('temporary-reduced-capacity', 'the current earthquake status is unavailable');
        return { ok: false, error: { ...error, retryAfterS: 2 } };
      }
      const isGzip = ACCEPTS_GZIP.test(request.headers['accept-encoding'] ?? '');
      void reply
        .type('application/json; charset=utf-8')
        .headers({ etag: cached.etag, 'cache-control': 'no-cache', vary: 'accept-encoding' })
        .headers(isGzip ? { 'content-encoding': 'gzip' } : {})
        // Fastify sends a Buffer from a serializer as it is, although its types allow only strings.
        .serializer(() => (isGzip ? cached.gzip : cached.json) as unknown as string);
      return successResult(cached.page);
    },
  });

  operations.addOpen({
    method: 'POST',
    path: '/v1/public/subscriptions',
    summary: 'Subscribe to earthquakes around a place by email; requires confirmation',
    tag: TAG,
    body: newEmailSubscriptionSchema,
    reply: z.null(),
    status: 204,
    handle: async ({ body, request }) => await requestEmailSubscription(stores, body, addressOf(request)),
  });

  operations.addOpen({
    method: 'POST',
    path: '/v1/public/subscriptions/confirmation',
    summary: 'Confirm a subscription with the token from the confirmation email',
    tag: TAG,
    body: subscriptionTokenSchema,
    reply: confirmedSubscriptionSchema,
    handle: async ({ body, request }) => await confirmSubscription(stores, body.token, addressOf(request)),
  });
}
