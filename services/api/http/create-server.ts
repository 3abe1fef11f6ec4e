import Fastify, {
  type FastifyError,
  type FastifyInstance,
  type FastifyRequest,
  type FastifySchemaCompiler,
} from 'fastify';
import type { z } from 'zod';
import { parseInput, errorOutcome, type OperationError } from '../../../control/outcome.ts';
import { explainExcessiveJson, MAX_JSON_CONTAINERS } from '../../../core/text/json-limits.ts';
import { ArchiveError } from '../../../platform/archive/object-store.ts';
import { requestTimeoutOptions } from '../../../platform/http/request-timeout.ts';
import { isWebSocketUpgrade } from '../../../platform/http/websocket-upgrade.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { isStoreUnavailable } from '../../../platform/lifecycle/store-unavailable.ts';
import { isDatabaseClosed } from '../../../platform/postgres/data-error.ts';
import { denyUndeclaredRoutes } from './route-access-policy.ts';
import { problemOf, sendProblem, sendOperationError } from './problem-reply.ts';
import { addBaseSecurityHeaders } from './security-headers.ts';
import { appendBodyHashToEtag } from './versions.ts';

/** A request that fails schema validation; the error handler sends the response. */
class InvalidInput extends Error {
  readonly reason: OperationError;
  readonly part: string;

  constructor(reason: OperationError, part: string) {
    super(reason.detail);
    this.reason = reason;
    this.part = part;
  }
}

/** Returns the JSON pointer of the first string that contains NUL, which PostgreSQL cannot store. */
function findNulCharacter(input: unknown): string | undefined {
  if (typeof input === 'string') return input.includes('\0') ? '' : undefined;
  if (typeof input !== 'object' || input === null) return undefined;
  if (Array.isArray(input)) {
    // Object.entries would allocate a pair for each of millions of items.
    let below: string | undefined;
    const index = input.findIndex((item) => (below = findNulCharacter(item)) !== undefined);
    return index === -1 ? undefined : `/${index}${below ?? ''}`;
  }
  for (const [name, value] of Object.entries(input)) {
    const below = findNulCharacter(name) === undefined ? findNulCharacter(value) : '';
    if (below !== undefined) return `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}${below}`;
  }
  return undefined;
}

/** Refuses a body that is too deep or too large in memory before it is parsed. */
function limitJsonBodies(server: FastifyInstance): void {
  const parse = server.getDefaultJsonParser('error', 'error');
  server.addContentTypeParser<string>('application/json', { parseAs: 'string' }, (request, text, done) => {
    const detail = explainExcessiveJson(text, MAX_JSON_CONTAINERS);
    if (detail === undefined) return void parse(request, text, done);
    const { error } = errorOutcome('schema-invalid', `the body ${detail}`, [{ pointer: '', detail }]);
    done(new InvalidInput(error, 'body'));
  });
}

/** Validates a request part with zod and locates errors by JSON pointer. */
const validateByZod: FastifySchemaCompiler<z.ZodType> =
  ({ schema, httpPart = 'body' }) =>
  (input: unknown) => {
    const pointer = findNulCharacter(input);
    if (pointer !== undefined) {
      const detail = 'must not contain a NUL character';
      const { error } = errorOutcome('schema-invalid', `${pointer.slice(1)} ${detail}`, [{ pointer, detail }]);
      return { error: new InvalidInput(error, httpPart) };
    }
    const parsed = parseInput(schema, input ?? (httpPart === 'body' ? undefined : {}));
    return parsed.ok ? { value: parsed.value } : { error: new InvalidInput(parsed.error, httpPart) };
  };

/** Responses are validated too, so that undocumented fields are never sent. */
const serializeByZod =
  ({ schema }: { schema: unknown }) =>
  (data: unknown): string =>
    JSON.stringify((schema as z.ZodType).parse(data));

