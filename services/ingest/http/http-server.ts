import { setTimeout as delay } from 'node:timers/promises';
import type { UwsBinding } from '../../../platform/http/load-binding.ts';
import { tlsFilesFingerprint, validateTlsFiles, type TlsFiles } from '../../../platform/http/tls-files.ts';
import {
  createHttpApp,
  listenExclusively,
  listenShared,
  stopListening,
  type ListenSocket,
  type TemplatedApp,
} from '../../../platform/http/uws.ts';
import { StartupError } from '../../../platform/lifecycle/startup-error.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { HttpEndpoint } from './endpoint.ts';
import { addPublicRoutes } from './public-routes.ts';

export interface HttpServerOptions {
  readonly binding: UwsBinding;
  readonly host: string;
  readonly port: number;
  /** Name of the port's environment variable, for the "port in use" error. */
  readonly portSetting: string;
  /** Undefined for plain HTTP. */
  readonly tls: TlsFiles | undefined;
  /** Overrides how often the TLS files are checked for a renewal. */
  readonly certificateCheckMs?: number | undefined;
  readonly createEndpoint: () => HttpEndpoint;
  readonly unready: () => readonly string[];
  readonly log: Logger;
}

/** One listening server. uWebSockets cannot swap certificates, so each renewal starts a new server on the same port. */
interface Generation {
  readonly app: TemplatedApp;
  readonly endpoint: HttpEndpoint;
  readonly connections: OpenConnections;
  readonly listening: ListenSocket;
  /** Set when draining starts; resolves when the server is closed. */
  retired?: Promise<void>;
}

const CERTIFICATE_CHECK_INTERVAL_MS = 2000;
/**
 * How long idle connections stay open during shutdown. Closing one could race with a request in transit, so a device
 * that sends every second gets a response with `Connection: close` instead.
 */
const IDLE_DRAIN_MS = 1500;
/** Closing a TLS connection in the same tick as its last response loses that response. 50 ms is enough to flush it. */
const LINGER_MS = 100;

/** The public HTTP listener. After a certificate renewal, a second server takes over while the first one drains. */
export class HttpServer {
  readonly #options: HttpServerOptions;
  readonly #generations = new Set<Generation>();
  #timer: NodeJS.Timeout | undefined;
  #fingerprint = '';
  #renewing: Promise<void> = Promise.resolve();

  constructor(options: HttpServerOptions) {
    this.#options = options;
  }

  get inFlight(): number {
    return [...this.#generations].reduce((sum, { endpoint }) => sum + endpoint.inFlight, 0);
  }

  get connections(): number {
    return [...this.#generations].reduce((sum, { connections }) => sum + connections.count, 0);
  }

  async listen(): Promise<void> {
    const { binding, host, port, portSetting, tls, certificateCheckMs = CERTIFICATE_CHECK_INTERVAL_MS } = this.#options;
    if (tls === undefined) {
      await this.#open((app) => listenExclusively(app, host, port, portSetting));
      return;
    }
    const unusable = validateTlsFiles(tls);
    if (unusable !== undefined) throw new StartupError(`The TLS files cannot be used: ${unusable}.`);
    this.#fingerprint = tlsFilesFingerprint(tls);
    // Generations share the port (SO_REUSEPORT), so first check that no other process is using it.
    stopListening(await listenExclusively(createHttpApp(binding), host, port, portSetting));
    await this.#open((app) => listenShared(app, host, port));
    this.#timer = setInterval(() => {
      this.#renewing = this.#renewing.then(() => this.#renew(tls));
    }, certificateCheckMs);
  }

  /** Responds to every request in flight before closing. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#renewing;
    await Promise.all([...this.#generations].map((generation) => this.#retire(generation)));
  }

  async #open(listen: (app: TemplatedApp) => Promise<ListenSocket>): Promise<void> {
    const app = createHttpApp(this.#options.binding, this.#options.tls);
    const endpoint = this.#options.createEndpoint();
    addPublicRoutes(app, this.#options.unready);
    app.any('/*', (response, request) => endpoint.handle(response, request));
    const connections = new OpenConnections(app);
    this.#generations.add({ app, endpoint, connections, listening: await listen(app) });
  }

  #retire(generation: Generation): Promise<void> {
    return (generation.retired ??= this.#drainAndClose(generation));
  }

  async #drainAndClose(generation: Generation): Promise<void> {
    stopListening(generation.listening);
    await generation.endpoint.drain(generation.connections.waitUntilClosed(IDLE_DRAIN_MS));
    await delay(LINGER_MS);
    generation.app.close();
    this.#generations.delete(generation);
  }

  async #renew(tls: TlsFiles): Promise<void> {
    const fingerprint = tlsFilesFingerprint(tls);
    if (fingerprint === this.#fingerprint) return;
    this.#fingerprint = fingerprint;
    const { log, host, port } = this.#options;
    const unusable = validateTlsFiles(tls);
    if (unusable !== undefined) {
      log.error({ reason: unusable }, 'the renewed TLS files cannot be used; still using the old certificate');
      return;
    }
    const older = [...this.#generations];
    try {
      await this.#open((app) => listenShared(app, host, port));
    } catch (error) {
      log.error({ err: error }, 'failed to load the renewed certificate; still using the old one');
      return;
    }
    log.info('a renewed certificate is in use');
    for (const generation of older) void this.#retire(generation);
  }
}

/** Counts the open connections of a uWebSockets app. */
class OpenConnections {
  #count = 0;
  #onAllClosed: (() => void) | undefined;

  constructor(app: TemplatedApp) {
    app.filter((_response, change) => {
      this.#count += Number(change);
      if (this.#count === 0) this.#onAllClosed?.();
    });
  }

  get count(): number {
    return this.#count;
  }

  /** Resolves when all connections have closed or the timeout has passed. */
  async waitUntilClosed(timeoutMs: number): Promise<void> {
    if (this.#count === 0) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      this.#onAllClosed = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
