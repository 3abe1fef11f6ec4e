import type { FastifyInstance } from 'fastify';

/** Browser features that the console never uses. */
const DISABLED_FEATURES = [
  'camera',
  'display-capture',
  'geolocation',
  'microphone',
  'midi',
  'payment',
  'serial',
  'usb',
];
const YEAR_S = 31_536_000;

/**
 * Adds the security headers that create-server.ts does not set.
 * @param isSecure whether the console is served only over HTTPS; browsers ignore HSTS over HTTP
 */
export function addSecurityHeaders(server: FastifyInstance, isSecure: boolean): void {
  const fields = {
    'permissions-policy': DISABLED_FEATURES.map((feature) => `${feature}=()`).join(', '),
    // No `includeSubDomains`: subdomains may belong to other services.
    ...(isSecure && { 'strict-transport-security': `max-age=${YEAR_S}` }),
  };
  server.addHook('onRequest', (_request, reply, done) => {
    void reply.headers(fields);
    done();
  });
}
