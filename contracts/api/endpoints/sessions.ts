import { declareEndpoints } from '../endpoint.ts';
import { accountRecoveryRequestSchema } from '../notifications.ts';
import {
  alertStreamTokenSchema,
  invitationPreviewSchema,
  previewInvitationSchema,
  refreshSessionSchema,
  sessionListSchema,
  sessionSchema,
  signInOptionsSchema,
  signInSchema,
  signUpSchema,
  signUpWithSsoSchema,
  ssoRedirectSchema,
} from '../sessions.ts';
import { uuidParams } from './params.ts';

const { viewer, anyone } = declareEndpoints('Sessions', 'self');
const session = { reply: sessionSchema, secret: true } as const;

export const sessionsApi = {
  signIn: anyone(
    'POST /v1/sessions',
    'Sign in with a password or a one-time link, then with a two-factor code if enabled',
    { ...session, body: signInSchema, status: 201 },
  ),
  list: viewer('GET /v1/sessions', 'List your sessions, most recently used first', { reply: sessionListSchema }),
  signOutEverywhere: viewer('DELETE /v1/sessions', 'Sign out everywhere', {}),
  signUp: anyone(
    'POST /v1/accounts/join',
    'Create an account with an invitation, or without one if sign-up is open, and sign in',
    { ...session, body: signUpSchema, status: 201 },
  ),
  previewInvitation: anyone(
    'POST /v1/accounts/join/preview',
    'Get the role and zones of an invitation without using it',
    { body: previewInvitationSchema, reply: invitationPreviewSchema },
  ),
  listMethods: anyone('GET /v1/sessions/ways', 'List the available sign-in methods', { reply: signInOptionsSchema }),
  end: viewer('DELETE /v1/sessions/:id', 'End one of your sessions', { params: uuidParams }),
  refresh: anyone('POST /v1/sessions/refresh', 'Get a new access token', { ...session, body: refreshSessionSchema }),
  getAlertsToken: viewer('POST /v1/sessions/alerts-token', 'Get a token for /ws/alerts, valid for a minute', {
    scope: 'zone',
    reply: alertStreamTokenSchema,
    secret: true,
  }),
  signOut: viewer('DELETE /v1/sessions/current', 'Sign out', {}),
  signUpWithSso: anyone(
    'POST /v1/accounts/join/sso',
    'Start creating an account with single sign-on; open the returned URL in the same browser',
    { body: signUpWithSsoSchema, reply: ssoRedirectSchema },
  ),
  requestReset: anyone(
    'POST /v1/recoveries',
    'Request a password reset email; the response is the same for every address',
    { body: accountRecoveryRequestSchema },
  ),
};
