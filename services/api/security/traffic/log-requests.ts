import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { matchScanPattern } from '../../../../core/access/scan-patterns.ts';
import type { GeoIpLookup } from '../../../../platform/geoip/geoip-lookup.ts';
import { isHealthCheck } from '../../http/health-checks.ts';
import { isPublicPageView } from '../../notifications/public/page-view.ts';
import type { RequestLog } from './request-log.ts';
import { requestNotes } from './request-notes.ts';

interface LogOptions {
  readonly log: Pick<RequestLog, 'note'>;
  readonly places: Pick<GeoIpLookup, 'find'>;
  readonly sourceOf: (request: FastifyRequest) => string | null;
}

/** Matches the console's static assets. */
const STATIC_ASSET = /\.[a-z0-9]+$/i;
/** Statuses caused by the client's identity or request, as opposed to the state of a resource. */
const REJECTION_STATUSES: ReadonlySet<number> = new Set([400, 401, 403, 405, 413, 415, 429, 431]);

/** Logs every request except page assets, health checks and views of the public page. */
export function logRequests(server: FastifyInstance, { log, places, sourceOf }: LogOptions): void {
  server.addHook('onResponse', (request, reply, done) => {
    const route = request.is404 ? null : (request.routeOptions.url ?? null);
    const isAsset = route !== null && reply.statusCode < 400 && STATIC_ASSET.test(route);
    const probe = matchScanPattern(request.url, route !== null) ?? null;
    const isView = isPublicPageView(request) && probe === null && !isRejected(reply, route);
    if (!isAsset && !isView && !isHealthCheck(request)) {
      const address = sourceOf(request);
      const { who = null, tried = null } = requestNotes(request);
      log.note({
        ...{ atMs: Date.now(), address, method: request.method, route, who, tried, status: reply.statusCode },
        probe,
        refused: isRejected(reply, route),
        ...places.find(address),
      });
    }
    done();
  });
}

function isRejected({ statusCode }: FastifyReply, route: string | null): boolean {
  return REJECTION_STATUSES.has(statusCode) || (statusCode === 404 && route === null);
}
