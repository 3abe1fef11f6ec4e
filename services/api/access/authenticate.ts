import type { FastifyRequest } from 'fastify';
import { authenticateGateway, gatewayActor } from '../../../control/fleet/gateways/serve-gateway.ts';
import { errorOutcome, type Outcome } from '../../../control/outcome.ts';
import {
  findSessionPermissions,
  findTokenPermissions,
  type CallerPermissions,
} from '../../../control/identity/sessions/find-permissions.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import type { Authenticate, AuthenticatedCaller } from '../http/operation.ts';
import type { HttpOnlyCookie } from '../http/http-only-cookie.ts';
import type { AccessTokens } from './access-tokens.ts';
import { isLocalRequest } from './host-origin-guard.ts';
import type { PermissionsCache } from './permissions-cache.ts';

const BEARER = /^Bearer ([\x21-\x7e]{1,4096})$/i;
const API_TOKEN = /^ta_([0-9A-Za-z]{12})_([0-9A-Za-z_-]{43})$/;

export interface AuthenticationOptions {
  readonly stores: DatabaseStore;
  readonly tokens: AccessTokens;
  readonly permissions: PermissionsCache;
  readonly addressOf: (request: FastifyRequest) => string | null;
  readonly adminsNeedTwoFactors: boolean;
}

/** Authenticates by `Authorization: Bearer` only: a cookie alone never authorises an API request. */
export function createBearerAuthenticator(options: AuthenticationOptions): Authenticate {
  const { stores, tokens, permissions, addressOf } = options;
  return async (request): Promise<Outcome<AuthenticatedCaller>> => {
    const [, token] = BEARER.exec(request.headers.authorization ?? '') ?? [];
    if (token === undefined)
      return errorOutcome('unauthorized', 'sign in first, or send Authorization: Bearer with a token');
    const [, id, secret] = API_TOKEN.exec(token) ?? [];
    if (id !== undefined && secret !== undefined) {
      const found = await permissions.get(token, async () => await findTokenPermissions(stores, { id, secret }));
      return found.ok ? callerOf(found.value, undefined, addressOf(request)) : found;
    }
    const session = await tokens.verify(token);
    return session.ok ? await admitSession(options, request, session.value) : session;
  };
}

/** Authenticates the queue dashboard by the cookie from `POST /v1/jobs/queues`, which grants no other access. */
export function createQueueDashboardAuthenticator(
  options: AuthenticationOptions,
  cookie: HttpOnlyCookie,
): Authenticate {
  return async (request) => {
    const session = await options.tokens.verifyForQueues(cookie.read(request) ?? '');
    return session.ok ? await admitSession(options, request, session.value) : session;
  };
}

/** Accepts only a gateway's credential. */
export function createGatewayAuthenticator({ stores, addressOf }: AuthenticationOptions): Authenticate {
  return async (request) => {
    const gateway = await authenticateGateway(stores, (request.headers.authorization ?? '').replace(/^Bearer /i, ''));
    if (!gateway.ok) return gateway;
    return { ok: true, value: { actor: gatewayActor(gateway.value, addressOf(request)), session: undefined } };
  };
}

async function admitSession(
  { stores, permissions, addressOf, adminsNeedTwoFactors }: AuthenticationOptions,
  request: FastifyRequest,
  session: string,
): Promise<Outcome<AuthenticatedCaller>> {
  const found = await permissions.get(session, async () => await findSessionPermissions(stores, session));
  if (found.ok && found.value.role === 'admin' && !isSelfServiceRoute(request)) {
    const { hasPassword, hasSecondFactor, name } = found.value;
    if (hasPassword === false && !isLocalRequest(request.raw)) return rejectPasswordless(name);
    if (adminsNeedTwoFactors && hasSecondFactor === false) {
      return errorOutcome(
        'second-factor-missing',
        'admins must use two-factor authentication: add an authenticator to your account first',
      );
    }
  }
  return found.ok ? callerOf(found.value, session, addressOf(request)) : found;
}

const callerOf = (
  { name, role, zones }: CallerPermissions,
  session: string | undefined,
  from: string | null,
): Outcome<AuthenticatedCaller> => ({ ok: true, value: { actor: { name, role, zones, via: 'api', from }, session } });

/** Without a password, a sign-in link would be the only protection of a remotely reachable admin account. */
const rejectPasswordless = (name: CallerPermissions['name']) =>
  errorOutcome(
    'password-missing',
    `admins who connect from other machines need a password: set yours, with a new link from "telltale accounts link ${name.replace(/^operator:/, '')}" if necessary`,
  );

/** These routes stay available, so that the admin can add the missing password or authenticator. */
const isSelfServiceRoute = ({ routeOptions }: FastifyRequest): boolean =>
  /^\/v1\/(me|sessions)\b/.test(routeOptions.url ?? '');
