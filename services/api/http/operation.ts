import type { FastifyInstance, FastifyReply, FastifyRequest, onRequestHookHandler } from 'fastify';
import type { z } from 'zod';
import type { AccessPolicy, DeepReadonly, Endpoint } from '../../../contracts/api/endpoint.ts';
import { SYSTEM_ACTOR, type Actor } from '../../../control/actor.ts';
import type { Outcome } from '../../../control/outcome.ts';
import { ReadBatcher } from '../../../control/read-batcher.ts';
import type { IdempotencyStore } from './idempotency.ts';
import { sendOperationError } from './problem-reply.ts';
import { ReadRounds } from './read-rounds.ts';
import { checkAccess } from './route-access-policy.ts';
import { successStatusOf, toRouteSchema } from './route-schema.ts';
import { readIfMatchVersion, setVersionEtag } from './versions.ts';

export interface AuthenticatedCaller {
  readonly actor: Actor;
  /** Undefined for an API token. */
  readonly session: string | undefined;
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Set once the caller is authorised for the route. */
    caller?: AuthenticatedCaller;
  }
}

export type Authenticate = (request: FastifyRequest) => Promise<Outcome<AuthenticatedCaller>>;

type Parsed<Declared, Part extends string> = Declared extends Record<Part, infer Schema> ? z.output<Schema> : undefined;

interface HandlerInput<Declared> {
  readonly params: Parsed<Declared, 'params'>;
  readonly query: Parsed<Declared, 'query'>;
  readonly body: Parsed<Declared, 'body'>;
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
}

interface AnonymousCaller {
  /** Returns the client's address, as reported by trusted proxies. */
  readonly address: () => string | null;
}

interface Preconditions {
  /** From `If-Match`; undefined if any version is accepted. */
  readonly expectedVersion: number | undefined;
  /** Runs `create` once per `Idempotency-Key`; a retry gets the first result. */
  readonly once: <T>(create: () => Promise<Outcome<T>>) => Promise<Outcome<T>>;
}

/** The response schema removes the fields that it does not declare. A 204 response ignores the result. */
type ReplyOf<Declared> = (Declared extends { reply: infer Schema } ? DeepReadonly<z.input<Schema>> : unknown) &
  (Declared extends { versioned: true } ? { readonly version: number } : unknown);

type ResultOf<Declared> =
  | ReplyOf<Declared>
  | (Declared extends { otherReply: infer Schema } ? DeepReadonly<z.input<Schema>> : never)
  | (Declared extends { alternativeType: string } ? string : never);

/** The actor has the caller's role and zones, but not their identity. */
type SharedHandler<Declared> = (
  input: Pick<HandlerInput<Declared>, 'params' | 'query'> & { readonly actor: Actor },
) => Promise<Outcome<ResultOf<Declared>> & { readonly etag?: string }>;

type Handler<Declared> = Declared extends { shared: true }
  ? SharedHandler<Declared>
  : (
      input: HandlerInput<Declared> &
        (Declared extends { access: 'public' } ? AnonymousCaller : AuthenticatedCaller & Preconditions),
    ) => Outcome<ResultOf<Declared>> | Promise<Outcome<ResultOf<Declared>>>;

export interface RouterOptions {
  readonly authenticate: Authenticate;
  readonly authenticateGateway: Authenticate;
  readonly idempotency: IdempotencyStore;
  readonly addressOf: (request: FastifyRequest) => string | null;
}

/** Serves declared endpoints with uniform access control, validation, serialisation and error responses. */
export class OperationRouter {
  readonly #server: FastifyInstance;
  readonly #options: RouterOptions;
  readonly #isServed: (() => boolean) | undefined;
  readonly #rounds = new ReadRounds();

  constructor(server: FastifyInstance, options: RouterOptions, isServed?: () => boolean) {
    this.#server = server;
    this.#options = options;
    this.#isServed = isServed;
  }

