import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { matchScanPattern } from '../../../../core/access/scan-patterns.ts';
import type { AddressPlaces } from '../../../../platform/geoip/address-places.ts';
import { isHealthCheck } from '../../http/health-checks.ts';
import { isPublicPageView } from '../../notifications/public/page-view.ts';
import type { RequestLog } from './request-log.ts';
import { notesOf } from './visit-notes.ts';

interface LogParts {
  readonly log: Pick<RequestLog, 'note'>;
  readonly places: Pick<AddressPlaces, 'find'>;
  readonly sourceOf: (request: FastifyRequest) => string | null;
}

/** Files of the console that come with its pages. */
const FILE = /\.[a-z0-9]+$/i;
/** What is refused for who asks or how, and not because of what has become of the thing that was asked for. */
const REFUSALS: ReadonlySet<number> = new Set([400, 401, 403, 405, 413, 415, 429, 431]);

/** Logs every request except page assets, health checks and views of the public page. */
export function logRequests(server: FastifyInstance, { log, places, sourceOf }: LogParts): void {
  server.addHook('onResponse', (request, reply, done) => {
    const route = request.is404 ? null : (request.routeOptions.url ?? null);
    const isPart = route !== null && reply.statusCode < 400 && FILE.test(route);
    const probe = matchScanPattern(request.url, route !== null) ?? null;
    const isView = isPublicPageView(request) && probe === null && !isRefused(reply, route);
    if (!isPart && !isView && !isHealthCheck(request)) {
      const address = sourceOf(request);
      const { who = null, tried = null } = notesOf(request);
      log.note({
        ...{ atMs: Date.now(), address, method: request.method, route, who, tried, status: reply.statusCode },
        probe,
        refused: isRefused(reply, route),
        ...places.find(address),
      });
    }
    done();
  });
}

function isRefused({ statusCode }: FastifyReply, route: string | null): boolean {
  return REFUSALS.has(statusCode) || (statusCode === 404 && route === null);
}
