import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { authorNameOf } from '../../../../control/alerting/alerts/stored-alert.ts';
import type { CallerPermissions } from '../../../../control/identity/sessions/find-permissions.ts';
import type { Outcome } from '../../../../control/outcome.ts';
import { requestService } from '../../../../platform/http/request-service.ts';
import type { ServiceCertificate } from '../../../../platform/http/service-certificate.ts';
import { SERVICE_FIELD } from '../../../../platform/http/service-signature.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import type { AccessTokens, AlertsBearer } from '../../access/access-tokens.ts';
import type { Denial } from '../../access/request-guard.ts';
import { RelayedSocket } from './relayed-socket.ts';
import { refuseAccess, type Access } from '../../http/access.ts';

export const ALERTS_PATH = '/ws/alerts';
/** Upgrades bypass Fastify's hooks. The broadcaster filters by the zones in the token. */
const ACCESS: Access = { needs: 'viewer', scope: 'zone' };

/** With the rights that it was let in with. */
type Admitted = AlertsBearer & Pick<CallerPermissions, 'role'>;

interface Subscriber extends Admitted {
  /** The rights that the database last returned. */
  readonly rights: CallerPermissions;
  /** Monotonic time at which the relay renews its token, unless the database confirms its rights before. */
  renewAtMs: number;
}

export interface AlertRelayOptions {
  /** Of a broadcaster, `http://host:port`, or `https:` for mutual TLS. */
  readonly broadcaster: URL;
  readonly certificate: ServiceCertificate | undefined;
  readonly tokens: AccessTokens;
  readonly explainDenial: (request: IncomingMessage) => Denial | undefined;
  readonly addressOf: (request: IncomingMessage) => string | null;
  readonly findRights: (bearer: AlertsBearer) => Promise<Outcome<CallerPermissions>>;
  /** Field of a request to the broadcaster that proves who asks, and for whom; undefined where services have no keys. */
  readonly sign: ((forwardedFor: string) => string) | undefined;
  readonly log: Logger;
}

const ANSWER_WITHIN_MS = 10_000;
/** Together with what the rights are kept for, below the 5 s within which whoever loses a right loses it. */
const LOOK_EVERY_MS = 1000;
/** Rights that stay unconfirmed for this long mean that the database is down or hangs. */
const OUTAGE_AFTER_MS = 3000;
/** A third of a token's lifetime. */
const RENEW_EVERY_MS = 20_000;
/** What others wrote about where the request comes from, or who sends it. */
const FORWARDING = new Set([
  // A service mesh routes by Host, so it must name the broadcaster. The request guard has already checked Origin.
  'host',
  'origin',
  SERVICE_FIELD,
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-proto',
  'x-real-ip',
  'forwarded',
]);

/**
 * `/ws/alerts` for the console: the request goes to a broadcaster as it came, once it is known who asks. A connection ends when its
 * account loses the rights that it was opened with.
 */
export class AlertRelay {
  readonly #options: AlertRelayOptions;
  readonly #sockets = new Map<RelayedSocket, Subscriber>();
  readonly #looking: NodeJS.Timeout;

