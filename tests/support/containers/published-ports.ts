import assert from 'node:assert/strict';
import { createHash, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectPlain } from 'node:net';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { Agent, buildConnector, fetch, type RequestInit, type Response } from 'undici';
import { WebSocket } from 'ws';
import { ALERT_STREAM_SUBPROTOCOL } from '../../../contracts/alerts/alert-stream.ts';
import { openChromium } from '../../../testbed/browser/chromium.ts';
import { ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { ALL, AlertSubscriber } from '../alert-subscriber.ts';
import { closeChromium } from '../chromium.ts';
import { eventually } from '../eventually.ts';
import type { ComposeProject } from './compose-project.ts';
import { DEADLINE_MS } from './networks.ts';

/** Clients outside the containers. They use the real URLs, reach only published ports, and trust only Caddy's local CA. */
export class PublishedPorts implements AsyncDisposable {
  readonly #project: ComposeProject;
  readonly #domain: string;
  readonly #agent: Agent;
  #ca = '';

  constructor(project: ComposeProject, domain: string) {
    this.#project = project;
    this.#domain = domain;
    this.#agent = new Agent({
      connect: (options, done) =>
        void project.published(Number(options.port || 443)).then(
          (port) => buildConnector({ ca: this.#ca })({ ...options, hostname: '127.0.0.1', port: String(port) }, done),
          (cause: unknown) => done(new Error(`cannot reach ${options.hostname}`, { cause }), null),
        ),
    });
  }

  /** Reads the root certificate, and waits until both TLS ports have a certificate from it. */
  async trustLocalCa(): Promise<void> {
    await eventually(async () => {
      this.#ca = await this.#project.exec('caddy', ['cat', '/data/pki/authorities/local/root.crt']);
      for (const port of [443, 8883]) (await this.connectTls(port)).destroy();
    }, DEADLINE_MS);
  }

  fetch(url: string | URL, init: RequestInit = {}): Promise<Response> {
    return fetch(url, { ...init, dispatcher: this.#agent });
  }

  async tlsOptions(port: number) {
    return { host: '127.0.0.1', port: await this.#project.published(port), servername: this.#domain, ca: this.#ca };
  }

  async connectTls(port: number, options: ConnectionOptions = {}): Promise<TLSSocket> {
    const socket = connect({ ...(await this.tlsOptions(port)), ...options });
    await once(socket, 'secureConnect');
    return socket.on('error', () => undefined);
  }

  /** Resolves once the subscription to all alerts is live. */
  async subscribe(url: string, token: string): Promise<AlertSubscriber> {
    const { protocol, port } = new URL(url);
    const options = await this.tlsOptions(Number(port || 443));
    const createConnection = () => (protocol === 'wss:' ? connect(options) : connectPlain(options));
    const socket = new WebSocket(url, [ALERT_STREAM_SUBPROTOCOL, `bearer.${token}`], { createConnection });
    const subscriber = new AlertSubscriber(socket);
    await once(socket, 'open');
    subscriber.say({ type: 'subscribe', filters: ALL });
    await subscriber.told('live');
    return subscriber;
  }

  async openBrowser(): Promise<ConsoleBrowser> {
    const issuer = await this.#project.exec('caddy', ['cat', '/data/pki/authorities/local/intermediate.crt']);
    assert.ok(new X509Certificate(issuer).checkIssued(new X509Certificate(this.#ca)));
    const key = new X509Certificate(issuer).publicKey.export({ type: 'spki', format: 'der' });
    const chromium = await openChromium('any', [
      `--host-resolver-rules=MAP ${this.#domain}:443 127.0.0.1:${await this.#project.published(443)}`,
      // Trusts this one issuer, without a change to the machine's trust store.
      `--ignore-certificate-errors-spki-list=${createHash('sha256').update(key).digest('base64')}`,
    ]);
    return new ConsoleBrowser(chromium, `https://${this.#domain}`, 'draft', () => closeChromium(chromium));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#agent.destroy();
  }
}
