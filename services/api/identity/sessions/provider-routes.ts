import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { AccountStores } from '../../../../control/identity/accounts/stored-account.ts';
import type { OperationError } from '../../../../control/outcome.ts';
import { findSessionPermissions } from '../../../../control/identity/sessions/find-permissions.ts';
import { linkOwnIdentity, type SsoIdentity } from '../../../../control/identity/sso/stored-identity.ts';
import { signInByIdentity } from '../../../../control/identity/sso/sign-in-by-identity.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { SSO_START_PATH, SSO_CALLBACK_PATH, type SsoIntent, type OidcSignInFlow } from './oidc-sign-in-flow.ts';
import { describeProviderError } from './provider.ts';

export interface OidcRedirectRouteOptions {
  readonly flow: OidcSignInFlow;
  readonly stores: AccountStores;
  readonly maySignUp: boolean;
  readonly addressOf: (request: FastifyRequest) => string | null;
  readonly log: Logger;
}

const SIGN_IN = '/sign-in';
/** Where a failed single sign-on ends, followed by the reason. */
export const SSO_REFUSED_PAGE = `${SIGN_IN}?refused=`;
const PROFILE = '/settings/profile';
/** Values of `?refused=` that differ from the error code. */
const REASONS: Partial<Record<OperationError['code'], string>> = {
  'not-found': 'unknown',
  unauthorized: 'invitation-invalid',
};

/** Redirects to the provider and back. The console then opens the session with a one-time code. */
export function addOidcRedirectRoutes(server: FastifyInstance, options: OidcRedirectRouteOptions): void {
  const { flow, addressOf, log } = options;
  const hidden = { schema: { hide: true }, config: { access: 'public' } } as const;

  server.get(SSO_START_PATH, hidden, async (_request, reply) => {
    const begun = await flow.begin(reply, {});
    return await reply.redirect(begun.ok ? begun.value.url : `${SSO_REFUSED_PAGE}provider-away`);
  });

  server.get(SSO_CALLBACK_PATH, hidden, async (request, reply) => {
    const state = flow.takeState(reply);
    if (state === undefined) return await reply.redirect(`${SSO_REFUSED_PAGE}not-begun`);
    try {
      const identity = await flow.finish(request, state);
      return await reply.redirect(await handleIdentity(options, identity, state, addressOf(request)));
    } catch (error) {
      log.warn({ reason: describeProviderError(error) }, 'single sign-on failed');
      return await reply.redirect(`${state.linkToSession === undefined ? SIGN_IN : PROFILE}?refused=not-proved`);
    }
  });
}

/** Returns the console page to redirect to. */
async function handleIdentity(
  { stores, maySignUp, log }: OidcRedirectRouteOptions,
  identity: SsoIdentity,
  { linkToSession, registration }: SsoIntent,
  address: string | null,
): Promise<string> {
  const redirectWithError = (page: string, { code, detail }: OperationError): string => {
    log.warn({ issuer: identity.issuer, reason: detail }, 'single sign-on refused');
    return `${page}?refused=${REASONS[code] ?? code}`;
  };
  if (linkToSession === undefined) {
    const code = await signInByIdentity(stores, identity, { address, maySignUp, registration });
    return code.ok ? `/#welcome=${code.value}` : redirectWithError(SIGN_IN, code.error);
  }
  const permissions = await findSessionPermissions(stores, linkToSession);
  if (!permissions.ok) return `${PROFILE}?refused=not-begun`;
  const linked = await linkOwnIdentity(stores, { ...permissions.value, via: 'api', from: address }, identity);
  return linked.ok ? PROFILE : redirectWithError(PROFILE, linked.error);
}
