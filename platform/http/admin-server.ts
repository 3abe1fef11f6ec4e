import { createServer, type Server } from 'node:http';
import { once } from 'node:events';
import type { Registry } from 'prom-client';
import { listen, type ListenAddress } from './listen.ts';

export interface AdminServerOptions extends ListenAddress {
  readonly registry: Registry;
  /** Returns the reasons why the service is not ready; empty when it is. */
  readonly unready: () => readonly string[];
}

/** Longer than the scrape interval, so that a scrape never races with the closing of an idle connection. */
const KEEP_ALIVE_MS = 75_000;
const TEXT = 'text/plain; charset=utf-8';

/** Serves `/metrics`, `/metrics/<name>`, `/healthz` (liveness) and `/readyz` (readiness) on a private port. */
export class AdminServer {
  readonly #options: AdminServerOptions;
  readonly #server: Server;

  constructor(options: AdminServerOptions) {
    this.#options = options;
    this.#server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS }, (request, response) => {
      void this.#respond(request.url ?? '')
        // A gauge is read during the scrape. If that fails, the scraper gets the reason, and the service goes on.
        .catch((error: unknown) => ({ status: 500, type: TEXT, body: `${String(error)}\n` }))
        .then(({ status, type, body }) => response.writeHead(status, { 'content-type': type }).end(body));
    });
  }

  async listen(): Promise<void> {
    await listen(this.#server, this.#options);
  }

  async #respond(path: string): Promise<{ status: number; type: string; body: string }> {
    const { registry } = this.#options;
    const name = /^\/metrics\/(\w+)$/.exec(path)?.[1] ?? '';
    if (registry.getSingleMetric(name) !== undefined)
      return { status: 200, type: registry.contentType, body: `${await registry.getSingleMetricAsString(name)}\n` };
    switch (path) {
      case '/metrics':
        return { status: 200, type: registry.contentType, body: await registry.metrics() };
      case '/healthz':
        return { status: 200, type: TEXT, body: 'ok\n' };
      case '/readyz': {
        const missing = this.#options.unready();
        return missing.length === 0
          ? { status: 200, type: TEXT, body: 'ready\n' }
          : { status: 503, type: TEXT, body: `${missing.join('\n')}\n` };
      }
      default:
        return { status: 404, type: TEXT, body: 'not found\n' };
    }
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections();
    if (!this.#server.listening) return;
    this.#server.close();
    await once(this.#server, 'close');
  }
}
