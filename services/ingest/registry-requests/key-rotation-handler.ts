import { hash as sha256 } from 'node:crypto';
import { keyRotationRequestSchema, type KeyRotationRequest } from '../../../contracts/protocol/enrolment.ts';
import {
  KEY_ROTATION_PATH,
  parseSignedRequest,
  type UnverifiedRequestSignature,
} from '../../../contracts/protocol/http-signature.ts';
import { formatKeyPossessionChallenge } from '../../../contracts/protocol/possession.ts';
import type { DeviceKeyRecord, DeviceRecord } from '../../../contracts/redis/registry.ts';
import { isKeyActiveOrPending, MAX_ACTIVE_KEYS } from '../../../core/identity/key-validity.ts';
import type { SignatureVerifier } from '../../../platform/crypto/signature-verifier.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { AdmissionOutcome, AdmissionQueue } from '../admit/admission-queue.ts';
import type { SenderValidator, StaleRegistryResult } from '../sender-validator.ts';
import type { RequestArrival, RequestHeaders } from '../http-request.ts';
import { findClaimedDeviceKey } from '../identify/check-claim.ts';
import { serviceUnavailable, rejectedOutcome, type HttpOutcome, type RejectedOutcome } from '../outcome.ts';
import { parseNewPublicKey, type NewPublicKey } from './new-key.ts';
import { parseRequestBody } from './parse-request-body.ts';
import type { RegistryRequestQueue } from './registry-request-queue.ts';

export interface KeyRotationHandlerDependencies {
  readonly senderChecks: SenderValidator;
  readonly verifier: SignatureVerifier;
  readonly admissions: AdmissionQueue;
  readonly requests: RegistryRequestQueue;
}

/** A request authenticated by an existing key, before the new key is checked. */
interface AuthenticatedRequest {
  readonly claim: UnverifiedRequestSignature;
  readonly device: DeviceRecord;
  readonly signer: DeviceKeyRecord;
  readonly registryVersion: number;
  readonly receivedMs: number;
}

/**
 * Registers a device's new key, authorised by an existing one. The request passes the same sender checks and replay
 * window as a pack. The order of the checks is the precedence of the problem codes.
 */
export class KeyRotationHandler {
  readonly #parts: KeyRotationHandlerDependencies;
  readonly #log: Logger;

  constructor(parts: KeyRotationHandlerDependencies, log: Logger) {
    this.#parts = parts;
    this.#log = log;
  }

