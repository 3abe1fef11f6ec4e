import type { FastifyInstance } from 'fastify';
import { withContentHash } from './versions.ts';

/** Handles conditional GET (RFC 9110, section 13.1.2) and the default cache policy, so that a route only sets its `ETag`. */
export function answerNotModified(server: FastifyInstance): void {
  server.addHook('onSend', (request, reply, payload, done) => {
    if (!reply.hasHeader('cache-control')) void reply.header('cache-control', 'private, no-cache');
    const routeTag = reply.getHeader('etag');
    if (typeof routeTag !== 'string') return done(null, payload);
    const tag = typeof payload === 'string' ? withContentHash(routeTag, payload) : routeTag;
    void reply.header('etag', tag);
    const known = request.headers['if-none-match'];
    const mayKnow = request.method === 'GET' && reply.statusCode === 200;
    if (!mayKnow || known === undefined || !isKnown(known, tag)) return done(null, payload);
    void reply.status(304).removeHeader('content-length').removeHeader('content-type');
    done(null, '');
  });
}

const isKnown = (known: string, tag: string): boolean =>
  known.trim() === '*' || known.split(',').some((each) => opaque(each) === opaque(tag));

/** Weak comparison. */
const opaque = (tag: string): string => tag.trim().replace(/^W\//, '');
