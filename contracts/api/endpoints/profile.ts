import { declareEndpoints } from '../endpoint.ts';
import {
  changedEmailSchema,
  changeEmailSchema,
  changePasswordSchema,
  confirmEmailSchema,
  currentUserSchema,
  reauthenticationSchema,
  ssoRedirectSchema,
  updateProfileSchema,
} from '../sessions.ts';

const { viewer } = declareEndpoints('Accounts', 'self');
const me = { reply: currentUserSchema, versioned: true } as const;

export const profileApi = {
  get: viewer('GET /v1/me', 'Get your own account', me),
  update: viewer('PATCH /v1/me', 'Change your name or language', { ...me, body: updateProfileSchema }),
  setPassword: viewer('PUT /v1/me/password', 'Set your password; your other sessions end', {
    body: changePasswordSchema,
  }),
  setEmail: viewer(
    'PUT /v1/me/email',
    'Change or remove your email address; a new one is pending until you confirm it',
    { body: changeEmailSchema, reply: changedEmailSchema },
  ),
  confirmEmail: viewer(
    'POST /v1/me/email/confirmation',
    'Confirm your pending email address with the code that was sent to it',
    { body: confirmEmailSchema },
  ),
  linkSso: viewer(
    'POST /v1/me/sso',
    'Start linking your single sign-on identity; open the returned URL in the same browser',
    { body: reauthenticationSchema, reply: ssoRedirectSchema },
  ),
  unlinkSso: viewer('DELETE /v1/me/sso', 'Unlink your single sign-on identity', { body: reauthenticationSchema }),
};
