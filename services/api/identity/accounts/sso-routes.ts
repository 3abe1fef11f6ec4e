import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { signUpWithSsoSchema, reauthenticationSchema, ssoRedirectSchema } from '../../../../contracts/api/sessions.ts';
import { checkRegistration } from '../../../../control/identity/accounts/register-account.ts';
import type { PasswordStores } from '../../../../control/identity/accounts/password-stores.ts';
import { findOwnAccount } from '../../../../control/identity/accounts/stored-account.ts';
import { errorOutcome } from '../../../../control/outcome.ts';
import { reauthenticate } from '../../../../control/identity/sessions/reauthentication-input.ts';
import { unlinkOwnIdentity } from '../../../../control/identity/sso/stored-identity.ts';
import type { AuthAttemptLimiter } from '../../access/auth-attempt-limiter.ts';
import { limitPasswordGuesses } from '../../access/limit-password-guesses.ts';
import type { OperationRouter } from '../../http/operation.ts';
import type { OidcSignInFlow } from '../sessions/oidc-sign-in-flow.ts';

interface SsoRouteOptions {
  /** Undefined if single sign-on is not configured. */
  readonly flow: OidcSignInFlow | undefined;
  readonly stores: PasswordStores;
  readonly attempts: AuthAttemptLimiter;
  readonly maySignUp: boolean;
  readonly addressOf: (request: FastifyRequest) => string | null;
}

const own = {
  path: '/v1/me/sso',
  tag: 'Accounts',
  needs: 'viewer',
  scope: 'self',
  body: reauthenticationSchema,
} as const;
const ssoNotConfigured = () =>
  errorOutcome('no-provider', 'single sign-on is not configured: set TELLTALE_API_OIDC_ISSUER');

export function addSsoRoutes(
  operations: OperationRouter,
  { flow, stores, attempts, maySignUp, addressOf }: SsoRouteOptions,
): void {
  operations.add({
    ...own,
    method: 'POST',
    summary: 'Start linking your single sign-on identity; open the returned URL in the same browser',
    reply: ssoRedirectSchema,
    handle: async ({ actor, session }, { body: { current }, reply }) => {
      const account = await findOwnAccount(stores, actor);
      if (!account.ok) return account;
      if (flow === undefined) return ssoNotConfigured();
      const verified = await limitPasswordGuesses(attempts, actor, current, () =>
        reauthenticate(stores, account.value, { session, current }),
      );
      return verified.ok ? await flow.begin(reply, { linkToSession: session }) : verified;
    },
  });

  operations.add({
    ...own,
    method: 'DELETE',
    summary: 'Unlink your single sign-on identity',
    reply: z.null(),
    status: 204,
    handle: async ({ actor, session }, { body: { current } }) =>
      await limitPasswordGuesses(attempts, actor, current, () =>
        unlinkOwnIdentity(stores, actor, { session, current }),
      ),
  });

  operations.addOpen({
    method: 'POST',
    path: '/v1/accounts/join/sso',
    summary: 'Start creating an account with single sign-on; open the returned URL in the same browser',
    tag: 'Sessions',
    body: signUpWithSsoSchema,
    reply: ssoRedirectSchema,
    handle: async ({ body: registration, request, reply }) => {
      if (flow === undefined) return ssoNotConfigured();
      if (registration.code === undefined && !maySignUp)
        return errorOutcome('forbidden', 'you need an invitation: ask an admin for one');
      const checked = await attempts.guard(`${addressOf(request) ?? ''} join with sso`, () =>
        checkRegistration(stores, registration),
      );
      return checked.ok ? await flow.begin(reply, { registration }) : checked;
    },
  });
}
