import { remoteAddressOf, type HttpRequest, type HttpResponse } from '../../../platform/http/uws.ts';
import { SERVICE_SIGNATURE_HEADER, type ServiceRequestVerifier } from '../../../platform/http/service-signature.ts';
import type { ClientAddressResolver } from '../../../platform/http/client-address.ts';
import type { BroadcasterMetrics } from '../metrics.ts';
import type { Audience, ResidentAudience } from '../views/audience.ts';
import type { ConnectQueue } from './connect-queue.ts';
import type { ConnectionLimiter, ConnectionLimitReason } from './connection-limits.ts';
import type { AuthenticatedAccount, JwtVerificationResult, JwtVerifier } from './jwt-verifier.ts';
import type { ResidentRelayVerifier } from './resident-relay.ts';
import type { RestrictedClientReporter } from './restricted-clients.ts';
import type { OriginPolicy } from './origin-policy.ts';

export interface ConnectionAdmissionOptions {
  /** What clients without a token get: everything, the public view of earthquakes, or nothing. */
  readonly publicMode: boolean | 'earthquakes';
  /** Undefined if token authentication is not configured. */
  readonly tokens: JwtVerifier | undefined;
  readonly limits: ConnectionLimiter;
  readonly queue: ConnectQueue;
  readonly clientAddress: ClientAddressResolver;
  /** Verifies requests signed by other Telltale services; undefined without service keys. */
  readonly services: Pick<ServiceRequestVerifier, 'verify'> | undefined;
  readonly residents: Pick<ResidentRelayVerifier, 'verify'>;
  readonly restricted: RestrictedClientReporter;
  readonly origins: OriginPolicy;
  /** Rejected clients get a random `Retry-After` of up to this many seconds. */
  readonly spreadS: number;
  readonly metrics: BroadcasterMetrics;
}

type RejectionReason = ConnectionLimitReason | 'too-many-of-account' | 'too-fast' | 'origin' | 'host' | 'service';

export interface ConnectionRejection {
  readonly status: string;
  readonly detail: string;
  /** `Retry-After` in seconds; undefined if the client should not retry. */
  readonly afterS: number | undefined;
}

export interface AdmissionCallbacks {
  /** Registers a callback for when the client disconnects while waiting. */
  onAborted(callback: () => void): void;
  reject(rejection: ConnectionRejection): void;
  /** @param address the address that the connection counts against until it is released */
  proceed(address: string, residents?: ResidentAudience): void;
}

const REJECTIONS: Readonly<Record<RejectionReason, Omit<ConnectionRejection, 'afterS'>>> = {
  origin: {
    status: '403 Forbidden',
    detail:
      'this origin is not allowed: add it to TELLTALE_BROADCASTER_ORIGINS. A page opened from a file has no origin: serve it over HTTP',
  },
  host: {
    status: '403 Forbidden',
    detail:
      'this host name is not allowed: use the IP address, set TELLTALE_BROADCASTER_PUBLIC_URL to it, or add its origin to TELLTALE_BROADCASTER_ORIGINS',
  },
  service: { status: '401 Unauthorized', detail: 'the service signature is invalid, expired or replayed' },
  'too-many': {
    status: '503 Service Unavailable',
    detail: 'this server has reached its connection limit',
  },
  'too-many-of-address': {
    status: '429 Too Many Requests',
    detail: 'too many connections from this address',
  },
  'too-many-of-account': { status: '429 Too Many Requests', detail: 'this account has too many connections' },
  'too-fast': { status: '503 Service Unavailable', detail: 'too many clients are connecting at once' },
};

/** Admission control for new connections: origin check, service signatures, connection limits and rate limiting. */
export class ConnectionAdmission {
  readonly #options: ConnectionAdmissionOptions;
  /** Verification results by request: a signature is single-use, but several callers check the same request. */
  readonly #signed = new WeakMap<HttpRequest, Promise<boolean>>();

  constructor(options: ConnectionAdmissionOptions) {
    this.#options = options;
  }

  /** Everything is public: a token can only narrow a subscription, so a bad or expired one is ignored. */
  get isPublic(): boolean {
    return this.#options.publicMode === true;
  }

  get allowsAnonymous(): boolean {
    return this.#options.publicMode !== false;
  }

  get hasPublicView(): boolean {
    return this.#options.publicMode === 'earthquakes';
  }

  get anonymousAudience(): Audience {
    return this.isPublic ? undefined : 'public';
  }

  get tokens(): JwtVerifier | undefined {
    return this.#options.tokens;
  }

  /** @param account undefined for an anonymous client */
  isAuthorized(account: AuthenticatedAccount | undefined): boolean {
    if (account === undefined) return this.allowsAnonymous;
    return this.isPublic || this.tokens?.check(account, Date.now()) === true;
  }

  get limits(): ConnectionLimiter {
    return this.#options.limits;
  }

  get restricted(): RestrictedClientReporter {
    return this.#options.restricted;
  }

  /** The client's address, or the one that a trusted proxy forwards. */
  addressOf(response: HttpResponse, request: HttpRequest): string {
    return this.#options.clientAddress.sourceOf(remoteAddressOf(response), forwardedForOf(request)) ?? '';
  }

