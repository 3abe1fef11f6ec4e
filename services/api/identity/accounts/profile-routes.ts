import { profileApi } from '../../../../contracts/api/endpoints/profile.ts';
import { changeAccount } from '../../../../control/identity/accounts/change-account.ts';
import { changeOwnEmail, confirmOwnEmail } from '../../../../control/identity/accounts/change-own-email.ts';
import type { PasswordStores } from '../../../../control/identity/accounts/password-stores.ts';
import { setOwnPassword } from '../../../../control/identity/accounts/set-password.ts';
import { findOwnAccount, type AccountRecord } from '../../../../control/identity/accounts/stored-account.ts';
import {
  findRecentSignInMethod,
  reauthenticate,
  requiredReauthentication,
} from '../../../../control/identity/sessions/reauthentication-input.ts';
import { unlinkOwnIdentity } from '../../../../control/identity/sso/stored-identity.ts';
import type { Outcome } from '../../../../control/outcome.ts';
import type { AuthAttemptLimiter } from '../../access/auth-attempt-limiter.ts';
import { limitPasswordGuesses } from '../../access/limit-password-guesses.ts';
import type { PermissionsCache } from '../../access/permissions-cache.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { andThen, mapOutcome } from '../../http/outcomes.ts';
import { ssoNotConfigured, type OidcSignInFlow } from '../sessions/oidc-sign-in-flow.ts';

interface ProfileRouteOptions {
  readonly attempts: AuthAttemptLimiter;
  readonly permissions: PermissionsCache;
  /** Undefined if single sign-on is not configured. */
  readonly flow: OidcSignInFlow | undefined;
}

export function addProfileRoutes(
  operations: OperationRouter,
  stores: PasswordStores,
  { attempts, permissions, flow }: ProfileRouteOptions,
): void {
  const toMe = (found: Promise<Outcome<AccountRecord>>, session: string | undefined) =>
    mapOutcome(found, async (account) => {
      const recent = await findRecentSignInMethod(stores.database, session);
      const reauthentication = requiredReauthentication(account, recent);
      return { ...account, reauthentication, is_resetting_password: recent === 'reset' };
    });

  operations.bind(profileApi, {
    get: ({ actor, session }) => toMe(findOwnAccount(stores, actor), session),
    update: ({ actor, session, body, expectedVersion }) =>
      andThen(findOwnAccount(stores, actor), ({ handle }) =>
        toMe(changeAccount(stores, actor, handle, body, expectedVersion), session),
      ),
    setPassword: async ({ actor, session, body }) => {
      const ended = await limitPasswordGuesses(attempts, actor, body.current, () =>
        setOwnPassword(stores, actor, body, session),
      );
      if (!ended.ok) return ended;
      for (const other of ended.value) permissions.invalidate(other);
      // The cached permissions may still say that the password is missing.
      if (session !== undefined) permissions.invalidate(session);
      return ended;
    },
    setEmail: ({ actor, session, body: { email, current } }) =>
      limitPasswordGuesses(attempts, actor, current, () => changeOwnEmail(stores, actor, email, { session, current })),
    confirmEmail: ({ actor, body }) => confirmOwnEmail(stores, actor, body.code, Date.now()),
    linkSso: async ({ actor, session, body: { current }, reply }) => {
      const account = await findOwnAccount(stores, actor);
      if (!account.ok) return account;
      if (flow === undefined) return ssoNotConfigured();
      const verified = await limitPasswordGuesses(attempts, actor, current, () =>
        reauthenticate(stores, account.value, { session, current }),
      );
      return verified.ok ? await flow.begin(reply, { linkToSession: session }) : verified;
    },
    unlinkSso: ({ actor, session, body: { current } }) =>
      limitPasswordGuesses(attempts, actor, current, () => unlinkOwnIdentity(stores, actor, { session, current })),
  });
}