  /** A router whose routes answer like unknown ones while `isServed` is false. */
  onlyWhile(isServed: () => boolean): OperationRouter {
    return new OperationRouter(this.#server, this.#options, isServed);
  }

  /** Serves a table of `contracts/api/endpoints`, with exactly one handler for each endpoint. */
  bind<Table extends Readonly<Record<string, Endpoint>>>(
    table: Table,
    handlers: NoInfer<{ readonly [Name in keyof Table]: Handler<Table[Name]> }>,
  ): void {
    for (const [name, endpoint] of Object.entries(table)) this.#route(endpoint, handlers[name]);
  }

  /** Serves an endpoint that is generated at start-up. */
  add<Declared extends Endpoint>(endpoint: Declared, handler: NoInfer<Handler<Declared>>): void {
    this.#route(endpoint, handler);
  }

  #route(endpoint: Endpoint, checkedHandler: unknown): void {
    const handler = checkedHandler as UntypedHandler;
    const { method, path, access, type, maxBodyBytes } = endpoint;
    const handle = endpoint.shared ? shareReads(endpoint, handler) : handler;
    const status = successStatusOf(endpoint);
    this.#server.route({
      method,
      url: path,
      config: { access },
      schema: toRouteSchema(endpoint),
      ...(maxBodyBytes !== undefined && { bodyLimit: maxBodyBytes }),
      // Authorise before parsing the body, so that unauthorised callers see no validation errors.
      onRequest: [
        // Wait before authorising, so that a permission revoked during the wait is not used.
        ...(endpoint.shared ? [waitForRound(this.#rounds)] : []),
        ...(this.#isServed === undefined ? [] : [hideUnless(this.#isServed)]),
        ...(access === 'public'
          ? []
          : [(request: FastifyRequest, reply: FastifyReply) => this.#authorise(access, request, reply)]),
      ],
      handler: async (request, reply) => {
        const { params, query, body } = request;
        const outcome = await handle({ params, query, body, request, reply, ...this.#callerOf(endpoint, reply) });
        if (!outcome.ok) return await sendOperationError(reply, outcome.error);
        if (endpoint.secret) void reply.header('cache-control', 'no-store');
        if (endpoint.versioned) setVersionEtag(reply, (outcome.value as { version: number }).version);
        if (reply.statusCode === 204) return await reply.send();
        if (type !== undefined && !reply.hasHeader('content-type')) void reply.type(`${type}; charset=utf-8`);
        if (endpoint.otherReply?.safeParse(outcome.value).success) return await reply.send(outcome.value);
        return await reply.status(status).send(status === 204 ? undefined : outcome.value);
      },
    });
  }

  async #authorise(access: AccessPolicy | 'gateway', request: FastifyRequest, reply: FastifyReply): Promise<unknown> {
    const { authenticate, authenticateGateway } = this.#options;
    const caller = await (access === 'gateway' ? authenticateGateway : authenticate)(request);
    if (!caller.ok) return await sendOperationError(reply, caller.error);
    const forbidden = access === 'gateway' ? undefined : checkAccess(access, caller.value.actor);
    if (forbidden !== undefined) return await sendOperationError(reply, forbidden);
    request.caller = caller.value;
    return undefined;
  }

  #callerOf({ access, warns }: Endpoint, reply: FastifyReply): AnonymousCaller | (AuthenticatedCaller & Preconditions) {
    const { request } = reply;
    if (access === 'public') return { address: () => this.#options.addressOf(request) };
    const { actor, session } = authenticatedCallerOf(request);
    const isSpanish = warns && /^es\b/i.test(request.headers['accept-language'] ?? '');
    return {
      actor: isSpanish ? { ...actor, language: 'es' } : actor,
      session,
      expectedVersion: readIfMatchVersion(request),
      once: (create) => this.#options.idempotency.once(request, reply, actor, create),
    };
  }
}

const waitForRound =
  (rounds: ReadRounds): onRequestHookHandler =>
  (_request, reply, done) =>
    rounds.join(reply.raw, done);

const hideUnless =
  (isServed: () => boolean): onRequestHookHandler =>
  (_request, reply, done) =>
    isServed() ? done() : reply.callNotFound();

/** `bind` has checked the handler against its endpoint, whose schemas validate the input and the result. */
type UntypedHandler = (
  input: Record<'params' | 'query' | 'body', unknown> & Pick<HandlerInput<unknown>, 'request' | 'reply'>,
) => Promise<Outcome<unknown> & { readonly etag?: string }>;

/** Concurrent requests for the same URL with the same permissions share one query and one serialisation. */
function shareReads({ reply: schema }: Endpoint, handle: UntypedHandler): UntypedHandler {
  const batcher = new ReadBatcher<Awaited<ReturnType<UntypedHandler>>>();
  return async (input) => {
    const { role, zones } = authenticatedCallerOf(input.request).actor;
    const outcome = await batcher.read(JSON.stringify([role, zones, input.request.url]), async () => {
      const anonymised = { ...input, session: undefined, actor: { ...SYSTEM_ACTOR, via: 'api', role, zones } };
      const found = await handle(anonymised);
      return found.ok ? { ...found, value: Buffer.from(JSON.stringify(schema?.parse(found.value))) } : found;
    });
    if (!outcome.ok) return outcome;
    if (outcome.etag !== undefined) void input.reply.header('etag', outcome.etag);
    void input.reply.type('application/json; charset=utf-8');
    return outcome;
  };
}

function authenticatedCallerOf(request: FastifyRequest): AuthenticatedCaller {
  const { caller } = request;
  if (caller === undefined) throw new Error('the request was not authenticated');
  return caller;
}
