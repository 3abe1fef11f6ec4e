import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import {
  changedEmailSchema,
  changeEmailSchema,
  updateProfileSchema,
  changePasswordSchema,
  confirmEmailSchema,
  currentUserSchema,
  type CurrentUser,
} from '../../../../contracts/api/sessions.ts';
import { changeAccount } from '../../../../control/identity/accounts/change-account.ts';
import { changeOwnEmail, confirmOwnEmail } from '../../../../control/identity/accounts/change-own-email.ts';
import type { PasswordStores } from '../../../../control/identity/accounts/password-stores.ts';
import { setOwnPassword } from '../../../../control/identity/accounts/set-password.ts';
import { findOwnAccount, type AccountRecord } from '../../../../control/identity/accounts/stored-account.ts';
import type { Outcome } from '../../../../control/outcome.ts';
import {
  requiredReauthentication,
  findRecentSignInMethod,
} from '../../../../control/identity/sessions/reauthentication-input.ts';
import { successResult } from '../../../../core/result.ts';
import type { AuthAttemptLimiter } from '../../access/auth-attempt-limiter.ts';
import { limitPasswordGuesses } from '../../access/limit-password-guesses.ts';
import type { PermissionsCache } from '../../access/permissions-cache.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { readIfMatchVersion, setVersionEtag } from '../../http/versions.ts';

const own = { tag: 'Accounts', needs: 'viewer', scope: 'self' } as const;

export function addProfileRoutes(
  operations: OperationRouter,
  stores: PasswordStores,
  { attempts, permissions }: { readonly attempts: AuthAttemptLimiter; readonly permissions: PermissionsCache },
): void {
  const toMe = async (
    found: Outcome<AccountRecord>,
    session: string | undefined,
    reply: FastifyReply,
  ): Promise<Outcome<CurrentUser>> => {
    if (!found.ok) return found;
    const { version, zones, ...account } = found.value;
    const recent = await findRecentSignInMethod(stores.database, session);
    setVersionEtag(reply, version);
    return successResult({
      ...account,
      zones: zones === null ? null : [...zones],
      reauthentication: requiredReauthentication(found.value, recent),
      is_resetting_password: recent === 'reset',
    });
  };

  operations.add({
    ...own,
    method: 'GET',
    path: '/v1/me',
    summary: 'Get your own account',
    reply: currentUserSchema,
    handle: async ({ actor, session }, { reply }) => await toMe(await findOwnAccount(stores, actor), session, reply),
  });

  operations.add({
    ...own,
    method: 'PATCH',
    path: '/v1/me',
    summary: 'Change your name or language',
    body: updateProfileSchema,
    reply: currentUserSchema,
    handle: async ({ actor, session }, { body, request, reply }) => {
      const account = await findOwnAccount(stores, actor);
      if (!account.ok) return account;
      return await toMe(
        await changeAccount(stores, actor, account.value.handle, body, readIfMatchVersion(request)),
        session,
        reply,
      );
    },
  });

  operations.add({
    ...own,
    method: 'PUT',
    path: '/v1/me/password',
    summary: 'Set your password; your other sessions end',
    body: changePasswordSchema,
    reply: z.null(),
    status: 204,
    handle: async ({ actor, session }, { body }) => {
      const ended = await limitPasswordGuesses(attempts, actor, body.current, () =>
        setOwnPassword(stores, actor, body, session),
      );
      if (!ended.ok) return ended;
      for (const other of ended.value) permissions.invalidate(other);
      // The cached permissions may still say that the password is missing.
      if (session !== undefined) permissions.invalidate(session);
      return successResult(null);
    },
  });

  operations.add({
    ...own,
    method: 'PUT',
    path: '/v1/me/email',
    summary: 'Change or remove your email address; a new one is pending until you confirm it',
    body: changeEmailSchema,
    reply: changedEmailSchema,
    handle: async ({ actor, session }, { body: { email, current } }) =>
      await limitPasswordGuesses(attempts, actor, current, () =>
        changeOwnEmail(stores, actor, email, { session, current }),
      ),
  });

  operations.add({
    ...own,
    method: 'POST',
    path: '/v1/me/email/confirmation',
    summary: 'Confirm your pending email address with the code that was sent to it',
    body: confirmEmailSchema,
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { body: { code } }) => await confirmOwnEmail(stores, actor, code, Date.now()),
  });
}
