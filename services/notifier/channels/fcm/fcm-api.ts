import { sign } from 'node:crypto';
import { fcmChannel, type ServiceAccount } from '../../../../contracts/operations/channel-types/fcm.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import { classifyHttpReply, isHttpSuccess, type HttpReply } from '../../../../platform/sending/web/http-reply.ts';
import type { SsrfSafeHttpClient } from '../../../../platform/sending/web/ssrf-safe-http-client.ts';
import { FORM_HEADERS, JSON_HEADERS, joinUrl } from '../requests.ts';

const SCOPE = 'https://www.googleapis.com/auth/firebase.messaging';
const TOKEN_LIFETIME_S = 3600;
const RENEW_EARLY_S = 300;
/** Google's delays before a retry, if the response has no `Retry-After`. */
const WAIT_S = { quota: 60, other: 10 };

interface FcmResult {
  readonly sent: Sent;
  /** False if further requests would fail in the same way. */
  readonly canContinue: boolean;
  readonly isThrottled?: boolean;
}

/** The FCM HTTP v1 API for one service account. Google's SDK would bypass the address guard and the proxy. */
export class FcmApi {
  readonly #account: ServiceAccount;
  readonly #url: string;
  readonly #poster: SsrfSafeHttpClient;
  #token: { readonly value: string; readonly renewAtMs: number } | undefined;
  #signingIn: Promise<Sent> | undefined;

  constructor(account: ServiceAccount, apiUrl: string | null | undefined, poster: SsrfSafeHttpClient) {
    this.#account = account;
    this.#url = joinUrl(apiUrl ?? fcmChannel.apiUrl, `/v1/projects/${account.project_id}/messages:send`);
    this.#poster = poster;
  }

  async check(): Promise<Sent> {
    const signedIn = await this.#signIn();
    return signedIn?.ok === false ? signedIn : await this.#poster.checkConnection(this.#url, undefined);
  }

  /** Gets an access token. Undefined if the cached one is still fresh. */
  async #signIn(): Promise<Sent | undefined> {
    if (Date.now() < (this.#token?.renewAtMs ?? 0)) return undefined;
    this.#signingIn ??= this.#requestToken().finally(() => (this.#signingIn = undefined));
    return await this.#signingIn;
  }

  /**
   * @param compose called just before the request, so that its countdown is current
   */
  async send(compose: () => object, mayRenew = true): Promise<FcmResult> {
    const signedIn = await this.#signIn();
    const token = this.#token;
    // A token whose renewal failed may still be valid.
    if (token === undefined && signedIn !== undefined) return { sent: signedIn, canContinue: false };
    const request = {
      url: this.#url,
      headers: { ...JSON_HEADERS, authorization: `Bearer ${token?.value}` },
      body: JSON.stringify({ message: compose() }),
      secrets: [token?.value],
    };
    let status = 0;
    const sent = await this.#poster.post(request, (reply) => {
      ({ status } = reply);
      return classifyResponse(reply);
    });
    if (status === 401 && mayRenew) {
      if (this.#token === token) this.#token = undefined;
      return await this.send(compose, false);
    }
    return { sent, canContinue: ![0, 401, 403, 404].includes(status), isThrottled: status === 429 };
  }

  /** The JWT bearer grant of RFC 7523. Not made with jose, which refuses the 1,024-bit keys that Google can issue. */
  async #requestToken(): Promise<Sent> {
    const { client_email: iss, token_uri: url, private_key: key, private_key_id: kid } = this.#account;
    const iat = Math.floor(Date.now() / 1000);
    const unsigned = [
      { alg: 'RS256', typ: 'JWT', kid },
      { iss, scope: SCOPE, aud: url, iat, exp: iat + TOKEN_LIFETIME_S },
    ]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    let assertion: string;
    try {
      assertion = `${unsigned}.${sign('sha256', Buffer.from(unsigned), key).toString('base64url')}`;
    } catch {
      return sendFailure('the service account’s private key is damaged: enter its key file again', 'channel');
    }
    const body = new URLSearchParams({
      grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer',
      assertion,
    }).toString();
    const sent = await this.#poster.post({ url, headers: FORM_HEADERS, body, secrets: [assertion] }, (reply) => {
      if (!isHttpSuccess(reply)) return classifyHttpReply(reply);
      const { access_token: value, expires_in: expiresInS } = reply.json;
      if (typeof value !== 'string') return sendFailure(`${reply.host} returned no access token`, 'channel');
      this.#token = {
        value,
        renewAtMs: Date.now() + ((Number(expiresInS) || TOKEN_LIFETIME_S) - RENEW_EARLY_S) * 1000,
      };
      return { ok: true };
    });
    return sent.ok ? sent : { ...sent, isAtConnect: true, mayHaveArrived: false };
  }
}

function classifyResponse(reply: HttpReply): Sent {
  const { status, json } = reply;
  // Google nests the reason in `error.message`.
  const { error } = json as { readonly error?: { readonly message?: unknown } | null };
  const sent = classifyHttpReply({ ...reply, json: { ...json, description: error?.message } });
  if (sent.ok) return sent;
  if ([400, 401, 403, 404].includes(status)) return { ...sent, isFinal: true };
  return { ...sent, retryAfterS: sent.retryAfterS ?? (status === 429 ? WAIT_S.quota : WAIT_S.other) };
}
