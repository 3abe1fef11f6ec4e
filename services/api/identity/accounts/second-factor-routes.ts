import { twoFactorApi } from '../../../../contracts/api/endpoints/two-factor.ts';
import type { Actor } from '../../../../control/actor.ts';
import type { AccountStores } from '../../../../control/identity/accounts/stored-account.ts';
import {
  beginTwoFactorSetup,
  disableSecondFactor,
  enableSecondFactor,
  renewRecoveryCodes,
} from '../../../../control/identity/second-factor/change-second-factor.ts';
import { errorOutcome, type Outcome } from '../../../../control/outcome.ts';
import type { AuthAttemptLimiter } from '../../access/auth-attempt-limiter.ts';
import type { PermissionsCache } from '../../access/permissions-cache.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { mapOutcome } from '../../http/outcomes.ts';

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
  const limitedCodes = (actor: Actor, make: () => Promise<Outcome<readonly string[]>>) =>
    mapOutcome(limited(actor, make), (codes) => ({ recovery_codes: codes }));

  operations.bind(twoFactorApi, {
    begin: ({ actor, session }) => limited(actor, () => beginTwoFactorSetup(stores, actor, session)),
    enable: async ({ actor, session, body }) => {
      const enabled = await limitedCodes(actor, () => enableSecondFactor(stores, actor, body.code, Date.now()));
      // Drop the cached permissions, so that an admin who lacked two-factor authentication gets access immediately.
      if (session !== undefined) permissions.invalidate(session);
      return enabled;
    },
    disable: ({ actor, body }) => limited(actor, () => disableSecondFactor(stores, actor, body.code, Date.now())),
    renewCodes: ({ actor, body }) =>
      limitedCodes(actor, () => renewRecoveryCodes(stores, actor, body.code, Date.now())),
  });
}
