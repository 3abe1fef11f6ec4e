import type { FastifyInstance, FastifyRequest } from 'fastify';

const PATHS = ['/healthz', '/readyz'];

/**
 * Load balancer checks are frequent, unauthenticated and use another Host, so they bypass traffic logging and limits.
 */
export const isHealthCheck = ({ routeOptions }: FastifyRequest): boolean => PATHS.includes(routeOptions.url ?? '');

/** Register before other hooks, which reject requests with an unknown Host. */
export function serveHealthChecks(server: FastifyInstance): void {
  server.addHook('onRequest', (request, reply, done) => {
    if (!isHealthCheck(request)) return done();
    void reply.header('cache-control', 'no-store').type('text/plain').send('ok\n');
  });
  // The hook above sends the response.
  for (const path of PATHS) server.get(path, { schema: { hide: true }, config: { access: 'public' } }, () => undefined);
}
