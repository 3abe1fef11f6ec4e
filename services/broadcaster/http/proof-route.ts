import { proofPath } from '../../../contracts/redis/probe-device.ts';
import type { TemplatedApp } from '../../../platform/http/uws.ts';
import type { ConnectionPolicy } from '../access/connection-policy.ts';
import type { HeardProofs } from '../stream/heard-proofs.ts';
import { Exchange } from './exchange.ts';

/** `GET /v1/proofs/{nonce}`: whoever has sent a proof may ask whether it has come, and learns nothing else. */
export function addProofRoute(app: TemplatedApp, proofs: Pick<HeardProofs, 'has'>, policy: ConnectionPolicy): void {
  app.get(proofPath(':nonce'), (response, request) => {
    const exchange = new Exchange(response, request, policy);
    void exchange.acceptsService().then((isAccepted) => {
      if (!isAccepted) return;
      if (proofs.has(exchange.parameter)) exchange.end('200 OK', 'text/plain; charset=utf-8', 'heard\n');
      else exchange.refuse('404 Not Found', 'nobody has heard of it here');
    });
  });
}
