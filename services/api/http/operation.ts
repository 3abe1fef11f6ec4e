import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { apiProblemSchema } from '../../../contracts/api/problems.ts';
import type { Actor } from '../../../control/actor.ts';
import type { Outcome } from '../../../control/outcome.ts';
import { describeAccess, refuseAccess, type Access } from './access.ts';
import { sendRefusal } from './problem-reply.ts';

/** Who asks, and in which session. */
export interface Caller {
  readonly actor: Actor;
  /** Undefined for a machine token. */
  readonly session: string | undefined;
}

export type Authenticate = (request: FastifyRequest) => Promise<Outcome<Caller>>;

type Read<Schema> = Schema extends z.ZodType ? z.output<Schema> : undefined;

export interface Asked<Params, Query, Body> {
  readonly params: Read<Params>;
  readonly query: Read<Query>;
  readonly body: Read<Body>;
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
}

interface Described<Params, Query, Body, Reply extends z.ZodType> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly summary: string;
  readonly tag: string;
  readonly params?: Params;
  readonly query?: Query;
  readonly body?: Body;
  readonly reply: Reply;
  /** Of a success. */
  readonly status?: number;
  /** Media type of a reply that is no JSON, but text. */
  readonly type?: string;
  /** Of a body that may be larger than others. */
  readonly largestBodyBytes?: number;
}

/** An operation for authenticated callers. */
export interface Operation<Params, Query, Body, Reply extends z.ZodType>
  extends Described<Params, Query, Body, Reply>, Access {
  readonly handle: (caller: Caller, asked: Asked<Params, Query, Body>) => Promise<Outcome<z.input<Reply>>>;
}

/** What anybody may ask, such as to sign in. */
export interface OpenOperation<Params, Query, Body, Reply extends z.ZodType> extends Described<
  Params,
  Query,
  Body,
  Reply
> {
  readonly handle: (asked: Asked<Params, Query, Body>) => Promise<Outcome<z.input<Reply>>>;
}

type Schema = z.ZodType | undefined;

/** Adds routes in one manner: who may, what comes in, what goes out, and one form for all that is refused. */
export class Operations {
  readonly #server: FastifyInstance;
  readonly #authenticate: Authenticate;

  constructor(server: FastifyInstance, authenticate: Authenticate) {
    this.#server = server;
    this.#authenticate = authenticate;
  }

  add<Params extends Schema, Query extends Schema, Body extends Schema, Reply extends z.ZodType>(
    operation: Operation<Params, Query, Body, Reply>,
  ): void {
    const { needs, scope, handle } = operation;
    this.#route(operation, { needs, scope }, async (asked) => {
      const caller = callerOf(asked.request);
      return await handle(caller, asked);
    });
  }

  addOpen<Params extends Schema, Query extends Schema, Body extends Schema, Reply extends z.ZodType>(
    operation: OpenOperation<Params, Query, Body, Reply>,
  ): void {
    this.#route(operation, 'public', operation.handle);
  }

  #route<Params extends Schema, Query extends Schema, Body extends Schema, Reply extends z.ZodType>(
    described: Described<Params, Query, Body, Reply>,
    access: Access | 'public',
    handle: (asked: Asked<Params, Query, Body>) => Promise<Outcome<z.input<Reply>>>,
  ): void {
    const { method, path, summary, tag, params, query, body, reply: replySchema, status = 200, type } = described;
    this.#server.route({
      method,
      url: path,
      config: { access },
      ...(described.largestBodyBytes !== undefined && { bodyLimit: described.largestBodyBytes }),
      // Before anything is read that was sent: whoever may not ask learns nothing of how to.
      ...(access !== 'public' && {
        onRequest: async (request, reply) => {
          const caller = await this.#authenticate(request);
          if (!caller.ok) return await sendRefusal(reply, caller.error);
          const forbidden = refuseAccess(access, caller.value.actor);
          if (forbidden !== undefined) return await sendRefusal(reply, forbidden);
          callers.set(request, caller.value);
        },
      }),
      schema: {
        summary,
        tags: [tag],
        ...describeAccess(access),
        ...(params !== undefined && { params }),
        ...(query !== undefined && { querystring: query }),
        ...(body !== undefined && { body }),
        response: {
          [status]: type === undefined ? replySchema : { content: { [type]: { schema: replySchema } } },
          default: REFUSED,
        },
      },
      handler: async (request, reply) => {
        const outcome = await handle({
          params: request.params as Read<Params>,
          query: request.query as Read<Query>,
          body: request.body as Read<Body>,
          request,
          reply,
        });
        if (!outcome.ok) return await sendRefusal(reply, outcome.error);
        if (type !== undefined && !reply.hasHeader('content-type')) void reply.type(`${type}; charset=utf-8`);
        return await reply.status(status).send(status === 204 ? undefined : outcome.value);
      },
    });
  }
}

/** Whatever is not done. */
const REFUSED = {
  description: 'Why it was not done',
  content: { 'application/problem+json': { schema: apiProblemSchema } },
};

const callers = new WeakMap<FastifyRequest, Caller>();

function callerOf(request: FastifyRequest): Caller {
  const caller = callers.get(request);
  if (caller === undefined) throw new Error('a request that needs a role has a caller');
  return caller;
}
