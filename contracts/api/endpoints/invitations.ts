import { pageQuerySchema } from '../common.ts';
import { declareEndpoints } from '../endpoint.ts';
import { channelTestResponseSchema } from '../notifications.ts';
import { addInvitationResponseSchema, addInvitationSchema, invitationsSchema } from '../sessions.ts';
import { handleParams, uuidParams } from './params.ts';

const { admin } = declareEndpoints('Accounts');

export const invitationsApi = {
  emailLink: admin('POST /v1/accounts/:handle/invitation', 'Email a one-time sign-in link to a user', {
    params: handleParams,
    reply: channelTestResponseSchema,
    status: 202,
  }),
  list: admin('GET /v1/invitations', 'List unused invitations', { query: pageQuerySchema, reply: invitationsSchema }),
  add: admin(
    'POST /v1/invitations',
    'Create an invitation; the console link /#join=<code> works once and expires after a week',
    { body: addInvitationSchema, reply: addInvitationResponseSchema, status: 201, secret: true },
  ),
  revoke: admin('DELETE /v1/invitations/:id', 'Revoke an invitation', { params: uuidParams }),
};