  constructor(options: AlertRelayOptions) {
    this.#options = options;
    this.#looking = setInterval(() => {
      void this.#look();
      this.#renewUnconfirmed().catch((error: unknown) =>
        options.log.warn({ err: error }, 'a token could not be renewed'),
      );
    }, LOOK_EVERY_MS);
  }

  get size(): number {
    return this.#sockets.size;
  }

  listenTo(server: Server): void {
    server.on('upgrade', (request: IncomingMessage, client: Duplex, head: Buffer) => {
      client.on('error', () => client.destroy());
      this.#admit(request, client, head).catch((error: unknown) => {
        this.#options.log.error({ err: error }, 'a subscriber could not be let through');
        refuse(client, 503, 'the alerts cannot be reached now');
      });
    });
  }

  close(): void {
    clearInterval(this.#looking);
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  async #admit(request: IncomingMessage, client: Duplex, head: Buffer): Promise<void> {
    const { explainDenial, tokens, findRights } = this.#options;
    const denial = explainDenial(request);
    if (denial !== undefined) return refuse(client, denial.status, denial.detail);
    if (request.url !== ALERTS_PATH) return refuse(client, 404, `subscribers connect to ${ALERTS_PATH}`);
    const token = /(?:^|[\s,])bearer\.([\w.-]+)/.exec(request.headers['sec-websocket-protocol'] ?? '')?.[1];
    const bearer = await tokens.verifyForAlerts(token ?? '');
    const rights = bearer.ok ? await findRights(bearer.value) : bearer;
    if (!bearer.ok || !rights.ok)
      return refuse(client, 401, 'sign in: the token comes as the subprotocol bearer.<token>');
    const forbidden = refuseAccess(ACCESS, rights.value);
    if (forbidden !== undefined) return refuse(client, 403, forbidden.detail);
    const renewAtMs = performance.now() + OUTAGE_AFTER_MS;
    this.#connect(request, client, head, { ...bearer.value, role: rights.value.role, rights: rights.value, renewAtMs });
  }

  #connect(request: IncomingMessage, client: Duplex, head: Buffer, bearer: Subscriber): void {
    const { broadcaster, certificate, addressOf, sign, log } = this.#options;
    const forwardedFor = addressOf(request) ?? 'unknown';
    const headers = [
      ...['Host', broadcaster.host],
      ...withoutForwarding(request.rawHeaders),
      ...['X-Forwarded-For', forwardedFor],
      ...(sign === undefined ? [] : [SERVICE_FIELD, sign(forwardedFor)]),
    ];
    const url = new URL(ALERTS_PATH, broadcaster);
    const upstream = requestService(url, { headers, timeout: ANSWER_WITHIN_MS }, certificate);
    client.once('close', () => upstream.destroy());
    upstream.on('timeout', () => upstream.destroy(new Error('the broadcaster does not answer')));
    upstream.on('error', (error) => {
      log.warn({ err: error }, 'the broadcaster cannot be reached');
      refuse(client, 503, 'the alerts cannot be reached now');
    });
    upstream.on('response', (response) => {
      client.write(headOf(response));
      response.pipe(client);
    });
    upstream.on('upgrade', (response, socket, first) => {
      socket.setTimeout(0);
      if (head.length > 0) client.unshift(head);
      if (first.length > 0) socket.unshift(first);
      const relayed = new RelayedSocket(client, socket, headOf(response));
      this.#sockets.set(relayed, bearer);
      client.once('close', () => this.#sockets.delete(relayed));
    });
    upstream.end();
  }

  async #look(): Promise<void> {
    for (const [socket, bearer] of this.#sockets) {
      try {
        const rights = await this.#options.findRights(bearer);
        if (!rights.ok) socket.close('the session has ended');
        else if (!isSame(rights.value, bearer)) socket.close('the rights of the account have changed');
        else bearer.renewAtMs = performance.now() + OUTAGE_AFTER_MS;
      } catch (error) {
        // Nobody loses alerts because the database is away: who was let in stays until it answers.
        this.#options.log.debug({ err: error }, 'rights could not be looked up');
        return;
      }
    }
  }

  /** A console cannot get a new token without the database. The relay's token goes only to the broadcaster, for an open connection. */
  async #renewUnconfirmed(): Promise<void> {
    for (const [socket, subscriber] of this.#sockets) {
      if (performance.now() < subscriber.renewAtMs) continue;
      const { session, rights } = subscriber;
      const { token } = await this.#options.tokens.issueForAlerts(authorNameOf(rights), {
        session,
        zones: rights.zones,
      });
      if (socket.sendUpstream(JSON.stringify({ type: 'authenticate', token }))) {
        subscriber.renewAtMs = performance.now() + RENEW_EVERY_MS;
      }
    }
  }
}

const isSame = (a: Pick<Admitted, 'role' | 'zones'>, b: Pick<Admitted, 'role' | 'zones'>): boolean =>
  a.role === b.role && JSON.stringify(a.zones) === JSON.stringify(b.zones);

function withoutForwarding(rawHeaders: readonly string[]): string[] {
  return rawHeaders.filter((_, index) => !FORWARDING.has((rawHeaders[index & ~1] ?? '').toLowerCase()));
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

function refuse(client: Duplex, status: number, detail: string): void {
  if (client.destroyed) return;
  const body = `${detail}\n`;
  client.end(
    `HTTP/1.1 ${status} ${REASONS[status] ?? ''}\r\nContent-Type: text/plain; charset=utf-8\r\n` +
      `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
  );
}
