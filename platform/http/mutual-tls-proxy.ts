import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createServer, type Server } from 'node:tls';
import { awaitWithTimeout } from '../lifecycle/await-with-timeout.ts';
import { listen, type ListenAddress } from './listen.ts';
import type { ServiceCertificate } from './service-certificate.ts';

const DRAIN_TIMEOUT_MS = 500;

/**
 * Mutual TLS listener for other services. Proxies clients with a certificate from our CA to this process's regular
 * port. A renewed certificate applies to new connections and leaves existing ones open.
 */
export class MutualTlsProxy {
  readonly #server: Server;
  readonly #clients = new Set<Socket>();

  /** @param upstream listen address of this process's own server */
  constructor(certificate: ServiceCertificate, upstream: { readonly host: string; readonly port: number }) {
    const to = { host: connectHostOf(upstream.host), port: upstream.port };
    this.#server = createServer({ ...certificate.current, requestCert: true, rejectUnauthorized: true }, (client) =>
      this.#proxy(client, connect(to)),
    );
    certificate.onRenewal((tls) => this.#server.setSecureContext(tls));
  }

  async listen(address: ListenAddress): Promise<void> {
    await listen(this.#server, address);
  }

  /** Call after the upstream server has closed its connections. */
  async close(): Promise<void> {
    if (!this.#server.listening) return;
    const closed = once(this.#server.close(), 'close');
    await awaitWithTimeout(DRAIN_TIMEOUT_MS, closed);
    for (const client of this.#clients) client.destroy();
    await closed;
  }

  #proxy(client: Socket, inner: Socket): void {
    this.#clients.add(client);
    for (const socket of [client, inner]) socket.setNoDelay(true);
    client.pipe(inner).pipe(client);
    inner.on('error', () => client.destroy());
    client.on('error', () => inner.destroy());
    client.on('close', () => {
      this.#clients.delete(client);
      inner.destroy();
    });
  }
}

/** Maps a wildcard listen address to loopback. */
const connectHostOf = (host: string): string => ({ '0.0.0.0': '127.0.0.1', '::': '::1' })[host] ?? host;
