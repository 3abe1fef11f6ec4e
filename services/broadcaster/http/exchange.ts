import type { HttpRequest, HttpResponse } from '../../../platform/http/uws.ts';
import type { ConnectionAdmission } from '../access/connection-admission.ts';
import type { AuthenticatedAccount } from '../access/jwt-verifier.ts';
import { TOKEN_HINT } from '../access/restricted-clients.ts';
import type { Audience } from '../views/audience.ts';

const TEXT = 'text/plain; charset=utf-8';

export interface ClientAuthorisation {
  /** Undefined for an anonymous client or a Telltale service. */
  readonly account: AuthenticatedAccount | undefined;
  readonly audience: Audience;
}

/**
 * An HTTP request and its response. Copies the request fields up front, as uWebSockets invalidates the request after
 * the first `await`.
 */
export class HttpExchange {
  readonly response: HttpResponse;
  readonly address: string;
  readonly query: string | undefined;
  readonly lastEventId: string;
  readonly parameter: string;
  readonly #policy: ConnectionAdmission;
  readonly #allowedOrigin: string | undefined;
  readonly #pageRejection: 'origin' | 'host' | undefined;
  readonly #authorization: string;
  readonly #isService: Promise<boolean> | undefined;
  readonly #abortCallbacks = new Set<() => void>();
  #isFinished = false;

  constructor(response: HttpResponse, request: HttpRequest, policy: ConnectionAdmission) {
    this.response = response;
    this.address = policy.addressOf(response, request);
    this.query = request.getQuery();
    this.lastEventId = request.getHeader('last-event-id');
    this.parameter = request.getParameter(0) ?? '';
    this.#policy = policy;
    this.#allowedOrigin = policy.allowedOrigin(request);
    this.#pageRejection = policy.checkPage(request);
    this.#authorization = request.getHeader('authorization');
    this.#isService = policy.verifyService(request);
    response.onAborted(() => {
      this.#isFinished = true;
      for (const callback of this.#abortCallbacks) callback();
    });
  }

  get isFinished(): boolean {
    return this.#isFinished;
  }

  onAborted(callback: () => void): void {
    this.#abortCallbacks.add(callback);
  }

  /** Authorises the client. Returns undefined after sending a rejection. */
  async authorize(): Promise<ClientAuthorisation | undefined> {
    // Telltale's own services may receive all alerts.
    if (this.#isService !== undefined)
      return (await this.acceptsService()) ? { account: undefined, audience: undefined } : undefined;
    if (this.#pageRejection !== undefined) {
      const { status, detail } = this.#policy.rejection(this.#pageRejection);
      this.reject(status, detail);
      return undefined;
    }
    const { tokens, isPublic, allowsAnonymous, anonymousAudience } = this.#policy;
    const anonymous = { account: undefined, audience: anonymousAudience };
    const token = /^Bearer +([^ ]+)$/i.exec(this.#authorization)?.[1];
    if (tokens === undefined || (allowsAnonymous && token === undefined)) return anonymous;
    const verdict = token === undefined ? undefined : await tokens.verify(token);
    this.#policy.observeToken(verdict);
    if (verdict?.ok === true) return { account: verdict.account, audience: verdict.account.zones };
    if (isPublic) return anonymous;
    const detail = verdict?.detail ?? `a token is needed: Authorization: Bearer <token>; ${TOKEN_HINT}`;
    const challenge = verdict === undefined ? 'Bearer' : 'Bearer error="invalid_token"';
    this.end('401 Unauthorized', TEXT, `${detail}\n`, { 'www-authenticate': challenge });
    return undefined;
  }

  /** Returns false after rejecting a request with an invalid service signature. Unsigned requests pass. */
  async acceptsService(): Promise<boolean> {
    if (this.#isService === undefined || (await this.#isService)) return true;
    const { status, detail } = this.#policy.rejection('service');
    this.reject(status, detail);
    return false;
  }

  reject(status: string, detail: string): void {
    this.end(status, TEXT, `${detail}\n`);
  }

  end(status: string, type: string, body: string | Buffer, headers: Readonly<Record<string, string>> = {}): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    this.response.cork(() => {
      this.#writeHead(status, type, headers);
      this.response.end(body);
    });
  }

  begin(type: string, headers: Readonly<Record<string, string>> = {}): void {
    this.#writeHead('200 OK', type, headers);
  }

  #writeHead(status: string, type: string, headers: Readonly<Record<string, string>>): void {
    this.response.writeStatus(status).writeHeader('content-type', type).writeHeader('cache-control', 'no-cache');
    if (this.#allowedOrigin !== undefined) {
      this.response.writeHeader('access-control-allow-origin', this.#allowedOrigin).writeHeader('vary', 'Origin');
    }
    for (const [name, value] of Object.entries(headers)) this.response.writeHeader(name, value);
  }
}
