import type { FastifyInstance, FastifyRequest } from 'fastify';
import { z } from 'zod';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { isOptOutToken, setRouteEmailsEnabled } from '../../../control/notifications/routes/email-opt-out.ts';
import { endSubscription } from '../../../control/notifications/subscribers/subscriptions.ts';
import type { OperationRouter } from '../http/operation.ts';

const UNSUBSCRIBE_PATH = '/leave/';
const params = z.object({ token: z.string().max(200) });
const tag = 'Notifications';

/** Accepts form bodies only for one-click unsubscribe (RFC 8058). */
function acceptUnsubscribeForms(server: FastifyInstance): void {
  const types = ['application/x-www-form-urlencoded', 'multipart/form-data'];
  server.addContentTypeParser(types, { parseAs: 'buffer' }, ({ url }, _body, done) => {
    if (url.startsWith(UNSUBSCRIBE_PATH)) done(null, undefined);
    else done(Object.assign(new Error('send application/json'), { statusCode: 415 }), undefined);
  });
}

/** Routes behind the unsubscribe link of an email. They need no sign-in. */
export function addUnsubscribeRoutes(
  server: FastifyInstance,
  operations: OperationRouter,
  stores: ChannelStores,
  addressOf: (request: FastifyRequest) => string | null,
): void {
  acceptUnsubscribeForms(server);
  // Email clients post here for one-click unsubscribe (RFC 8058); the form body is ignored.
  operations.addOpen({
    ...{ method: 'POST', path: `${UNSUBSCRIBE_PATH}:token`, summary: 'Unsubscribe', tag, params },
    ...{ reply: z.null(), status: 204 },
    handle: async ({ params: { token }, request }) =>
      isOptOutToken(token)
        ? await setRouteEmailsEnabled(stores, token, false, addressOf(request))
        : await endSubscription(stores, token, addressOf(request)),
  });
  operations.addOpen({
    ...{
      method: 'DELETE',
      path: `${UNSUBSCRIBE_PATH}:token`,
      summary: 'Resubscribe to the emails of a route',
      tag,
      params,
    },
    ...{ reply: z.null(), status: 204 },
    handle: async ({ params: { token }, request }) =>
      await setRouteEmailsEnabled(stores, token, true, addressOf(request)),
  });
}
