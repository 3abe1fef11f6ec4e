import type { FastifyInstance, FastifyRequest } from 'fastify';
import { z } from 'zod';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { isOptOutToken, setRouteEmailsEnabled } from '../../../control/notifications/routes/email-opt-out.ts';
import { endSubscription } from '../../../control/notifications/subscribers/subscriptions.ts';
import type { Operations } from '../http/operation.ts';

const LEAVE = '/leave/';
const params = z.object({ token: z.string().max(200) });
const tag = 'Notifications';

/** Mail programs send the form of RFC 8058, and nothing else here takes forms. */
function acceptLeaveForms(server: FastifyInstance): void {
  const types = ['application/x-www-form-urlencoded', 'multipart/form-data'];
  server.addContentTypeParser(types, { parseAs: 'buffer' }, ({ url }, _body, done) => {
    if (url.startsWith(LEAVE)) done(null, undefined);
    else done(Object.assign(new Error('send application/json'), { statusCode: 415 }), undefined);
  });
}

/** Where the link at the end of a mail leads; nobody has to sign in. */
export function addLeaveRoutes(
  server: FastifyInstance,
  operations: Operations,
  stores: ChannelStores,
  addressOf: (request: FastifyRequest) => string | null,
): void {
  acceptLeaveForms(server);
  // RFC 8058: mail programs post here by themselves, with a form that says nothing else.
  operations.addOpen({
    ...{ method: 'POST', path: `${LEAVE}:token`, summary: 'Unsubscribe', tag, params },
    ...{ reply: z.null(), status: 204 },
    handle: async ({ params: { token }, request }) =>
      isOptOutToken(token)
        ? await setRouteEmailsEnabled(stores, token, false, addressOf(request))
        : await endSubscription(stores, token, addressOf(request)),
  });
  operations.addOpen({
    ...{ method: 'DELETE', path: `${LEAVE}:token`, summary: 'Get the mails of a route again', tag, params },
    ...{ reply: z.null(), status: 204 },
    handle: async ({ params: { token }, request }) =>
      await setRouteEmailsEnabled(stores, token, true, addressOf(request)),
  });
}
