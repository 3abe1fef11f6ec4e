import { pathParameterOf, queryOf, type HttpRequest, type HttpResponse } from '../../../platform/http/uws.ts';
import type { ConnectionPolicy } from '../access/connection-policy.ts';
import type { Account } from '../access/token-verifier.ts';
import type { Audience } from '../views/audience.ts';

const TEXT = 'text/plain; charset=utf-8';

/** Who may listen. */
export interface Listener {
  /** Undefined for somebody without a token, who needs none. */
  readonly account: Account | undefined;
  readonly audience: Audience;
}

/** A request and its reply; what is of the request is read at once, for it is gone after the first wait. */
export class Exchange {
  readonly response: HttpResponse;
  readonly query: string | undefined;
  readonly lastEventId: string;
  /** Of the path. */
  readonly parameter: string;
  readonly #policy: ConnectionPolicy;
  readonly #allowedOrigin: string | undefined;
  readonly #authorization: string;
  readonly #isService: Promise<boolean> | undefined;
  readonly #onGone = new Set<() => void>();
  #isGone = false;

  constructor(response: HttpResponse, request: HttpRequest, policy: ConnectionPolicy) {
    this.response = response;
    this.query = queryOf(request);
    this.lastEventId = request.getHeader('last-event-id');
    this.parameter = pathParameterOf(request);
    this.#policy = policy;
    this.#allowedOrigin = policy.allowedOrigin(request);
    this.#authorization = request.getHeader('authorization');
    this.#isService = policy.verifyService(request);
    response.onAborted(() => {
      this.#isGone = true;
      for (const callback of this.#onGone) callback();
    });
  }

  get isGone(): boolean {
    return this.#isGone;
  }

  onGone(callback: () => void): void {
    this.#onGone.add(callback);
  }

  /** Undefined when the request has been refused. */
  async authorize(): Promise<Listener | undefined> {
    // A service of ours hears everything.
    if (this.#isService !== undefined)
      return (await this.acceptsService()) ? { account: undefined, audience: undefined } : undefined;
    const { tokens, isPublic, allowsAnonymous, anonymousAudience } = this.#policy;
    const anonymous = { account: undefined, audience: anonymousAudience };
    const token = /^Bearer +([^ ]+)$/i.exec(this.#authorization)?.[1];
    if (tokens === undefined || (allowsAnonymous && token === undefined)) return anonymous;
    const verdict = token === undefined ? undefined : await tokens.verify(token);
    this.#policy.observeToken(verdict);
    if (verdict?.ok === true) return { account: verdict.account, audience: verdict.account.zones };
    if (isPublic) return anonymous;
    const detail = verdict?.detail ?? 'a token is needed: Authorization: Bearer <token>';
    const challenge = verdict === undefined ? 'Bearer' : 'Bearer error="invalid_token"';
    this.end('401 Unauthorized', TEXT, `${detail}\n`, { 'www-authenticate': challenge });
    return undefined;
  }

  /** False when the request has been refused, because what a service says of itself does not hold. Others may ask without. */
  async acceptsService(): Promise<boolean> {
    if (this.#isService === undefined || (await this.#isService)) return true;
    const { status, detail } = this.#policy.refusal('service');
    this.refuse(status, detail);
    return false;
  }

  refuse(status: string, detail: string): void {
    this.end(status, TEXT, `${detail}\n`);
  }

  end(status: string, type: string, body: string | Buffer, fields: Readonly<Record<string, string>> = {}): void {
    if (this.#isGone) return;
    this.#isGone = true;
    this.response.cork(() => {
      this.#writeHead(status, type, fields);
      this.response.end(body);
    });
  }

  /** Of a reply that goes on. */
  begin(type: string, fields: Readonly<Record<string, string>> = {}): void {
    this.#writeHead('200 OK', type, fields);
  }

  #writeHead(status: string, type: string, fields: Readonly<Record<string, string>>): void {
    this.response.writeStatus(status).writeHeader('content-type', type).writeHeader('cache-control', 'no-cache');
    if (this.#allowedOrigin !== undefined) {
      this.response.writeHeader('access-control-allow-origin', this.#allowedOrigin).writeHeader('vary', 'Origin');
    }
    for (const [name, value] of Object.entries(fields)) this.response.writeHeader(name, value);
  }
}
