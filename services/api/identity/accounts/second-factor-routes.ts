import { z } from 'zod';
import { twoFactorCodeSchema, totpSecretSchema, recoveryCodesSchema } from '../../../../contracts/api/sessions.ts';
import type { AccountStores } from '../../../../control/identity/accounts/stored-account.ts';
import type { Actor } from '../../../../control/actor.ts';
import { errorOutcome, type Outcome } from '../../../../control/outcome.ts';
import {
  beginTwoFactorSetup,
  disableSecondFactor,
  enableSecondFactor,
  renewRecoveryCodes,
} from '../../../../control/identity/second-factor/change-second-factor.ts';
import type { AuthAttemptLimiter } from '../../access/auth-attempt-limiter.ts';
import type { PermissionsCache } from '../../access/permissions-cache.ts';
import type { OperationRouter } from '../../http/operation.ts';

const own = { tag: 'Accounts', needs: 'viewer', scope: 'self' } as const;

export function addTwoFactorRoutes(
  operations: OperationRouter,
  stores: AccountStores,
  { attempts, permissions }: { readonly attempts: AuthAttemptLimiter; readonly permissions: PermissionsCache },
): void {
  /** Rate-limits code checks, so that a stolen session cannot be used to guess codes. */
  const limited = async <T>(actor: Actor, change: () => Promise<Outcome<T>>): Promise<Outcome<T>> => {
    if (!actor.name.startsWith('operator:'))
      return errorOutcome('forbidden', 'this needs an account, not an API token');
    return await attempts.guardSignedIn(`code of ${actor.name}`, change);
  };
  const codesOf = (made: Outcome<readonly string[]>): Outcome<z.input<typeof recoveryCodesSchema>> =>
    made.ok ? { ok: true, value: { recovery_codes: [...made.value] } } : made;

  operations.add({
    ...own,
    method: 'POST',
    path: '/v1/me/second-factor',
    summary: 'Start two-factor setup; returns the TOTP secret',
    reply: totpSecretSchema,
    status: 201,
    handle: async ({ actor, session }, { reply }) => {
      void reply.header('cache-control', 'no-store');
      return await limited(actor, async () => beginTwoFactorSetup(stores, actor, session));
    },
  });

  operations.add({
    ...own,
    method: 'PUT',
    path: '/v1/me/second-factor',
    summary: 'Enable two-factor authentication with a first code; returns the recovery codes',
    body: twoFactorCodeSchema,
    reply: recoveryCodesSchema,
    handle: async ({ actor, session }, { body: { code }, reply }) => {
      void reply.header('cache-control', 'no-store');
      const enabled = await limited(actor, async () => enableSecondFactor(stores, actor, code, Date.now()));
      // Drop the cached permissions, so that an admin who lacked two-factor authentication gets access immediately.
      if (session !== undefined) permissions.invalidate(session);
      return codesOf(enabled);
    },
  });

  operations.add({
    ...own,
    method: 'DELETE',
    path: '/v1/me/second-factor',
    summary: 'Disable two-factor authentication',
    body: twoFactorCodeSchema,
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { body: { code } }) => {
      const disabled = await limited(actor, async () => disableSecondFactor(stores, actor, code, Date.now()));
      return disabled.ok ? { ok: true, value: null } : disabled;
    },
  });

  operations.add({
    ...own,
    method: 'POST',
    path: '/v1/me/recovery-codes',
    summary: 'Get ten new recovery codes; the old ones stop working',
    body: twoFactorCodeSchema,
    reply: recoveryCodesSchema,
    status: 201,
    handle: async ({ actor }, { body: { code }, reply }) => {
      void reply.header('cache-control', 'no-store');
      return codesOf(await limited(actor, async () => renewRecoveryCodes(stores, actor, code, Date.now())));
    },
  });
}
