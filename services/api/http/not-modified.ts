import type { FastifyInstance } from 'fastify';
import { withContentHash } from './versions.ts';

/** Handles conditional GET (RFC 9110, section 13.1.2) and the default cache policy, so that a route only sets its `ETag`. */
export function handleConditionalGet(server: FastifyInstance): void {
  server.addHook('onSend', (request, reply, payload, done) => {
    if (!reply.hasHeader('cache-control')) void reply.header('cache-control', 'private, no-cache');
    const routeTag = reply.getHeader('etag');
    if (typeof routeTag !== 'string') return done(null, payload);
    const tag = typeof payload === 'string' ? withContentHash(routeTag, payload) : routeTag;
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
