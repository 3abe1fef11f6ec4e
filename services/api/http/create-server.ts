import helmet from '@fastify/helmet';
import Fastify, { type FastifyError, type FastifyInstance } from 'fastify';
import type { Logger } from '../../../platform/log/logger.ts';
import { answerNotModified } from './not-modified.ts';
import { problemOf, sendProblem, sendRefusal } from './problem-reply.ts';
import { InvalidInput, serializeByZod, validateByZod } from './validation.ts';
import { refuseUndeclaredRoutes } from './access.ts';

const LARGEST_BODY_BYTES = 1024 * 1024;
const REQUEST_TIMEOUT_MS = 30_000;

/** Words for what Fastify refuses by itself. */
const CODES: Readonly<Record<number, string>> = {
  400: 'malformed-request',
  413: 'payload-too-large',
  415: 'unsupported-media-type',
  431: 'headers-too-large',
};

/** A server that reads and answers as the whole API does, still without routes. */
export async function createServer(log: Logger): Promise<FastifyInstance> {
  const server = Fastify({
    bodyLimit: LARGEST_BODY_BYTES,
    requestTimeout: REQUEST_TIMEOUT_MS,
    // A query may hold what nobody should read in a log.
    logger: false,
    return503OnClosing: true,
    routerOptions: { ignoreTrailingSlash: false, maxParamLength: 256 },
  });
  server.setValidatorCompiler(validateByZod);
  server.setSerializerCompiler(serializeByZod);
  server.removeContentTypeParser('text/plain');
  await server.register(helmet, {
    contentSecurityPolicy: {
      // `upgrade-insecure-requests` of the defaults leaves a blank page where there is no TLS.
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
    // Said by security-headers.ts, where people come by TLS.
    strictTransportSecurity: false,
    referrerPolicy: { policy: 'no-referrer' },
  });
  refuseUndeclaredRoutes(server);
  answerNotModified(server);
  server.setNotFoundHandler(async (_request, reply) => {
    await sendProblem(reply, problemOf(404, 'not-found', { detail: 'there is nothing at this address' }));
  });
  server.setErrorHandler(async (error: FastifyError | InvalidInput, request, reply) => {
    if (error instanceof InvalidInput) return await sendRefusal(reply, error.refusal);
    const status = error.statusCode ?? 500;
    if (status < 500) {
      return await sendProblem(
        reply,
        problemOf(status, CODES[status] ?? 'malformed-request', { detail: error.message }),
      );
    }
    if (isStoreAway(error)) {
      log.warn({ err: error, route: request.routeOptions.url }, 'the stores do not answer');
      const detail = 'the database does not answer; try again in a moment';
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

/** What comes by itself: connections that broke, servers that start or that are full. */
const PASSING = /^(ECONN|EPIPE|ETIMEDOUT|ENOTFOUND|57P0|53300|08|25006)/;
/** The same where there are only words, as in all errors of Redis. */
const SAID_PASSING =
  /timeout|timed out|Connection (terminated|is closed)|Stream isn't writeable|max retries per request|^(LOADING|READONLY|CLUSTERDOWN) /i;

function isStoreAway(error: Error & { readonly code?: string }): boolean {
  return PASSING.test(error.code ?? '') || SAID_PASSING.test(error.message);
}
