import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { ClientBlock } from '../../../../contracts/api/security.ts';
import type { Actor } from '../../../../control/actor.ts';
import { rejectWith, type Outcome } from '../../../../control/outcome.ts';
import { formatRateLimitPolicy, formatRateLimit } from '../../../../core/limits/rate-limit-status.ts';
import type { AddressPlaces } from '../../../../platform/geoip/address-places.ts';
import type { Denial } from '../../access/request-guard.ts';
import type { Authenticate, Caller } from '../../http/operation.ts';
import { sendRefusal } from '../../http/problem-reply.ts';
import { isPublicPageView } from '../../notifications/public/page-view.ts';
import { notesOf } from './visit-notes.ts';
import type { VisitorBlocks } from './visitor-blocks.ts';
import type { VisitorLimits } from './visitor-limits.ts';

export interface VisitorGuardOptions {
  readonly blocks: VisitorBlocks;
  readonly limits: VisitorLimits;
  readonly places: Pick<AddressPlaces, 'find'>;
  readonly sourceOf: (request: FastifyRequest) => string | null;
  /** Ends what was blocked at an address, because somebody there has proved who it is. */
  readonly pardon: (actor: Actor, source: string) => Promise<void>;
}

const SIGN_IN = '/v1/sessions';
/** What strangers at a blocked address may ask all the same: to sign in by a link, and to stay signed in. */
const WAYS_BACK: ReadonlySet<string> = new Set([
  `POST ${SIGN_IN}`,
  `GET ${SIGN_IN}/ways`,
  `POST ${SIGN_IN}/refresh`,
  'POST /v1/recoveries',
]);

/**
 * Refuses who is blocked and who asks too often, before anything is looked up for them. This machine itself is neither: an operator who
 * sits there, and all people behind a proxy that nobody has named.
 */
export class VisitorGuard {
  readonly #options: VisitorGuardOptions;

  constructor(options: VisitorGuardOptions) {
    this.#options = options;
  }

  watch(server: FastifyInstance): void {
    server.addHook('onRequest', async (request, reply) => {
      const refused = this.#judge(request);
      if (refused !== undefined) await sendRefusal(reply, refused.error);
    });
    server.addHook('preHandler', async (request, reply) => {
      const { sourceOf, blocks } = this.#options;
      if (routeOf(request) !== `POST ${SIGN_IN}` || !isByPassword(request.body)) return;
      const block = blocks.findForStrangers(sourceOf(request));
      if (block !== undefined) await sendRefusal(reply, refuseBlocked(block).error);
    });
    server.addHook('onSend', (request, reply, _payload, done) => {
      const { rateLimit } = notesOf(request);
      if (rateLimit !== undefined) {
        void reply.headers({
          'ratelimit-policy': formatRateLimitPolicy(rateLimit.policy),
          ratelimit: formatRateLimit(rateLimit),
        });
      }
      done();
    });
    server.addHook('onResponse', async (request, reply) => await this.#forgive(request, reply));
  }

  /** The same by a connection that is no request of the API, as of who listens to alerts. */
  explainRefusal(source: string | null): Denial | undefined {
    const { blocks, places } = this.#options;
    const block = isHere(source) ? undefined : blocks.findForAll(source, places.find(source).country);
    return block && { status: 403, ...refuseBlocked(block).error };
  }

  /** For whoever signs in first: wrong tokens count for the address, right ones for who has them. */
  limited(authenticate: Authenticate): Authenticate {
    return async (request) => {
      const { sourceOf, blocks } = this.#options;
      const source = sourceOf(request);
      const caller = await authenticate(request);
      if (!caller.ok) return this.#judgeStranger(request, source) ?? caller;
      const { name } = caller.value.actor;
      notesOf(request).who = name;
      if (isHere(source)) return caller;
      const block = blocks.findFor(source, name);
      return block === undefined ? (this.#limit(request, 'people', name) ?? caller) : refuseBlocked(block);
    };
  }

  #judge(request: FastifyRequest): Refused | undefined {
    const { sourceOf, blocks, places } = this.#options;
    const source = sourceOf(request);
    if (isHere(source)) return undefined;
    const whole = blocks.findForAll(source, places.find(source).country);
    if (whole !== undefined) return refuseBlocked(whole);
    if (isPublicPageView(request)) return undefined;
    // Pages and their files are for everybody; who has to sign in is judged once that is known.
    const { url, schema } = request.routeOptions;
    const isOpen = request.is404 || (url?.startsWith('/v1/') === true && !isForPeople(schema));
    return isOpen ? this.#judgeStranger(request, source) : undefined;
  }

  #judgeStranger(request: FastifyRequest, source: string | null): Refused | undefined {
    if (isHere(source)) return undefined;
    const block = this.#options.blocks.findForStrangers(source);
    if (block !== undefined && !WAYS_BACK.has(routeOf(request))) return refuseBlocked(block);
    return this.#limit(request, 'strangers', source ?? '');
  }

  #limit(request: FastifyRequest, role: 'strangers' | 'people', key: string): Refused | undefined {
    const { isAllowed, status } = this.#options.limits.ask(role, key, request.routeOptions.url, Date.now());
    notesOf(request).rateLimit = status;
    if (isAllowed) return undefined;
    const refusal = rejectWith('quota-exceeded', `too many requests: ask again in ${status.resetS} s`);
    return { ok: false, error: { ...refusal.error, retryAfterS: status.resetS } };
  }

  /** Who signs in by a link has proved to be no stranger. */
  async #forgive(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    if (reply.statusCode !== 201 || routeOf(request) !== `POST ${SIGN_IN}`) return;
    const { sourceOf, blocks, pardon } = this.#options;
    const source = sourceOf(request);
    const { who } = notesOf(request);
    if (source === null || who === undefined || blocks.findForStrangers(source) === undefined) return;
    await pardon({ name: who as Actor['name'], via: 'api', from: source, role: 'viewer', zones: [] }, source);
  }
}

type Refused = Extract<Outcome<Caller>, { ok: false }>;

const routeOf = ({ method, routeOptions }: FastifyRequest): string => `${method} ${routeOptions.url ?? ''}`;

/** By what describes the route: see http/operation.ts. */
const isForPeople = (schema: unknown): boolean => typeof schema === 'object' && schema !== null && 'security' in schema;

const isByPassword = (body: unknown): boolean =>
  typeof body === 'object' && body !== null && 'method' in body && body.method === 'password';

/** Loopback, as it is counted. */
const isHere = (source: string | null): boolean => source === '::/64' || source?.startsWith('127.') === true;

function refuseBlocked({ expires_at: expiresAt }: Pick<ClientBlock, 'expires_at'>): Refused {
  if (expiresAt === null)
    return rejectWith('blocked', 'the operators of this platform refuse requests from where you are');
  const retryAfterS = Math.max(1, Math.ceil((Date.parse(expiresAt) - Date.now()) / 1000));
  const way = 'a link signs you in at once: have one mailed to you, or ask an admin';
  const refusal = rejectWith(
    'blocked',
    `too much was refused that came from where you are, until ${expiresAt}; ${way}`,
  );
  return { ok: false, error: { ...refusal.error, retryAfterS } };
}
