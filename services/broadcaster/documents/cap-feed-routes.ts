import type { HttpRequest, HttpResponse, TemplatedApp } from '../../../platform/http/uws.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { ConnectionAdmission } from '../access/connection-admission.ts';
import { PUBLIC_VIEW_NOTICE } from '../access/restricted-clients.ts';
import { HttpExchange } from '../http/exchange.ts';
import type { Audience } from '../views/audience.ts';
import type { CapFeedRenderer } from './cap-feed-renderer.ts';

const ATOM = 'application/atom+xml; charset=utf-8';
const CAP = 'application/cap+xml; charset=utf-8';

/** Undefined for a document that does not exist or that the audience may not see. */
type ReadDocument = (audience: Audience, id: string) => Promise<string | Buffer | undefined>;

/** `GET /v1/alerts/feed.atom` and `GET /v1/alerts/{alert_id}/cap`. */
export function addCapFeedRoutes(
  app: TemplatedApp,
  documents: CapFeedRenderer,
  policy: ConnectionAdmission,
  log: Logger,
): void {
  const serve = (type: string, read: ReadDocument) => {
    return (response: HttpResponse, request: HttpRequest): void => {
      const exchange = new HttpExchange(response, request, policy);
      void respond(exchange, type, read, log);
    };
  };
  app.get(
    '/v1/alerts/feed.atom',
    serve(ATOM, (audience) => documents.feed(audience)),
  );
  app.get(
    '/v1/alerts/:id/cap',
    serve(CAP, (audience, id) => documents.cap(id, audience)),
  );
}

async function respond(exchange: HttpExchange, type: string, read: ReadDocument, log: Logger): Promise<void> {
  const access = await exchange.authorize();
  if (access === undefined) return;
  try {
    const body = await read(access.audience, exchange.parameter);
    if (body !== undefined) return exchange.end('200 OK', type, body);
    const notice = access.audience === 'public' ? `; ${PUBLIC_VIEW_NOTICE}` : '';
    exchange.reject('404 Not Found', `no alert has this id, or it ended more than an hour ago${notice}`);
  } catch (error) {
    log.warn({ err: error }, 'the alerts cannot be read');
    exchange.reject('503 Service Unavailable', 'the alerts cannot be read; try again');
  }
}
