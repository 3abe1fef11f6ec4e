import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { ServiceName } from '../../contracts/services.ts';
import type { ServiceKeys } from '../crypto/service-keys.ts';
import type { Redis } from '../redis/open-redis.ts';

/** Field of a request by which one service proves to another who it is, and for whom it asks. */
export const SERVICE_FIELD = 'telltale-service';

export interface ServiceRequest {
  readonly method: string;
  /** With its query. */
  readonly path: string;
  /** Value of `X-Forwarded-For`; empty for a request of the service's own. */
  readonly forwardedFor: string;
  readonly content?: Uint8Array;
}

export type ServiceVerdict =
  | { readonly ok: true; readonly sender: string }
  | { readonly ok: false; readonly reason: 'wrong' | 'old' | 'repeated' };

/** How far the clocks of two services may be apart, and how long a request may be on its way. */
const GOOD_FOR_MS = 30_000;
const SIGNATURE = /^([a-z]{1,20});([\w.-]{1,32});(\d{1,15});([\w-]{22});([\w-]{43})$/;

export function signRequest(
  keys: ServiceKeys,
  sender: ServiceName,
  receiver: ServiceName,
  request: ServiceRequest,
): string {
  const { id, secret } = keys.current;
  const parts = [sender, id, String(Date.now()), randomBytes(16).toString('base64url')];
  return [...parts, macOf(secret, receiver, parts, request).toString('base64url')].join(';');
}

/** Judges what other services have signed. Each request is good once, whichever process of the receiver gets it. */
export class ServiceRequests {
  readonly #keys: ServiceKeys;
  readonly #redis: Redis;
  readonly #receiver: ServiceName;

  constructor(keys: ServiceKeys, redis: Redis, receiver: ServiceName) {
    this.#keys = keys;
    this.#redis = redis;
    this.#receiver = receiver;
  }

  /** @param signature value of the field. Rejects when it cannot be known whether the request came before. */
  async verify(signature: string, request: ServiceRequest): Promise<ServiceVerdict> {
    const [, sender = '', id = '', at = '', nonce = '', mac = ''] = SIGNATURE.exec(signature) ?? [];
    const key = this.#keys.find(id);
    if (key === undefined) return { ok: false, reason: 'wrong' };
    const expected = macOf(key.secret, this.#receiver, [sender, id, at, nonce], request);
    if (!timingSafeEqual(Buffer.from(mac, 'base64url'), expected)) return { ok: false, reason: 'wrong' };
    if (Math.abs(Date.now() - Number(at)) > GOOD_FOR_MS) return { ok: false, reason: 'old' };
    const isFirst = await this.#redis.set(redisKeys.serviceNonce(nonce), 1, 'PX', 2 * GOOD_FOR_MS, 'NX');
    return isFirst === null ? { ok: false, reason: 'repeated' } : { ok: true, sender };
  }
}

function macOf(
  secret: Buffer,
  receiver: string,
  parts: readonly string[],
  { method, path, forwardedFor, content = new Uint8Array() }: ServiceRequest,
): Buffer {
  const digest = createHash('sha256').update(content).digest('base64url');
  // JSON keeps parts apart, whatever is in them.
  const said = JSON.stringify([receiver, ...parts, method.toUpperCase(), path, forwardedFor, digest]);
  return createHmac('sha256', secret).update(said).digest();
}
