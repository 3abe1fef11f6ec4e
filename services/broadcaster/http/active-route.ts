import { RESIDENT_ACTIVE_PATH } from '../../../contracts/residents/relay.ts';
import type { TemplatedApp } from '../../../platform/http/uws.ts';
import type { ConnectionAdmission } from '../access/connection-admission.ts';
import { isRestricted, PUBLIC_VIEW_NOTICE } from '../access/restricted-clients.ts';
import type { AlertStream } from '../stream/alert-stream.ts';
import { HttpExchange, type ClientAuthorisation } from './exchange.ts';
import { parseFilterQuery } from './filter-query.ts';

const JSON_TYPE = 'application/json';

/** Resolves to undefined after sending a rejection. */
type Authorize = () => Promise<Pick<ClientAuthorisation, 'audience'> | undefined>;

/** `GET /v1/alerts/active`: the active alerts, with the stream position at which they were read. */
export function addActiveAlertsRoute(app: TemplatedApp, stream: AlertStream, policy: ConnectionAdmission): void {
  const serve = async (exchange: HttpExchange, authorize: Authorize): Promise<void> => {
    const query = parseFilterQuery(exchange.query);
    if (!query.ok) return exchange.reject('400 Bad Request', query.detail);
    const access = await authorize();
    if (access === undefined) return;
    if (!stream.alive) {
      return exchange.reject('503 Service Unavailable', 'this server is disconnected from the alert stream; try again');
    }
    const { epoch, end } = stream.window;
    const position = `"epoch":"${epoch}","cursor":"${end.ms}-${end.seq}"`;
    const alerts = stream.active.bodies(query.filters, access.audience, policy.hasPublicView);
    let notice = '';
    if (isRestricted(access.audience, query.filters)) {
      policy.restricted.report(exchange.address);
      notice = `,"notice":${JSON.stringify(PUBLIC_VIEW_NOTICE)}`;
    }
    exchange.end('200 OK', JSON_TYPE, `{${position},"alerts":[${alerts.join(',')}]${notice}}`);
  };
  app.get('/v1/alerts/active', (response, request) => {
    const exchange = new HttpExchange(response, request, policy);
    void serve(exchange, () => exchange.authorize());
  });
  app.get(RESIDENT_ACTIVE_PATH, (response, request) => {
    const exchange = new HttpExchange(response, request, policy);
    const verified = policy.verifyResident(request);
    void serve(exchange, async () => {
      const audience = await verified;
      if (audience === undefined) exchange.reject('401 Unauthorized', 'only the API may use this path');
      return audience && { audience };
    });
  });
}
