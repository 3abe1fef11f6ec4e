import { remoteAddressOf, type HttpRequest, type HttpResponse } from '../../../platform/http/uws.ts';
import { SERVICE_FIELD, type ServiceRequests } from '../../../platform/http/service-signature.ts';
import type { ClientAddress } from '../../../platform/http/client-address.ts';
import type { BroadcasterMetrics } from '../metrics.ts';
import type { Audience } from '../views/audience.ts';
import type { ConnectQueue } from './connect-queue.ts';
import type { ConnectionLimits, ConnectionRefusal } from './connection-limits.ts';
import type { Account, TokenVerdict, TokenVerifier } from './token-verifier.ts';

export interface ConnectionPolicyOptions {
  /** What clients without a token get: everything, the public view of earthquakes, or nothing. */
  readonly publicMode: boolean | 'earthquakes';
  /** Undefined where no token is looked at. */
  readonly tokens: TokenVerifier | undefined;
  readonly limits: ConnectionLimits;
  readonly queue: ConnectQueue;
  readonly clientAddress: ClientAddress;
  /** What other services sign; undefined where they have no keys. */
  readonly services: Pick<ServiceRequests, 'verify'> | undefined;
  /** Of pages that may listen in a browser, besides those of our own host; `*` for all. */
  readonly origins: readonly string[];
  /** Within which those who are refused come back, seconds. */
  readonly spreadS: number;
  readonly metrics: BroadcasterMetrics;
}

type RefusalReason = ConnectionRefusal | 'too-many-of-account' | 'too-fast' | 'origin' | 'service';

export interface Refusal {
  readonly status: string;
  readonly detail: string;
  /** When to come back; undefined for never. */
  readonly afterS: number | undefined;
}

/** Who wants a connection. */
export interface Applicant {
  /** Registers what happens when it does not wait. */
  onGone(callback: () => void): void;
  refuse(refusal: Refusal): void;
  /** @param address under which the connection counts until it is released */
  proceed(address: string): void;
}

const REFUSALS: Readonly<Record<RefusalReason, Omit<Refusal, 'afterS'>>> = {
  origin: { status: '403 Forbidden', detail: 'pages of this origin may not listen here' },
  service: { status: '401 Unauthorized', detail: 'what the service says of itself is wrong, old or was said before' },
  'too-many': {
    status: '503 Service Unavailable',
    detail: 'this server has no room for more connections',
  },
  'too-many-of-address': {
    status: '429 Too Many Requests',
    detail: 'too many connections from this address',
  },
  'too-many-of-account': { status: '429 Too Many Requests', detail: 'this account has too many connections' },
  'too-fast': { status: '503 Service Unavailable', detail: 'too many clients are connecting at once' },
};

/** What is decided before a connection is one: where its page is from, and whether there is room. */
export class ConnectionPolicy {
  readonly #options: ConnectionPolicyOptions;
  /** A signature is good once, and several parts ask about one request. */
  readonly #signed = new WeakMap<HttpRequest, Promise<boolean>>();

  constructor(options: ConnectionPolicyOptions) {
    this.#options = options;
  }

  /** Everything is public: a token can only narrow a subscription, so a bad or expired one is ignored. */
  get isPublic(): boolean {
    return this.#options.publicMode === true;
  }

  get allowsAnonymous(): boolean {
    return this.#options.publicMode !== false;
  }

  get anonymousAudience(): Audience {
    return this.isPublic ? undefined : 'public';
  }

  get tokens(): TokenVerifier | undefined {
    return this.#options.tokens;
  }

  /** @param account undefined for somebody without a token */
  mayListen(account: Account | undefined): boolean {
    if (account === undefined) return this.allowsAnonymous;
    return this.isPublic || this.tokens?.check(account, Date.now()) === true;
  }

  get limits(): ConnectionLimits {
    return this.#options.limits;
  }

  /** The header field that lets a page of the request's origin read the reply; undefined when it may not. */
  allowedOrigin(request: HttpRequest): string | undefined {
    const origin = request.getHeader('origin');
    return origin !== '' && this.#mayListen(origin, request.getHeader('host')) ? origin : undefined;
  }

  /** Refuses the applicant, or lets it in, now or when it is its turn. */
  admit(response: HttpResponse, request: HttpRequest, applicant: Applicant): void {
    const { clientAddress } = this.#options;
    const origin = request.getHeader('origin');
    const isForeign = origin !== '' && !this.#mayListen(origin, request.getHeader('host'));
    const forwardedFor = request.getHeader('x-forwarded-for');
    const address = clientAddress.sourceOf(remoteAddressOf(response), forwardedFor) ?? '';
    const signed = this.verifyService(request);
    if (signed === undefined) {
      this.#admitFrom(address, isForeign, applicant);
      return;
    }
    let isGone = false;
    applicant.onGone(() => (isGone = true));
    void signed.then((isOurs) => {
      if (isGone) return;
      // Of whom the service asks for it says as well as a proxy.
      if (isOurs) this.#admitFrom(clientAddress.sourceOf(forwardedFor, '') ?? address, isForeign, applicant);
      else applicant.refuse(this.refusal('service'));
    });
  }

  /** Whether a service of ours asks; undefined when none says so. */
  verifyService(request: HttpRequest): Promise<boolean> | undefined {
    const { services } = this.#options;
    const known = this.#signed.get(request);
    if (known !== undefined) return known;
    const signature = request.getHeader(SERVICE_FIELD);
    if (services === undefined || signature === '') return undefined;
    const query = request.getQuery();
    const asked = {
      method: request.getCaseSensitiveMethod(),
      path: `${request.getUrl()}${query ? `?${query}` : ''}`,
      forwardedFor: request.getHeader('x-forwarded-for'),
    };
    // Without Redis nobody knows whether it was said before.
    const signed = services.verify(signature, asked).then(
      ({ ok }) => ok,
      () => false,
    );
    this.#signed.set(request, signed);
    return signed;
  }

  #admitFrom(address: string, isForeign: boolean, applicant: Applicant): void {
    const { limits, queue } = this.#options;
    const reason = isForeign ? 'origin' : limits.admit(address);
    if (reason !== undefined) {
      applicant.refuse(this.refusal(reason));
      return;
    }
    const leave = queue.enter({
      address,
      proceed: () => applicant.proceed(address),
      refuse: () => {
        limits.release(address);
        applicant.refuse(this.refusal('too-fast'));
      },
    });
    // Of a response that has been sent nothing may be asked any more.
    if (leave === undefined) return;
    applicant.onGone(() => {
      if (leave()) limits.release(address);
    });
  }

  /** Counts it. Those who are refused together do not come back together. */
  refusal(reason: RefusalReason): Refusal {
    const { metrics, spreadS } = this.#options;
    metrics.refused.inc({ reason });
    const afterS = 1 + Math.floor(Math.random() * spreadS);
    return { ...REFUSALS[reason], afterS: reason === 'origin' ? undefined : afterS };
  }

  /** @param verdict undefined where no token came */
  observeToken(verdict: TokenVerdict | undefined): void {
    const { authentications } = this.#options.metrics;
    authentications.inc({ outcome: verdict?.ok === true ? 'accepted' : (verdict?.code ?? 'unauthorized') });
  }

  #mayListen(origin: string, host: string): boolean {
    const { origins } = this.#options;
    if (origins.includes('*') || origins.includes(origin)) return true;
    try {
      return new URL(origin).host === host;
    } catch {
      return false;
    }
  }
}
