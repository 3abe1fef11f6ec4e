import type { IncomingMessage, Server } from 'node:http';
import type { Socket } from 'node:net';
import type { AccessPolicy } from '../../../../contracts/api/endpoint.ts';
import { RESIDENT_SOCKET_PATH } from '../../../../contracts/residents/relay.ts';
import { authorNameOf } from '../../../../control/alerting/alerts/stored-alert.ts';
import type { CallerPermissions } from '../../../../control/identity/sessions/find-permissions.ts';
import type { Outcome } from '../../../../control/outcome.ts';
import type { PublicPageMode } from '../../../../core/residents/audience.ts';
import { lingeringClose } from '../../../../platform/http/lingering-close.ts';
import { startServiceRequest } from '../../../../platform/http/request-service.ts';
import type { ServiceCertificate } from '../../../../platform/http/service-certificate.ts';
import { SERVICE_SIGNATURE_HEADER } from '../../../../platform/http/service-signature.ts';
import { onWebSocketUpgrade } from '../../../../platform/http/websocket-upgrade.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { repeat } from '../../../../platform/lifecycle/ticks.ts';
import type { AccessTokens, AlertStreamClaims } from '../../access/access-tokens.ts';
import type { RequestDenial } from '../../access/host-origin-guard.ts';
import type { PublicPageSwitch } from '../../notifications/public/page-switch.ts';
import { RelayedSocket } from './relayed-socket.ts';
import { checkAccess } from '../../http/route-access-policy.ts';

export const ALERTS_WEBSOCKET_PATH = '/ws/alerts';
/** Upgrades bypass Fastify's hooks. The broadcaster filters by the zones in the token. */
const ACCESS: AccessPolicy = { needs: 'viewer', scope: 'zone' };

/** A subscriber's role and zones at connection time. */
type AdmittedBearer = AlertStreamClaims & Pick<CallerPermissions, 'role'>;

interface Subscriber extends AdmittedBearer {
  /** The permissions that the database last returned. */
  readonly permissions: CallerPermissions;
  /**
   * Monotonic time at which the relay renews the subscriber's token, unless the database confirms the permissions
   * first.
   */
  renewAtMs: number;
}

export interface AlertWebSocketProxyOptions {
  /** Broadcaster URL: `http://host:port`, or `https:` for mutual TLS. */
  readonly broadcaster: URL;
  readonly certificate: ServiceCertificate | undefined;
  readonly tokens: AccessTokens;
  readonly explainDenial: (request: IncomingMessage) => RequestDenial | undefined;
  readonly addressOf: (request: IncomingMessage) => string | null;
  readonly findPermissions: (bearer: AlertStreamClaims) => Promise<Outcome<CallerPermissions>>;
  /**
   * Creates the header that authenticates the API and the client address to the broadcaster; undefined without service
   * keys.
   */
  readonly sign: ((forwardedFor: string) => string) | undefined;
  readonly pageSwitch: Pick<PublicPageSwitch, 'mode' | 'relayHeaders'>;
  readonly log: Logger;
}

const UPSTREAM_TIMEOUT_MS = 10_000;
/** This interval plus the permissions cache TTL must not exceed the 5 s revocation guarantee. */
const RECHECK_INTERVAL_MS = 1000;
/** Permissions that stay unconfirmed for this long mean that the database is down or hanging. */
const OUTAGE_AFTER_MS = 3000;
/** A third of a token's lifetime. */
const RENEW_INTERVAL_MS = 20_000;
/** Anonymous connections per process. Each takes two file descriptors, which consoles need too. */
const MAX_PAGES = 10_000;
/** The only headers of an anonymous client that reach the broadcaster. */
const HANDSHAKE_HEADER = /^(connection|upgrade|sec-websocket-(key|version|protocol|extensions))$/i;
/** WebSocket close code, after which a client reconnects. */
const GOING_AWAY = 1001;
/** Client-supplied headers about the request's origin or sender, which are not forwarded. */
const STRIPPED_HEADERS = new Set([
  // A service mesh routes by Host, so it must name the broadcaster. The request guard has already checked Origin.
  'host',
  'origin',
  SERVICE_SIGNATURE_HEADER,
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-proto',
  'x-real-ip',
  'forwarded',
]);