/** Handles conditional GET (RFC 9110, section 13.1.2) and the default cache policy, so that a route only sets its `ETag`. */
function handleConditionalGet(server: FastifyInstance): void {
  server.addHook('onSend', (request, reply, payload, done) => {
    if (!reply.hasHeader('cache-control')) void reply.header('cache-control', 'private, no-cache');
    const routeTag = reply.getHeader('etag');
    if (typeof routeTag !== 'string') return done(null, payload);
    const tag = typeof payload === 'string' ? appendBodyHashToEtag(routeTag, payload) : routeTag;
    void reply.header('etag', tag);
    const ifNoneMatch = request.headers['if-none-match'];
    const isCacheable = request.method === 'GET' && reply.statusCode === 200;
    if (!isCacheable || ifNoneMatch === undefined || !matchesTag(ifNoneMatch, tag)) return done(null, payload);
    void reply.status(304).removeHeader('content-length').removeHeader('content-type');
    done(null, '');
  });
}

const matchesTag = (ifNoneMatch: string, tag: string): boolean =>
  ifNoneMatch.trim() === '*' || ifNoneMatch.split(',').some((each) => opaque(each) === opaque(tag));

/** Strips `W/` for weak ETag comparison. */
const opaque = (tag: string): string => tag.trim().replace(/^W\//, '');

const MAX_BODY_BYTES = 1024 * 1024;
const REQUEST_TIMEOUT_MS = 30_000;

/** Problem codes for errors that Fastify raises itself. */
const CODES: Readonly<Record<number, string>> = {
  400: 'malformed-request',
  413: 'payload-too-large',
  415: 'unsupported-media-type',
  431: 'headers-too-large',
};

/** Creates the Fastify server with validation, security headers and error handling, but no routes. */
export function createServer(log: Logger, requestTimeoutMs = REQUEST_TIMEOUT_MS): FastifyInstance {
  const server = Fastify({
    bodyLimit: MAX_BODY_BYTES,
    http: { ...requestTimeoutOptions(requestTimeoutMs), shouldUpgradeCallback: isWebSocketUpgrade },
    // Fastify overwrites the server's value with this one.
    requestTimeout: requestTimeoutMs,
    // Query strings may contain sensitive data.
    logger: false,
    return503OnClosing: true,
    routerOptions: { ignoreTrailingSlash: false, maxParamLength: 256 },
  });
  server.setValidatorCompiler(validateByZod);
  server.setSerializerCompiler(serializeByZod);
  server.removeContentTypeParser('text/plain');
  limitJsonBodies(server);
  addBaseSecurityHeaders(server);
  denyUndeclaredRoutes(server);
  handleConditionalGet(server);
  server.setNotFoundHandler(async (_request, reply) => {
    await sendProblem(reply, problemOf(404, 'not-found', { detail: 'no route matches this method and path' }));
  });
  server.setErrorHandler(async (error: FastifyError | InvalidInput, request, reply) => {
    if (error instanceof InvalidInput) return await sendOperationError(reply, error.reason);
    const status = error.statusCode ?? 500;
    if (status < 500) {
      return await sendProblem(
        reply,
        problemOf(status, CODES[status] ?? 'malformed-request', { detail: explainClientError(error, request) }),
      );
    }
    if (error instanceof ArchiveError) {
      log.warn({ err: error, route: request.routeOptions.url }, 'the archive is unavailable');
      const detail = 'this period is archived, and the archive is unavailable; the log of the API has the cause';
      return await sendProblem(reply, problemOf(503, 'temporary-reduced-capacity', { detail, retry_after_s: 30 }));
    }
    if (isStoreUnavailable(error) || isDatabaseClosed(error)) {
      log.warn({ err: error, route: request.routeOptions.url }, 'a data store is unavailable');
      const detail = 'PostgreSQL or Redis is unavailable; try again in a moment';
      return await sendProblem(reply, problemOf(503, 'temporary-reduced-capacity', { detail, retry_after_s: 2 }));
    }
    log.error({ err: error, route: request.routeOptions.url }, 'a request failed');
    return await sendProblem(
      reply,
      problemOf(500, 'fault', { detail: 'internal error: the log of the API has the details' }),
    );
  });
  return server;
}

function explainClientError({ statusCode, message }: FastifyError, { routeOptions }: FastifyRequest): string {
  return statusCode === 413 ? `the request body is larger than the limit of ${routeOptions.bodyLimit} bytes` : message;
}
