import type { TemplatedApp } from '../../../platform/http/uws.ts';
import type { ConnectionAdmission } from '../access/connection-admission.ts';
import type { AlertStream } from '../stream/alert-stream.ts';
import { HttpExchange } from './exchange.ts';
import { parseFilterQuery } from './filter-query.ts';

const JSON_TYPE = 'application/json';

/** `GET /v1/alerts/active`: the active alerts, with the stream position at which they were read. */
export function addActiveAlertsRoute(app: TemplatedApp, stream: AlertStream, policy: ConnectionAdmission): void {
  app.get('/v1/alerts/active', (response, request) => {
    const exchange = new HttpExchange(response, request, policy);
    void (async () => {
      const query = parseFilterQuery(exchange.query);
      if (!query.ok) return exchange.reject('400 Bad Request', query.detail);
      const access = await exchange.authorize();
      if (access === undefined) return;
      if (!stream.alive) {
        return exchange.reject(
          '503 Service Unavailable',
          'this server is disconnected from the alert stream; try again',
        );
      }
      const { epoch, end } = stream.window;
      const position = `"epoch":"${epoch}","cursor":"${end.ms}-${end.seq}"`;
      const alerts = stream.active.bodies(query.filters, access.audience, policy.hasPublicView);
      exchange.end('200 OK', JSON_TYPE, `{${position},"alerts":[${alerts.join(',')}]}`);
    })();
  });
}
