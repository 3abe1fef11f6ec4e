import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Server } from 'node:tls';
import { awaitWithTimeout } from '../lifecycle/await-with-timeout.ts';
import { listen, type ListenAddress } from './listen.ts';
import type { ServiceCertificate } from './service-certificate.ts';
import { createTlsProxy } from './tls-proxy.ts';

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
    const options = { ...certificate.current, requestCert: true, rejectUnauthorized: true };
    this.#server = createTlsProxy(options, () => connect(to));
    // These include the clients that are still in their handshake, which would otherwise hold up `close`.
    this.#server.on('connection', (client: Socket) => {
      this.#clients.add(client.once('close', () => this.#clients.delete(client)));
    });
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
}

/** Maps a wildcard listen address to loopback. */
const connectHostOf = (host: string): string => ({ '0.0.0.0': '127.0.0.1', '::': '::1' })[host] ?? host;
