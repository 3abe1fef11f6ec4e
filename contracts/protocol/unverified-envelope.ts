import { parseQualifiedKeyId, type QualifiedKeyId } from '../../core/identity/ids.ts';
import type { Nonce } from '../../core/identity/nonce.ts';

/** Media types of a pack's content: SenML (RFC 8428) as JSON and as CBOR. */
export const SENML_JSON = 'application/senml+json';
export const SENML_CBOR = 'application/senml+cbor';
export type PackMediaType = typeof SENML_JSON | typeof SENML_CBOR;

/** The unverified contents of an envelope, independent of its wire format. */
export interface UnverifiedEnvelope {
  readonly keyName: QualifiedKeyId;
  /** Unix seconds. */
  readonly createdS: number;
  readonly expiresS?: number | undefined;
  readonly nonce: Nonce;
  readonly signed: Uint8Array;
  /** ECDSA signature as r and s, big-endian, 64 bytes. */
  readonly signature: Uint8Array;
  /** Expected SHA-256 of the content, base64. Set when the signature covers the digest instead of the content. */
  readonly digestBase64?: string;
  readonly mediaType: PackMediaType;
  readonly content: Uint8Array;
}

/** Key name and time that an envelope states. These are checked before the rest of the signature profile. */
export interface ClaimedKeyAndTime {
  readonly keyName: QualifiedKeyId | undefined;
  /** Unix seconds. */
  readonly createdS: number | undefined;
  readonly expiresS?: number | undefined;
}

/**
 * Why an envelope could not be parsed. `malformed-body`: wrong format. `signature-invalid`: violates the signature
 * profile.
 */
export interface EnvelopeRejection {
  readonly code: 'payload-too-large' | 'malformed-body' | 'signature-invalid';
  readonly detail: string;
  /** Key name and time, if they could be parsed unambiguously despite the profile violation. */
  readonly origin?: ClaimedKeyAndTime;
}

/** Extracts key name and creation time from unvalidated header fields. */
export function parseClaimedKeyAndTime(keyId: unknown, created: unknown): ClaimedKeyAndTime {
  return {
    keyName: typeof keyId === 'string' ? parseQualifiedKeyId(keyId) : undefined,
    createdS: Number.isSafeInteger(created) && Number(created) >= 0 ? Number(created) : undefined,
  };
}

export interface EnvelopeHeader {
  readonly createdS: number;
  /** `<device id>/<key id>`. */
  readonly keyId: string;
  readonly nonce: number;
  readonly mediaType: PackMediaType;
}

export const SIGNATURE_BYTES = 64;
