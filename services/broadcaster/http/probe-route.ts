import { probeStatusPath } from '../../../contracts/redis/probe-device.ts';
import type { TemplatedApp } from '../../../platform/http/uws.ts';
import type { ConnectionAdmission } from '../access/connection-admission.ts';
import type { ReceivedProbes } from '../stream/received-probes.ts';
import { HttpExchange } from './exchange.ts';

/** `GET /v1/proofs/{nonce}`: reports only whether a health probe's nonce reached this broadcaster. */
export function addProbeRoute(
  app: TemplatedApp,
  probes: Pick<ReceivedProbes, 'has'>,
  policy: ConnectionAdmission,
): void {
  app.get(probeStatusPath(':nonce'), (response, request) => {
    const exchange = new HttpExchange(response, request, policy);
    void exchange.acceptsService().then((isAccepted) => {
      if (!isAccepted) return;
      if (probes.has(exchange.parameter)) exchange.end('200 OK', 'text/plain; charset=utf-8', 'heard\n');
      else exchange.reject('404 Not Found', 'this probe has not been received');
    });
  });
}
