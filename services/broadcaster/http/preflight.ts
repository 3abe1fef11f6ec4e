import type { TemplatedApp } from '../../../platform/http/uws.ts';
import type { ConnectionAdmission } from '../access/connection-admission.ts';

const PATHS = ['/v1/alerts/*', '/alerts/stream'];
const MAX_AGE_S = 600;

/** Responds to CORS preflight requests, which browsers send before a cross-origin request with a token. */
export function addCorsPreflight(app: TemplatedApp, policy: ConnectionAdmission): void {
  for (const path of PATHS) {
    app.options(path, (response, request) => {
      const origin = policy.allowedOrigin(request);
      response.writeStatus('204 No Content');
      if (origin !== undefined) {
        response
          .writeHeader('access-control-allow-origin', origin)
          .writeHeader('access-control-allow-methods', 'GET')
          .writeHeader('access-control-allow-headers', 'authorization, last-event-id')
          .writeHeader('access-control-max-age', String(MAX_AGE_S))
          .writeHeader('vary', 'Origin');
      }
      response.endWithoutBody(0, false);
    });
  }
}
