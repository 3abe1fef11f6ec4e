import type { FastifyInstance } from 'fastify';
import { emailLinksApi } from '../../../contracts/api/endpoints/email-links.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import {
  acknowledgeByLink,
  previewAcknowledgeLink,
  showLinkedAlert,
} from '../../../control/notifications/routes/acknowledge-by-link.ts';
import { isOptOutToken, setRouteEmailsEnabled } from '../../../control/notifications/routes/email-opt-out.ts';
import { endSubscription } from '../../../control/notifications/subscribers/subscriptions.ts';
import type { Stores } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';

const UNSUBSCRIBE_PATH = emailLinksApi.unsubscribe.path.replace(':token', '');

/** Accepts form bodies only for one-click unsubscribe (RFC 8058). */
function acceptUnsubscribeForms(server: FastifyInstance): void {
  const types = ['application/x-www-form-urlencoded', 'multipart/form-data'];
  server.addContentTypeParser(types, { parseAs: 'buffer' }, ({ url }, _body, done) => {
    if (url.startsWith(UNSUBSCRIBE_PATH)) done(null, undefined);
    else done(Object.assign(new Error('send application/json'), { statusCode: 415 }), undefined);
  });
}

/** For the button in ntfy's web app. `HostOriginGuard` makes the same exception. */
function allowAcknowledgingFromAnyOrigin(server: FastifyInstance): void {
  server.addHook('onRequest', ({ url, method }, reply, done) => {
    if (url !== emailLinksApi.acknowledge.path) return done();
    void reply.header('access-control-allow-origin', '*');
    if (method !== 'OPTIONS') return done();
    void reply.header('access-control-allow-headers', 'content-type').status(204).send();
  });
}

export function addEmailLinkRoutes(
  server: FastifyInstance,
  operations: OperationRouter,
  stores: ChannelStores & Stores,
): void {
  acceptUnsubscribeForms(server);
  allowAcknowledgingFromAnyOrigin(server);
  operations.bind(emailLinksApi, {
    acknowledge: ({ body, address }) => acknowledgeByLink(stores, body, address()),
    preview: ({ body }) => (body.with_alert === true ? showLinkedAlert : previewAcknowledgeLink)(stores, body.token),
    // Email clients post here for one-click unsubscribe (RFC 8058); the form body is ignored.
    unsubscribe: ({ params: { token }, address }) =>
      isOptOutToken(token)
        ? setRouteEmailsEnabled(stores, token, false, address())
        : endSubscription(stores, token, address()),
    resubscribe: ({ params, address }) => setRouteEmailsEnabled(stores, params.token, true, address()),
  });
}