  async handle(
    headers: RequestHeaders,
    { source, receivedMs }: RequestArrival,
    content: Uint8Array,
  ): Promise<HttpOutcome> {
    const message = {
      sender: { kind: 'api-key', text: headers.apiKey },
      source,
      mayBeHeld: false,
      receivedMs,
      readClaim: () => parseSignedRequest(headers, KEY_ROTATION_PATH),
    } as const;
    return await this.#parts.senderChecks.run<UnverifiedRequestSignature, HttpOutcome>(
      message,
      async (claim, device, registryVersion) => {
        const signer = findClaimedDeviceKey(device, claim);
        if (signer === undefined) return invalidSignature('keyid names no key of this device');
        const rejection = this.#checkSignature(claim, signer, content);
        if (rejection !== undefined) return rejection;
        return await this.#decide({ claim, device, signer, registryVersion, receivedMs }, content);
      },
    );
  }

  #checkSignature(
    claim: UnverifiedRequestSignature,
    signer: DeviceKeyRecord,
    content: Uint8Array,
  ): RejectedOutcome | undefined {
    if (sha256('sha256', content, 'base64') !== claim.digestBase64) {
      return invalidSignature('Content-Digest does not match the content');
    }
    const { verifier } = this.#parts;
    const matches = verifier.verify(signer.public_key, claim.signed, claim.signature);
    return matches ? undefined : invalidSignature('the signature does not match');
  }

  async #decide(authenticated: AuthenticatedRequest, content: Uint8Array): Promise<HttpOutcome | StaleRegistryResult> {
    const { claim, device, receivedMs } = authenticated;
    const body = parseRequestBody(content, keyRotationRequestSchema);
    if (!body.ok) return body.error;
    const request = body.value;
    const invalid = checkValidityPeriod(request, receivedMs);
    if (invalid !== undefined) return invalid;
    const key = parseNewPublicKey(request.public_key);
    if (!key.ok) return key.error;
    const challenge = formatKeyPossessionChallenge({
      deviceId: claim.keyName.deviceId,
      keyId: request.key_id,
      publicKey: key.value.publicKey,
      notBeforeS: request.not_before,
      notAfterS: request.not_after,
      createdS: claim.createdS,
      nonce: claim.nonce,
    });
    const proof = Buffer.from(request.signature, 'base64url');
    if (!this.#parts.verifier.verify(key.value.publicKey, Buffer.from(challenge), proof)) {
      return invalidSignature('the signature in the content does not prove that the device holds the new key');
    }
    return (
      checkKeyConflicts(device, request, key.value, receivedMs) ??
      (await this.#submit(authenticated, request, key.value))
    );
  }

  /**
   * Consumes the nonce before queueing the request; in the reverse order, a captured request could be queued twice.
   * After a failure in between, the device must sign a new request.
   */
  async #submit(
    authenticated: AuthenticatedRequest,
    request: KeyRotationRequest,
    key: NewPublicKey,
  ): Promise<HttpOutcome | StaleRegistryResult> {
    const { claim, signer, registryVersion, receivedMs } = authenticated;
    const { deviceId, keyId } = claim.keyName;
    try {
      const admission = await this.#parts.admissions.admit({
        registryVersion,
        deviceId,
        key: signer.thumbprint,
        nonce: claim.nonce,
        createdMs: claim.createdS * 1000,
        pack: '',
        metrics: undefined,
      });
      if (typeof admission === 'object') return admission;
      const rejection = rejectionOf(admission);
      if (rejection !== undefined) return rejection;
    } catch (error) {
      this.#log.debug({ err: error }, 'the log cannot be written');
      return serviceUnavailable('log-unwritable');
    }
    return await this.#parts.requests.submit(
      {
        kind: 'key',
        received_ms: receivedMs,
        device: deviceId,
        signed_by: keyId,
        key: { id: request.key_id, public_key: key.publicKey, thumbprint: key.thumbprint },
        not_before_ms: millisecondsOf(request.not_before),
        not_after_ms: millisecondsOf(request.not_after),
      },
      {},
    );
  }
}

function rejectionOf(admission: Extract<AdmissionOutcome, string>): RejectedOutcome | undefined {
  switch (admission) {
    case 'accepted':
      return undefined;
    case 'replay-detected':
    case 'nonce-too-old':
      return rejectedOutcome(admission);
    case 'no-log':
      return serviceUnavailable('no-log');
    case 'unit-conflict':
    case 'too-many-metrics':
    case 'backlog-full':
      throw new Error('an empty pack has no metrics and leaves nothing in the log');
  }
}

function invalidSignature(detail: string): RejectedOutcome {
  return rejectedOutcome('signature-invalid', { detail });
}

function millisecondsOf(seconds: number | null): number | null {
  return seconds === null ? null : seconds * 1000;
}

function checkValidityPeriod(request: KeyRotationRequest, nowMs: number): RejectedOutcome | undefined {
  const { not_before: notBeforeS, not_after: notAfterS } = request;
  if (notAfterS === null || (notAfterS * 1000 > nowMs && notAfterS > (notBeforeS ?? 0))) return undefined;
  const detail = 'must lie in the future and after not_before';
  return rejectedOutcome('schema-invalid', { errors: [{ pointer: '/not_after', detail }] });
}

/** Checks against the projection. The worker checks again, because other keys may still be queued. */
function checkKeyConflicts(
  device: DeviceRecord,
  request: KeyRotationRequest,
  key: NewPublicKey,
  nowMs: number,
): RejectedOutcome | undefined {
  const keys = [...device.keys.values()];
  if (device.keys.has(request.key_id) || keys.some(({ thumbprint }) => thumbprint === key.thumbprint)) {
    return rejectedOutcome('key-exists');
  }
  const active = keys.filter((known) => isKeyActiveOrPending(known, nowMs));
  return active.length < MAX_ACTIVE_KEYS ? undefined : rejectedOutcome('too-many-keys');
}
