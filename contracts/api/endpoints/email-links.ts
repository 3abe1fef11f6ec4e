import { z } from 'zod';
import {
  acknowledgeByLinkSchema,
  acknowledgedByLinkSchema,
  acknowledgeLinkPreviewRequestSchema,
  acknowledgeLinkPreviewSchema,
} from '../acknowledge-link.ts';
import { declareEndpoints } from '../endpoint.ts';

const { anyone } = declareEndpoints('Notifications');
const params = z.object({ token: z.string().max(200) });

/** Endpoints behind the links in notification emails. The token in the link is the only credential. */
export const emailLinksApi = {
  acknowledge: anyone(
    'POST /v1/acknowledgements',
    'Acknowledge an alert with the token from an email or an ntfy message, on a route with `acknowledge_by_link`',
    { tag: 'Alerts', body: acknowledgeByLinkSchema, reply: acknowledgedByLinkSchema },
  ),
  preview: anyone('POST /v1/acknowledgements/preview', 'Name or show the alert that such a token would acknowledge', {
    tag: 'Alerts',
    body: acknowledgeLinkPreviewRequestSchema,
    reply: acknowledgeLinkPreviewSchema,
  }),
  unsubscribe: anyone('POST /leave/:token', 'Unsubscribe', { params }),
  resubscribe: anyone('DELETE /leave/:token', 'Resubscribe to the emails of a route', { params }),
};