/**
 * Proxies `/ws/alerts` from the console to a broadcaster after authenticating the client. Closes a connection when its
 * account's permissions change. Unless the public page is off, a client without a token gets what residents get.
 */
export class AlertWebSocketProxy {
  readonly #options: AlertWebSocketProxyOptions;
  readonly #sockets = new Map<RelayedSocket, Subscriber>();
  /** Anonymous connections, with the mode that they were admitted in. */
  readonly #pages = new Map<RelayedSocket, PublicPageMode>();
  readonly #stop: () => void;

  constructor(options: AlertWebSocketProxyOptions) {
    this.#options = options;
    this.#stop = repeat({ pauseMs: RECHECK_INTERVAL_MS }, () => {
      for (const [socket, mode] of this.#pages) {
        if (mode !== options.pageSwitch.mode) socket.close('the public page was switched on or off', GOING_AWAY);
      }
      void this.#recheckPermissions();
      this.#renewUnconfirmed().catch((error: unknown) =>
        options.log.warn({ err: error }, 'a token could not be renewed'),
      );
    });
  }

  get size(): number {
    return this.#sockets.size + this.#pages.size;
  }

  listenTo(server: Server): void {
    onWebSocketUpgrade(server, (request, client, head) => {
      this.#admit(request, client, head).catch((error: unknown) => {
        this.#options.log.error({ err: error }, 'cannot relay an alert stream connection');
        rejectUpgrade(client, 503, 'the alert stream is unavailable');
      });
    });
  }

  close(): void {
    this.#stop();
    for (const socket of [...this.#sockets.keys(), ...this.#pages.keys()]) socket.destroy();
  }

  async #admit(request: IncomingMessage, client: Socket, head: Buffer): Promise<void> {
    const { explainDenial, tokens, findPermissions, pageSwitch, sign } = this.#options;
    const denial = explainDenial(request);
    if (denial !== undefined) return rejectUpgrade(client, denial.status, denial.detail);
    if (request.url !== ALERTS_WEBSOCKET_PATH)
      return rejectUpgrade(client, 404, `subscribers connect to ${ALERTS_WEBSOCKET_PATH}`);
    const token = /(?:^|[\s,])bearer\.([\w.-]+)/.exec(request.headers['sec-websocket-protocol'] ?? '')?.[1];
    const forwardedFor = this.#options.addressOf(request) ?? 'unknown';
    if (token === undefined && pageSwitch.mode !== 'off') return this.#admitPage(request, client, head, forwardedFor);
    const bearer = await tokens.verifyForAlerts(token ?? '');
    const permissions = bearer.ok ? await findPermissions(bearer.value) : bearer;
    if (!bearer.ok || !permissions.ok)
      return rejectUpgrade(client, 401, 'sign in and send the token as the subprotocol bearer.<token>');
    const forbidden = checkAccess(ACCESS, permissions.value);
    if (forbidden !== undefined) return rejectUpgrade(client, 403, forbidden.detail);
    const renewAtMs = performance.now() + OUTAGE_AFTER_MS;
    const subscriber = { ...bearer.value, role: permissions.value.role, permissions: permissions.value, renewAtMs };
    const headers = [
      ...filterHeaders(request, (name) => !STRIPPED_HEADERS.has(name.toLowerCase())),
      ...['X-Forwarded-For', forwardedFor],
      ...(sign === undefined ? [] : [SERVICE_SIGNATURE_HEADER, sign(forwardedFor)]),
    ];
    this.#connect(client, head, { path: ALERTS_WEBSOCKET_PATH, headers }, this.#sockets, subscriber);
  }

  #admitPage(request: IncomingMessage, client: Socket, head: Buffer, forwardedFor: string): void {
    if (this.#pages.size >= MAX_PAGES)
      return rejectUpgrade(client, 503, 'this server has reached its connection limit');
    const { mode, relayHeaders } = this.#options.pageSwitch;
    const headers = [
      ...filterHeaders(request, (name) => HANDSHAKE_HEADER.test(name)),
      ...['X-Forwarded-For', forwardedFor],
      ...Object.entries(relayHeaders).flat(),
    ];
    this.#connect(client, head, { path: RESIDENT_SOCKET_PATH, headers }, this.#pages, mode);
  }

  /** Lists the connection in `open` with `state` for as long as it lasts. */
  #connect<State>(
    client: Socket,
    head: Buffer,
    target: { readonly path: string; readonly headers: readonly string[] },
    open: Map<RelayedSocket, State>,
    state: State,
  ): void {
    // The client has left while its token was checked, so no close event would end the connection to the broadcaster.
    if (client.destroyed) return;
    const { broadcaster, certificate, log } = this.#options;
    const headers = ['Host', broadcaster.host, ...target.headers];
    const url = new URL(target.path, broadcaster);
    const upstream = startServiceRequest(url, { headers, timeout: UPSTREAM_TIMEOUT_MS }, certificate);
    client.once('close', () => upstream.destroy());
    upstream.on('timeout', () => upstream.destroy(new Error('the broadcaster timed out')));
    upstream.on('error', (error) => {
      // Thousands of pages retry during an outage.
      log[target.path === RESIDENT_SOCKET_PATH ? 'debug' : 'warn']({ err: error }, 'the broadcaster cannot be reached');
      rejectUpgrade(client, 503, 'the alert stream is unavailable');
    });
    upstream.on('response', (response) => {
      client.write(headOf(response));
      response.once('close', () => lingeringClose(client)).pipe(client, { end: false });
    });
    upstream.on('upgrade', (response, socket, first) => {
      socket.setTimeout(0);
      if (head.length > 0) client.unshift(head);
      if (first.length > 0) socket.unshift(first);
      const relayed = new RelayedSocket(client, socket, headOf(response));
      open.set(relayed, state);
      client.once('close', () => open.delete(relayed));
    });
    upstream.end();
  }

  async #recheckPermissions(): Promise<void> {
    for (const [socket, bearer] of this.#sockets) {
      try {
        const permissions = await this.#options.findPermissions(bearer);
        if (!permissions.ok) socket.close('the session has ended');
        else if (!hasSameAccess(permissions.value, bearer)) socket.close('the permissions of the account have changed');
        else bearer.renewAtMs = performance.now() + OUTAGE_AFTER_MS;
      } catch (error) {
        // A database outage must not interrupt alerts: existing connections stay open.
        this.#options.log.debug({ err: error }, 'cannot look up permissions');
        return;
      }
    }
  }

  /** A console cannot get a new token without the database. The relay's token goes only to the broadcaster, for an open connection. */
  async #renewUnconfirmed(): Promise<void> {
    for (const [socket, subscriber] of this.#sockets) {
      if (performance.now() < subscriber.renewAtMs) continue;
      const { session, permissions } = subscriber;
      const { token } = await this.#options.tokens.issueForAlerts(authorNameOf(permissions), {
        session,
        zones: permissions.zones,
      });
      if (socket.sendUpstream(JSON.stringify({ type: 'authenticate', token }))) {
        subscriber.renewAtMs = performance.now() + RENEW_INTERVAL_MS;
      }
    }
  }
}

