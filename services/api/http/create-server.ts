import helmet from '@fastify/helmet';
import Fastify, { type FastifyError, type FastifyInstance } from 'fastify';
import type { Logger } from '../../../platform/log/logger.ts';
import { handleConditionalGet } from './not-modified.ts';
import { problemOf, sendProblem, sendOperationError } from './problem-reply.ts';
import { InvalidInput, serializeByZod, validateByZod } from './validation.ts';
import { denyUndeclaredRoutes } from './access.ts';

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
export async function createServer(log: Logger): Promise<FastifyInstance> {
  const server = Fastify({
    bodyLimit: MAX_BODY_BYTES,
    requestTimeout: REQUEST_TIMEOUT_MS,
    // Query strings may contain sensitive data.
    logger: false,
    return503OnClosing: true,
    routerOptions: { ignoreTrailingSlash: false, maxParamLength: 256 },
  });
  server.setValidatorCompiler(validateByZod);
  server.setSerializerCompiler(serializeByZod);
  server.removeContentTypeParser('text/plain');
  await server.register(helmet, {
    contentSecurityPolicy: {
      // The default `upgrade-insecure-requests` would leave a blank page without TLS.
      useDefaults: false,
      directives: {
        defaultSrc: ["'self'"],
        baseUri: ["'none'"],
        formAction: ["'self'"],
        frameAncestors: ["'none'"],
        objectSrc: ["'none'"],
        workerSrc: ["'self'", 'blob:'],
        imgSrc: ["'self'", 'data:', 'blob:'],
      },
    },
    // security-headers.ts sets HSTS, and only if the public URL uses HTTPS.
    strictTransportSecurity: false,
    referrerPolicy: { policy: 'no-referrer' },
  });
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
        problemOf(status, CODES[status] ?? 'malformed-request', { detail: error.message }),
      );
    }
    if (isStoreUnavailable(error)) {
      log.warn({ err: error, route: request.routeOptions.url }, 'a data store is unavailable');
      const detail = 'the database is unavailable; try again in a moment';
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

/** Codes of transient errors: broken connections, and a database that is starting, read-only or out of connections. */
const TRANSIENT_CODES = /^(ECONN|EPIPE|ETIMEDOUT|ENOTFOUND|57P0|53300|08|25006)/;
/** Transient errors that have only a message, such as all Redis errors. */
const TRANSIENT_MESSAGES =
  /timeout|timed out|Connection (terminated|is closed)|Stream isn't writeable|max retries per request|^(LOADING|READONLY|CLUSTERDOWN) /i;

function isStoreUnavailable(error: Error & { readonly code?: string }): boolean {
  return TRANSIENT_CODES.test(error.code ?? '') || TRANSIENT_MESSAGES.test(error.message);
}
