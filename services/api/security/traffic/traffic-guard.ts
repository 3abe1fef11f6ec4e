import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { ClientBlock } from '../../../../contracts/api/security.ts';
import type { Actor } from '../../../../control/actor.ts';
import { errorOutcome, type Outcome } from '../../../../control/outcome.ts';
import { formatRateLimitPolicy, formatRateLimitHeader } from '../../../../core/limits/rate-limit-status.ts';
import type { Role } from '../../../../core/roles.ts';
import type { GeoIpLookup } from '../../../../platform/geoip/geoip-lookup.ts';
import type { RequestDenial } from '../../access/host-origin-guard.ts';
import type { Authenticate, AuthenticatedCaller } from '../../http/operation.ts';
import { sendOperationError } from '../../http/problem-reply.ts';
import { isPublicPageView } from '../../notifications/public/page-view.ts';
import { getRequestMetadata } from './request-metadata.ts';
import type { ClientBlockCache } from './block-cache.ts';
import type { ApiRateLimiter } from './rate-limiter.ts';

export interface TrafficGuardOptions {
  readonly blocks: ClientBlockCache;
  readonly limits: ApiRateLimiter;
  readonly places: Pick<GeoIpLookup, 'find'>;
  readonly sourceOf: (request: FastifyRequest) => string | null;
  /** Lifts the automatic blocks of an address after a user has authenticated from it. */
  readonly liftBlocks: (actor: Actor, source: string) => Promise<void>;
}

const SIGN_IN = '/v1/sessions';
/** Routes that stay open at a blocked address, so that users can sign in by link or stay signed in. */
const RECOVERY_ROUTES: ReadonlySet<string> = new Set([
  `POST ${SIGN_IN}`,
  `GET ${SIGN_IN}/ways`,
  `POST ${SIGN_IN}/refresh`,
  'POST /v1/recoveries',
]);
/** A rate-limited user must still be able to open and acknowledge an alert, stay on the alert stream, and sign out. */
const ROUTES_WITHOUT_ROLE_LIMIT: ReadonlySet<string> = new Set([
  'GET /v1/me',
  'GET /v1/alerts/:id',
  'PUT /v1/alerts/:id/acknowledgement',
  `POST ${SIGN_IN}/alerts-token`,
  `DELETE ${SIGN_IN}/current`,
  `DELETE ${SIGN_IN}/:id`,
  `DELETE ${SIGN_IN}`,
]);

/**
 * Rejects blocked and rate-limited clients before any database lookup. Loopback is exempt: it is either a local
 * operator, or all users behind a proxy that is not configured as trusted.
 */
export class TrafficGuard {
  readonly #options: TrafficGuardOptions;

  constructor(options: TrafficGuardOptions) {
    this.#options = options;
  }

