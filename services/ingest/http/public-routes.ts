import type { HttpResponse, TemplatedApp } from '../../../platform/http/uws.ts';

/** Adds the unauthenticated routes: server time for devices without a clock, and health checks for load balancers. */
export function addPublicRoutes(app: TemplatedApp, unready: () => readonly string[]): void {
  app.get('/v1/time', (response) => {
    // The time is unsigned: forging it can only get a device's envelopes rejected.
    respond(response, '200 OK', 'application/json', JSON.stringify({ server_time: Date.now() / 1000 }));
  });
  app.get('/healthz', (response) => respond(response, '200 OK', TEXT, 'ok\n'));
  app.get('/readyz', (response) => {
    const missing = unready();
    if (missing.length === 0) respond(response, '200 OK', TEXT, 'ready\n');
    else respond(response, '503 Service Unavailable', TEXT, `${missing.join('\n')}\n`);
  });
}

const TEXT = 'text/plain; charset=utf-8';

function respond(response: HttpResponse, status: string, type: string, body: string): void {
  response.cork(() => {
    response.writeStatus(status).writeHeader('Content-Type', type).writeHeader('Cache-Control', 'no-store').end(body);
  });
}