const hasSameAccess = (a: Pick<AdmittedBearer, 'role' | 'zones'>, b: Pick<AdmittedBearer, 'role' | 'zones'>): boolean =>
  a.role === b.role && JSON.stringify(a.zones) === JSON.stringify(b.zones);

function filterHeaders({ rawHeaders }: IncomingMessage, isKept: (name: string) => boolean): string[] {
  return rawHeaders.filter((_, index) => isKept(rawHeaders[index & ~1] ?? ''));
}

function headOf({ statusCode = 502, statusMessage = '', rawHeaders }: IncomingMessage): string {
  const fields = rawHeaders.flatMap((name, index) =>
    index % 2 === 0 ? [`${name}: ${rawHeaders[index + 1] ?? ''}`] : [],
  );
  return [`HTTP/1.1 ${statusCode} ${statusMessage}`, ...fields, '', ''].join('\r\n');
}

const REASONS: Readonly<Record<number, string>> = {
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  503: 'Service Unavailable',
};

function rejectUpgrade(client: Socket, status: number, detail: string): void {
  if (!client.writable) return;
  const body = `${detail}\n`;
  client.write(
    `HTTP/1.1 ${status} ${REASONS[status] ?? ''}\r\nContent-Type: text/plain; charset=utf-8\r\n` +
      `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
  );
  lingeringClose(client);
}
