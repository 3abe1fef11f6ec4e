import { publicPageApi } from '../../../../contracts/api/endpoints/public-page.ts';
import type { ChannelStores } from '../../../../control/notifications/channels/stored-channel.ts';
import {
  confirmSubscription,
  requestEmailSubscription,
} from '../../../../control/notifications/subscribers/subscriptions.ts';
import { errorOutcome } from '../../../../control/outcome.ts';
import { successResult } from '../../../../core/result.ts';
import type { OperationRouter } from '../../http/operation.ts';
import type { PublicPageCache } from './page-cache.ts';

const ACCEPTS_GZIP = /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i;

export function addPublicPageRoutes(
  operations: OperationRouter,
  stores: ChannelStores,
  cache: Pick<PublicPageCache, 'read'>,
): void {
  operations.bind(publicPageApi, {
    get: async ({ request, reply }) => {
      const cached = await cache.read();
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
    subscribe: ({ body, address }) => requestEmailSubscription(stores, body, address()),
    confirm: ({ body, address }) => confirmSubscription(stores, body.token, address()),
  });
}
