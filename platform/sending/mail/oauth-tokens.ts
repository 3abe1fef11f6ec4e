import { sendFailure } from '../sent.ts';
import type { SsrfSafeHttpClient } from '../web/ssrf-safe-http-client.ts';
import { isHttpSuccess, classifyHttpReply } from '../web/http-reply.ts';

export interface OAuthClientConfig {
  readonly token_url: string;
  readonly client_id: string;
  readonly client_secret: string;
  readonly refresh_token?: string | undefined;
  readonly scope?: string | undefined;
}

const RENEW_EARLY_S = 60;

/** Caches an OAuth 2 access token. nodemailer's own client would bypass the address guard and the proxy. */
export class OAuthTokenCache {
  readonly #client: OAuthClientConfig;
  readonly #poster: SsrfSafeHttpClient;
  #refreshToken: string | undefined;
  #token: { readonly value: string; readonly renewAtMs: number } | undefined;
  #renewal: Promise<string> | undefined;

  constructor(client: OAuthClientConfig, poster: SsrfSafeHttpClient) {
    this.#client = client;
    this.#poster = poster;
    this.#refreshToken = client.refresh_token;
  }

  get secrets(): readonly (string | undefined)[] {
    return [this.#client.client_secret, this.#refreshToken, this.#token?.value];
  }

  /** @param isRejected the mail server has rejected the cached token */
  async get(isRejected: boolean): Promise<string> {
    if (!isRejected && this.#token !== undefined && Date.now() < this.#token.renewAtMs) return this.#token.value;
    this.#renewal ??= this.#renew().finally(() => (this.#renewal = undefined));
    return await this.#renewal;
  }

  async #renew(): Promise<string> {
    const { token_url: url, client_id, client_secret, scope } = this.#client;
    const grant =
      this.#refreshToken === undefined
        ? { grant_type: 'client_credentials' }
        : { grant_type: 'refresh_token', refresh_token: this.#refreshToken };
    const body = new URLSearchParams({ client_id, client_secret, ...(scope && { scope }) });
    for (const [name, value] of Object.entries(grant)) body.set(name, value);
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    let value = '';
    const sent = await this.#poster.post({ url, headers, body: body.toString(), secrets: this.secrets }, (reply) => {
      if (!isHttpSuccess(reply)) return classifyHttpReply(reply);
      const { access_token: token, expires_in: expiresInS, refresh_token: rotated } = reply.json;
      if (typeof token !== 'string') return sendFailure(`${reply.host} returned no access token`, 'channel');
      value = token;
      this.#token = { value, renewAtMs: Date.now() + ((Number(expiresInS) || 3600) - RENEW_EARLY_S) * 1000 };
      if (typeof rotated === 'string' && this.#refreshToken !== undefined) this.#refreshToken = rotated;
      return { ok: true };
    });
    if (!sent.ok) throw new Error(sent.failure);
    return value;
  }
}
