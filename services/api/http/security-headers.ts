import type { FastifyInstance } from 'fastify';

/** No `upgrade-insecure-requests`, which would leave a blank page without TLS. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'self'",
  "base-uri 'none'",
  "form-action 'self'",
  "frame-ancestors 'none'",
  "object-src 'none'",
  "worker-src 'self' blob:",
  "img-src 'self' data: blob:",
];

const BASE_HEADERS = Object.entries({
  'Content-Security-Policy': CONTENT_SECURITY_POLICY.join(';'),
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Origin-Agent-Cluster': '?1',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
  'X-DNS-Prefetch-Control': 'off',
  'X-Download-Options': 'noopen',
  'X-Frame-Options': 'SAMEORIGIN',
  'X-Permitted-Cross-Domain-Policies': 'none',
  'X-XSS-Protection': '0',
});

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

/** Adds the security headers of every response, including health checks. */
export function addBaseSecurityHeaders(server: FastifyInstance): void {
  server.addHook('onRequest', (_request, reply, done) => {
    // Unlike `reply.header`, this keeps the case of the names.
    for (const [name, value] of BASE_HEADERS) reply.raw.setHeader(name, value);
    done();
  });
}

/**
 * Adds the remaining security headers.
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
