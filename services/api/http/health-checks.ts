import type { FastifyInstance, FastifyRequest } from 'fastify';

const PATHS = ['/healthz', '/readyz'];

/** A load balancer asks every few seconds, and neither knows our name nor signs in: it is no visitor. */
export const isHealthCheck = ({ routeOptions }: FastifyRequest): boolean => PATHS.includes(routeOptions.url ?? '');

/** Before the server has hooks of others, which refuse who comes by another name. */
export function answerHealthChecks(server: FastifyInstance): void {
  server.addHook('onRequest', async (request, reply) => {
    if (isHealthCheck(request)) await reply.header('cache-control', 'no-store').type('text/plain').send('ok\n');
  });
  // The answer is above.
  for (const path of PATHS) server.get(path, { schema: { hide: true }, config: { access: 'public' } }, () => undefined);
}
