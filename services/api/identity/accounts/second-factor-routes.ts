import { z } from 'zod';
import { twoFactorCodeSchema, totpSecretSchema, recoveryCodesSchema } from '../../../../contracts/api/sessions.ts';
import type { AccountStores } from '../../../../control/identity/accounts/stored-account.ts';
import type { Actor } from '../../../../control/actor.ts';
import { rejectWith, type Outcome } from '../../../../control/outcome.ts';
import {
  beginSecondFactor,
  disableSecondFactor,
  enableSecondFactor,
  renewRecoveryCodes,
} from '../../../../control/identity/second-factor/change-second-factor.ts';
import type { Attempts } from '../../access/attempts.ts';
import type { RightsCache } from '../../access/rights-cache.ts';
import type { Operations } from '../../http/operation.ts';

const own = { tag: 'Accounts', needs: 'viewer', scope: 'self' } as const;

/** The codes that signing in asks for beside a password. */
export function addSecondFactorRoutes(
  operations: Operations,
  stores: AccountStores,
  { attempts, rights }: { readonly attempts: Attempts; readonly rights: RightsCache },
): void {
  /** Nobody finds a code out by trying, also not with somebody else's session. */
  const limited = async <T>(actor: Actor, change: () => Promise<Outcome<T>>): Promise<Outcome<T>> => {
    if (!actor.name.startsWith('operator:'))
      return rejectWith('forbidden', 'this needs an account, not a machine token');
    return await attempts.guardSignedIn(`code of ${actor.name}`, change);
  };
  const codesOf = (made: Outcome<readonly string[]>): Outcome<z.input<typeof recoveryCodesSchema>> =>
    made.ok ? { ok: true, value: { recovery_codes: [...made.value] } } : made;

  operations.add({
    ...own,
    method: 'POST',
    path: '/v1/me/second-factor',
    summary: 'Get a secret for your authenticator; PUT a code of it to switch it on',
    reply: totpSecretSchema,
    status: 201,
    handle: async ({ actor, session }, { reply }) => {
      void reply.header('cache-control', 'no-store');
      return await limited(actor, async () => beginSecondFactor(stores, actor, session));
    },
  });

  operations.add({
    ...own,
    method: 'PUT',
    path: '/v1/me/second-factor',
    summary: 'Switch your second factor on with a first code; returns the recovery codes',
    body: twoFactorCodeSchema,
    reply: recoveryCodesSchema,
    handle: async ({ actor, session }, { body: { code }, reply }) => {
      void reply.header('cache-control', 'no-store');
      const enabled = await limited(actor, async () => enableSecondFactor(stores, actor, code, Date.now()));
      // Who was refused for having none goes on at once.
      if (session !== undefined) rights.forget(session);
      return codesOf(enabled);
    },
  });

  operations.add({
    ...own,
    method: 'DELETE',
    path: '/v1/me/second-factor',
    summary: 'Remove your second factor',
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
