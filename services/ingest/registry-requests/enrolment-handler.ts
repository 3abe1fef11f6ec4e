import { hash as sha256, randomBytes } from 'node:crypto';
import { enrolmentRequestSchema, type EnrolmentRequest } from '../../../contracts/protocol/enrolment.ts';
import { enrolmentChallenge } from '../../../contracts/protocol/possession.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  parseDeviceRecord,
  parseEnrolmentTokenRecord,
  type EnrolmentTokenRecord,
} from '../../../contracts/redis/registry.ts';
import { createApiKey } from '../../../core/identity/api-key.ts';
import { parseEnrolmentToken } from '../../../core/identity/enrolment-token.ts';
import type { SignatureVerifier } from '../../../platform/crypto/signature-verifier.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { hashForMosquitto } from '../../../platform/crypto/mosquitto-password.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Arrival } from '../http-request.ts';
import type { HostileSources } from '../hostile/hostile-sources.ts';
import { decideTime, type Freshness } from '../identify/decide-claim.ts';
import { quotaExceeded } from '../limit/limit-outcome.ts';
import { allowanceOf } from '../../../core/limits/rate-limit-status.ts';
import type { RateLimiter } from '../limit/rate-limiter.ts';
import { reducedCapacity, rejected, type HttpOutcome } from '../outcome.ts';
import { parseNewKey } from './new-key.ts';
import { parseRequestBody } from './parse-request-body.ts';
import type { RegistryRequests } from './registry-requests.ts';

export interface EnrolmentHandlerParts {
  readonly redis: Redis;
  readonly limiter: RateLimiter;
  readonly hostile: Pick<HostileSources, 'refuseAddress'>;
  readonly verifier: SignatureVerifier;
  readonly requests: RegistryRequests;
}

interface NamingToken {
  readonly hash: string;
  /** The only device that it lets in; null for any. */
  readonly names: string | null;
}

/**
 * Lets a new device in, on a token that an operator gave out for once and a proof that it holds its private key. Judged by
 * the projection alone; the worker has the last word. The order of the steps is the precedence of the problem codes.
 */
export class EnrolmentHandler {
  readonly #parts: EnrolmentHandlerParts;
  readonly #freshness: Freshness;
  readonly #log: Logger;

  constructor(parts: EnrolmentHandlerParts, options: { readonly freshness: Freshness; readonly log: Logger }) {
    this.#parts = parts;
    this.#freshness = options.freshness;
    this.#log = options.log;
  }

  async handle(arrival: Arrival, content: Uint8Array): Promise<HttpOutcome> {
    const unwelcome = this.#parts.hostile.refuseAddress(arrival.source, arrival.receivedMs);
    if (unwelcome !== undefined) return unwelcome;
    const body = parseRequestBody(content, enrolmentRequestSchema);
    if (!body.ok) return body.error;
    try {
      return await this.#decide(body.value, arrival);
    } catch (error) {
      this.#log.debug({ err: error }, 'an enrolment cannot be decided');
      return reducedCapacity('registry-unreadable');
    }
  }

  async #decide(request: EnrolmentRequest, { source, receivedMs }: Arrival): Promise<HttpOutcome> {
    const tokenHash = sha256('sha256', request.token, 'base64url');
    const token = await this.#findGood(request, tokenHash, receivedMs);
    if (token === undefined) return rejected('enrolment-token-invalid');
    const arrival = { receivedMs, mayBeHeld: false };
    const untimely = decideTime({ createdS: request.created }, arrival, this.#freshness);
    if (untimely !== undefined) return untimely;
    const verdict = this.#parts.limiter.decideStranger(source, receivedMs * 1000);
    if (!verdict.allowed) return quotaExceeded(verdict);
    return {
      ...(await this.#enrol(request, { hash: tokenHash, names: token.device }, receivedMs)),
      rateLimit: allowanceOf(verdict),
    };
  }

  async #findGood(
    request: EnrolmentRequest,
    tokenHash: string,
    nowMs: number,
  ): Promise<EnrolmentTokenRecord | undefined> {
    if (parseEnrolmentToken(request.token) === undefined) return undefined;
    // Found by its hash, whose bytes nobody can choose: how long the look-up takes tells nothing about a token.
    const json = await this.#parts.redis.hget(redisKeys.enrolmentTokens, tokenHash);
    if (json === null) return undefined;
    const record = parseEnrolmentTokenRecord(json);
    const isGood = nowMs <= record.expires_at_ms && (record.device === null || record.device === request.device_id);
    return isGood ? record : undefined;
  }

  /** Whether the device is known, and not one that an operator has added without a key, for this token. */
  async #isTaken(deviceId: string, token: NamingToken): Promise<boolean> {
    const json = await this.#parts.redis.hget(redisKeys.devices, deviceId);
    if (json === null) return false;
    const { disabled, keys } = parseDeviceRecord(json);
    return disabled || keys.size > 0 || token.names !== deviceId;
  }

  async #enrol(request: EnrolmentRequest, token: NamingToken, receivedMs: number): Promise<HttpOutcome> {
    const { device_id: deviceId, key_id: keyId, created: createdS, signature } = request;
    const key = parseNewKey(request.public_key);
    if (!key.ok) return key.error;
    const { publicKey, thumbprint } = key.value;
    const challenge = enrolmentChallenge({ tokenHash: token.hash, deviceId, keyId, publicKey, createdS });
    const { verifier, requests } = this.#parts;
    if (!verifier.verify(publicKey, Buffer.from(challenge), Buffer.from(signature, 'base64url'))) {
      return rejected('signature-invalid', {
        detail: 'the signature does not prove that the device has the private key',
      });
    }
    if (await this.#isTaken(deviceId, token)) return rejected('device-exists');
    const apiKey = createApiKey(randomBytes);
    return await requests.submit(
      {
        kind: 'enrolment',
        received_ms: receivedMs,
        device: deviceId,
        token: token.hash,
        key: { id: keyId, public_key: publicKey, thumbprint },
        api_key: {
          id: apiKey.id,
          hash: sha256('sha256', apiKey.text, 'base64url'),
          broker_hash: hashForMosquitto(apiKey.text),
        },
      },
      { api_key: apiKey.text },
    );
  }
}
