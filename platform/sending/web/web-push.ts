import { getVapidHeaders } from 'web-push';
import type { WebPushSubscription } from '../../../contracts/operations/channels.ts';
import type { VapidKeys } from '../../crypto/vapid-keys.ts';
import { sendFailure, type Sent } from '../sent.ts';
import { classifyHttpReply, describeHttpError, type HttpReply } from './http-reply.ts';
import { pushServiceOf } from './push-services.ts';
import type { SsrfSafeHttpClient } from './ssrf-safe-http-client.ts';
import { createPushSecret, encryptWebPush, type PushSecret } from './web-push-encryption.ts';

export interface WebPush {
  readonly payload: object;
  /** How long the push service keeps the message for a device that is offline. */
  readonly ttlS: number;
  /** Replaces an undelivered message with the same topic, except at Google. At most 32 base64url characters. */
  readonly topic: string;
}

/** A VAPID token is valid for 12 hours. Apple requires that it is renewed at most once an hour. */
const VAPID_REUSE_MS = 6 * 3_600_000;

/** A token from before the clock was set back expires too far ahead, which push services reject. */
const isFresh = (ageMs: number): boolean => ageMs >= 0 && ageMs < VAPID_REUSE_MS;

/** Sends urgent web pushes (RFC 8030) under one VAPID key. */
export class WebPushClient {
  readonly #http: Pick<SsrfSafeHttpClient, 'post'>;
  readonly #identity: VapidKeys & { readonly contact: string };
  /** VAPID tokens by push service origin. */
  readonly #tokens = new Map<string, { readonly authorization: string; readonly signedMs: number }>();

  constructor(http: Pick<SsrfSafeHttpClient, 'post'>, identity: VapidKeys & { readonly contact: string }) {
    this.#http = http;
    this.#identity = identity;
  }

  /** @param prepared a secret for these keys that has never been used */
  async send(
    { endpoint, keys }: WebPushSubscription,
    { payload, ttlS, topic }: WebPush,
    prepared?: PushSecret,
  ): Promise<Sent> {
    let body;
    try {
      body = encryptWebPush(prepared ?? createPushSecret(keys), JSON.stringify(payload));
    } catch {
      return sendFailure("the browser's subscription has an invalid key", 'recipient', { isFinal: true });
    }
    const url = new URL(endpoint);
    const headers = {
      // Apple and Microsoft refuse 0.
      TTL: String(Math.max(1, ttlS)),
      Urgency: 'high',
      // Google delivers 20 messages with a topic to a phone, and then only one every 3 minutes.
      ...(pushServiceOf(url) !== 'Google' && { Topic: topic }),
      'Content-Type': 'application/octet-stream',
      'Content-Encoding': 'aes128gcm',
      Authorization: this.#authorize(url.origin),
    };
    const secrets = [url.pathname.split('/').at(-1)];
    return await this.#http.post({ url: endpoint, headers, body, secrets }, classifyResponse);
  }

  #authorize(origin: string): string {
    const cached = this.#tokens.get(origin);
    if (cached !== undefined && isFresh(Date.now() - cached.signedMs)) return cached.authorization;
    const { contact, public_key: publicKey, private_key: privateKey } = this.#identity;
    const authorization = getVapidHeaders(origin, contact, publicKey, privateKey, 'aes128gcm').Authorization;
    this.#tokens.set(origin, { authorization, signedMs: Date.now() });
    return authorization;
  }
}

function classifyResponse(reply: HttpReply): Sent {
  if (reply.status === 404 || reply.status === 410)
    return sendFailure(describeHttpError(reply), 'recipient', { isGone: true });
  // Usually a subscription that was made with another VAPID key.
  if ([400, 401, 403, 413].includes(reply.status))
    return sendFailure(describeHttpError(reply), 'recipient', { isFinal: true });
  return classifyHttpReply(reply);
}