  watch(server: FastifyInstance): void {
    server.addHook('onRequest', (request, reply, done) => {
      const rejected = this.#check(request);
      if (rejected === undefined) done();
      else sendOperationError(reply, rejected.error).catch(done);
    });
    server.addHook('preHandler', (request, reply, done) => {
      const { sourceOf, blocks } = this.#options;
      if (!isByPassword(request.body) || routeOf(request) !== `POST ${SIGN_IN}`) return done();
      const block = blocks.findForAnonymous(sourceOf(request));
      if (block === undefined) done();
      else sendOperationError(reply, rejectBlocked(block).error).catch(done);
    });
    server.addHook('onSend', (request, reply, _payload, done) => {
      const { rateLimit } = getRequestMetadata(request);
      if (rateLimit !== undefined) {
        void reply.headers({
          'ratelimit-policy': formatRateLimitPolicy(rateLimit.policy),
          ratelimit: formatRateLimitHeader(rateLimit),
        });
      }
      done();
    });
    server.addHook('onResponse', async (request, reply) => await this.#liftBlocksAfterSignIn(request, reply));
  }

  /** Checks operator blocks for a connection that bypasses the hooks, such as a WebSocket upgrade. */
  checkConnection(source: string | null): RequestDenial | undefined {
    const { blocks, places } = this.#options;
    const block = isLoopback(source) ? undefined : blocks.findForAll(source, places.find(source).country);
    return block && { status: 403, ...rejectBlocked(block).error };
  }

  /**
   * Adds limits to authentication: failed requests count against the address, successful ones against the account or
   * token.
   */
  limited(authenticate: Authenticate): Authenticate {
    return async (request) => {
      const { sourceOf, blocks } = this.#options;
      const source = sourceOf(request);
      const caller = await authenticate(request);
      if (!caller.ok) return this.#checkAnonymous(request, source) ?? caller;
      const { name, role } = caller.value.actor;
      getRequestMetadata(request).who = name;
      if (isLoopback(source)) return caller;
      const block = blocks.findFor(source, name);
      if (block !== undefined) return rejectBlocked(block);
      // Gateways act as viewers, but are not users.
      const isExempt =
        request.routeOptions.config.access === 'gateway' || ROUTES_WITHOUT_ROLE_LIMIT.has(routeOf(request));
      return this.#limit(request, 'authenticated', name, isExempt ? undefined : role) ?? caller;
    };
  }

  #check(request: FastifyRequest): Rejected | undefined {
    const { sourceOf, blocks, places } = this.#options;
    const source = sourceOf(request);
    if (isLoopback(source)) return undefined;
    const operatorBlock = blocks.findForAll(source, places.find(source).country);
    if (operatorBlock !== undefined) return rejectBlocked(operatorBlock);
    if (isPublicPageView(request)) return undefined;
    // Console pages and assets are not limited. Authenticated routes are checked later, in `limited`.
    const { url, schema } = request.routeOptions;
    const isOpen = request.is404 || (/^\/(v1|fdsnws)\//.test(url ?? '') && !needsAuthentication(schema));
    return isOpen ? this.#checkAnonymous(request, source) : undefined;
  }

  #checkAnonymous(request: FastifyRequest, source: string | null): Rejected | undefined {
    if (isLoopback(source)) return undefined;
    const block = this.#options.blocks.findForAnonymous(source);
    if (block !== undefined && !RECOVERY_ROUTES.has(routeOf(request))) return rejectBlocked(block);
    return this.#limit(request, 'anonymous', source ?? '');
  }

  #limit(request: FastifyRequest, kind: 'anonymous' | 'authenticated', key: string, role?: Role): Rejected | undefined {
    const { isAllowed, status } = this.#options.limits.consume(kind, key, request.routeOptions.url, Date.now(), role);
    getRequestMetadata(request).rateLimit = status;
    if (isAllowed) return undefined;
    const { name, quota } = status.policy;
    const isOverRoleLimit = name === role;
    getRequestMetadata(request).isOverRoleLimit = isOverRoleLimit;
    const cause = isOverRoleLimit ? `the role ${name} is limited to ${quota} requests a minute` : 'too many requests';
    const rejection = errorOutcome('quota-exceeded', `${cause}: try again in ${status.resetS} s`);
    return { ok: false, error: { ...rejection.error, retryAfterS: status.resetS } };
  }

  /** A successful sign-in lifts the address's automatic block. */
  async #liftBlocksAfterSignIn(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    if (reply.statusCode !== 201 || routeOf(request) !== `POST ${SIGN_IN}`) return;
    const { sourceOf, blocks, liftBlocks } = this.#options;
    const source = sourceOf(request);
    const { who } = getRequestMetadata(request);
    if (source === null || who === undefined || blocks.findForAnonymous(source) === undefined) return;
    await liftBlocks({ name: who as Actor['name'], via: 'api', from: source, role: 'viewer', zones: [] }, source);
  }
}

type Rejected = Extract<Outcome<AuthenticatedCaller>, { ok: false }>;

const routeOf = ({ method, routeOptions }: FastifyRequest): string => `${method} ${routeOptions.url ?? ''}`;

/** Whether the route's schema declares authentication; see http/operation.ts. */
const needsAuthentication = (schema: unknown): boolean =>
  typeof schema === 'object' && schema !== null && 'security' in schema;

const isByPassword = (body: unknown): boolean =>
  typeof body === 'object' && body !== null && 'method' in body && body.method === 'password';

/** IPv6 loopback appears as its /64 prefix. */
const isLoopback = (source: string | null): boolean => source === '::/64' || source?.startsWith('127.') === true;

function rejectBlocked({ expires_at: expiresAt }: Pick<ClientBlock, 'expires_at'>): Rejected {
  if (expiresAt === null) return errorOutcome('blocked', 'an administrator has blocked your address or country');
  const retryAfterS = Math.max(1, Math.ceil((Date.parse(expiresAt) - Date.now()) / 1000));
  const advice = 'a sign-in link still works: request one by email, or ask an admin';
  const rejection = errorOutcome(
    'blocked',
    `too many requests from your address were rejected, so it is blocked until ${expiresAt}; ${advice}`,
  );
  return { ok: false, error: { ...rejection.error, retryAfterS } };
}