  /** Value for `Access-Control-Allow-Origin`; undefined if the request's origin is not allowed. */
  allowedOrigin(request: HttpRequest): string | undefined {
    const origin = request.getHeader('origin');
    return origin !== '' && this.#options.origins.allowsOrigin(origin, request.getHeader('host')) ? origin : undefined;
  }

  /** Why an HTTP request may not read alerts, if it could come from a foreign page. */
  checkPage(request: HttpRequest): 'origin' | 'host' | undefined {
    const { origins } = this.#options;
    if (origins.isRestricted && this.#isForeign(request)) return 'origin';
    return origins.allowsHost(request.getHeader('host')) ? undefined : 'host';
  }

  /** Rejects the connection, or admits it immediately or after queueing. */
  admit(response: HttpResponse, request: HttpRequest, callbacks: AdmissionCallbacks): void {
    const { clientAddress } = this.#options;
    const isForeign = this.#isForeign(request);
    const forwardedFor = forwardedForOf(request);
    const address = this.addressOf(response, request);
    const signed = this.verifyService(request);
    if (signed === undefined) {
      this.#admitFrom(address, isForeign, callbacks);
      return;
    }
    let isAborted = false;
    callbacks.onAborted(() => (isAborted = true));
    void signed.then((isValid) => {
      if (isAborted) return;
      // A verified service is trusted like a proxy for the client address that it forwards.
      if (isValid) this.#admitFrom(clientAddress.sourceOf(forwardedFor, '') ?? address, isForeign, callbacks);
      else callbacks.reject(this.rejection('service'));
    });
  }

  /** Like `admit`, for a public page that the API relays. */
  admitResident(request: HttpRequest, callbacks: AdmissionCallbacks): void {
    // Pages have their own count, so that a school's tablets cannot lock out a console at the same address.
    const address = `page ${this.#options.clientAddress.sourceOf(forwardedForOf(request), '') ?? ''}`;
    let isAborted = false;
    callbacks.onAborted(() => (isAborted = true));
    void this.verifyResident(request).then((audience) => {
      if (isAborted) return;
      if (audience === undefined) callbacks.reject(this.rejection('service'));
      else this.#admitFrom(address, false, { ...callbacks, proceed: () => callbacks.proceed(address, audience) });
    });
  }

  async verifyResident(request: HttpRequest): Promise<ResidentAudience | undefined> {
    return await this.#options.residents.verify(request);
  }

  /** Whether the request's service signature is valid; undefined if it has none or no keys are configured. */
  verifyService(request: HttpRequest): Promise<boolean> | undefined {
    const { services } = this.#options;
    const known = this.#signed.get(request);
    if (known !== undefined) return known;
    const signature = request.getHeader(SERVICE_SIGNATURE_HEADER);
    if (services === undefined || signature === '') return undefined;
    const query = request.getQuery();
    const signedRequest = {
      method: request.getCaseSensitiveMethod(),
      path: `${request.getUrl()}${query ? `?${query}` : ''}`,
      forwardedFor: forwardedForOf(request),
    };
    // Fail closed: replays cannot be detected without Redis.
    const signed = services.verify(signature, signedRequest).then(
      ({ ok }) => ok,
      () => false,
    );
    this.#signed.set(request, signed);
    return signed;
  }

  #admitFrom(address: string, isForeign: boolean, callbacks: AdmissionCallbacks): void {
    const { limits, queue } = this.#options;
    const reason = isForeign ? 'origin' : limits.admit(address);
    if (reason !== undefined) {
      callbacks.reject(this.rejection(reason));
      return;
    }
    const dequeue = queue.enter({
      address,
      proceed: () => callbacks.proceed(address),
      reject: () => {
        limits.release(address);
        callbacks.reject(this.rejection('too-fast'));
      },
    });
    // Already admitted or rejected: uWebSockets forbids touching a completed response.
    if (dequeue === undefined) return;
    callbacks.onAborted(() => {
      if (dequeue()) limits.release(address);
    });
  }

  /** Builds a rejection and counts it in the metrics. The retry delay is jittered. */
  rejection(reason: RejectionReason): ConnectionRejection {
    const { metrics, spreadS } = this.#options;
    metrics.refused.inc({ reason });
    const afterS = 1 + Math.floor(Math.random() * spreadS);
    return { ...REJECTIONS[reason], afterS: reason === 'origin' || reason === 'host' ? undefined : afterS };
  }

  /** @param verdict undefined if the client sent no token */
  observeToken(verdict: JwtVerificationResult | undefined): void {
    const { authentications } = this.#options.metrics;
    authentications.inc({ outcome: verdict?.ok === true ? 'accepted' : (verdict?.code ?? 'unauthorized') });
  }

  #isForeign(request: HttpRequest): boolean {
    return request.getHeader('origin') !== '' && this.allowedOrigin(request) === undefined;
  }
}

/** Joins all header lines: HAProxy adds its own after those of the client, and `getHeader` returns only the first. */
function forwardedForOf(request: HttpRequest): string {
  const lines: string[] = [];
  request.forEach((name, value) => {
    if (name === 'x-forwarded-for') lines.push(value);
  });
  return lines.join(',');
}
